// The actions of etcd, from its guides "Maintenance" and "Runtime reconfiguration".
#pragma once

#include <string>
#include <vector>

#include "harness/run/target.h"
#include "targets/etcd/gateway.h"

namespace cleave {

/// Only the target that starts the servers can do this one, because the member must start anew.
inline constexpr char kEtcdRemoveMember[] = "remove-member";

std::vector<StoreAction> EtcdActions();

/// Does any other action on this member: see Target::Act.
asio::awaitable<std::string> MaintainEtcd(EtcdGateway etcd, std::string action);

}  // namespace cleave
