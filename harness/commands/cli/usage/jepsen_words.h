// Understands the spellings that users bring from Jepsen, or says what to write instead.
#pragma once

#include <string>

#include "harness/record/request/test_request.h"
#include "harness/run/target.h"

namespace cleave {

/// Replaces Jepsen's names of workloads and faults by Cleave's. A workload or an admin operation of
/// the target keeps its name.
TestRequest WithoutJepsenNames(const TestRequest& request, const TargetInfo& target);

/// What to use in place of an option of Jepsen's `test`; "" for any other word.
std::string AdviceForJepsenOption(const std::string& option);

/// What to do in place of a command of Jepsen; "" for any other word.
std::string AdviceForJepsenCommand(const std::string& command);

/// Throws UsageError with the number for a list of nodes such as n1,n2,n3.
void RefuseNamesOfNodes(const std::string& nodes);

/// Throws UsageError with the number for a concurrency such as 2n.
void RefuseClientsPerNode(const std::string& concurrency, const TestRequest& request);

}  // namespace cleave
