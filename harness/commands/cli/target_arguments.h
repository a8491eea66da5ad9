// The options of `cleave test` that belong to single targets.
#pragma once

#include "harness/commands/cli/test_arguments.h"
#include "targets/option_parser.h"

namespace cleave {

/// A run may be repeated from elsewhere, so it names the folders of these flags from the root. With
/// a cluster they are on the nodes. Throws UsageError if one is missing. `test` names the target
/// and the cluster.
TestRequest WithAbsoluteFolders(const TestRequest& request, const TestRequest& test);

/// The flags and settings in the text of --upgrade, e.g. "--bin /opt/etcd-3.5". Throws UsageError.
std::map<std::string, std::string> UpgradeFlagsOf(const TestRequest& request);

}  // namespace cleave
