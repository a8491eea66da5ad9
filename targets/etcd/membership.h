// Target::ChangeMembers for etcd. A member is known by its peer URL, and gets a new id each time
// that it joins.
#pragma once

#include <set>
#include <string>

#include "targets/etcd/gateway.h"

namespace cleave {

class EtcdMembership {
 public:
  asio::awaitable<std::string> Leave(EtcdGateway& etcd, std::string peer_url);
  asio::awaitable<std::string> Join(EtcdGateway& etcd, std::string peer_url);

 private:
  std::set<std::string> old_ids_;  // of the members that were asked to leave
};

}  // namespace cleave
