// The options of `cleave test` that belong to single targets.
#pragma once

#include "harness/commands/cli/test_arguments.h"

namespace cleave {

/// The table of options, and a row for each flag of a target. plan.cc checks whether the chosen
/// target accepts the flag and its value.
const std::vector<TestOption>& TestOptionsWithTargets();

/// A run may be repeated from elsewhere, so it names the folders of these flags from the root. With
/// a cluster they are on the nodes. Throws UsageError if one is missing. `test` names the target
/// and the cluster.
TestRequest WithAbsoluteFolders(const TestRequest& request, const TestRequest& test);

/// The flags and settings in the text of --upgrade, e.g. "--bin /opt/etcd-3.5". Throws UsageError.
std::map<std::string, std::string> UpgradeFlagsOf(const TestRequest& request);

}  // namespace cleave
