// Lets net namespaces find each other on localhost, over the links on which faults strike.
//
// The first packet of a flow waits while a thread looks for the socket that listens now. NAT then
// leads the flow to that node's address, and there back to loopback. So no table of ports can be
// out of date, and all later packets stay in the kernel.
#pragma once

#include <map>
#include <memory>
#include <thread>
#include <tuple>
#include <vector>

#include "harness/cluster/network/flow_queue.h"

namespace cleave {

class LocalhostRouter {
 public:
  struct Place {
    int net_namespace;
    uint32_t address;  // big-endian
    bool ipv6 = false;  // it has routes for each Ipv6Twin
  };

  /// The controller comes first. It reaches the others, but they do not reach it. Throws
  /// std::system_error if the kernel refuses.
  explicit LocalhostRouter(const std::vector<Place>& places);
  ~LocalhostRouter();

 private:
  struct Member;

  void Run();
  /// These return what FlowQueue::Decide takes.
  std::optional<uint32_t> Route(Member& member, const FlowQueue::Waiting& packet);
  std::optional<uint32_t> Leave(Member& sender, const NewFlow& flow);
  std::optional<uint32_t> Arrive(Member& receiver, const NewFlow& flow);

  std::vector<std::unique_ptr<Member>> members_;
  /// The node that last listened on a TCP address and port. While its server is down, connections
  /// still cross its link, so that a partition hides their refusal.
  std::map<std::pair<uint32_t, uint16_t>, Member*> last_listeners_;
  ScopedFd stop_;
  std::thread thread_;
};

}  // namespace cleave
