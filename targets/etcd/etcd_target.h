// etcd 3.4 from Debian: a replicated key-value store on Raft.
#pragma once

#include "harness/run/target.h"

namespace cleave {

/// The row for targets/registry.cc.
TargetInfo EtcdTarget();

/// The name of a setting's variable in this version. etcd 3.7 ignores all ETCD_EXPERIMENTAL_…, and
/// 3.6 refuses to get both names.
std::string EtcdVariableOf(const std::string& version, std::string variable);

/// For a store that is running already.
ConnectInfo EtcdConnect();

}  // namespace cleave
