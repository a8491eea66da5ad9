// A pod's ports on a loopback address of the controller. So clients need no route to the pod, and
// keep their address when the pod gets a new one. `kubectl port-forward` would end at each restart.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/cluster/remote/agent/pod/tunnel.h"
#include "harness/cluster/remote/agent_link.h"

namespace cleave {

/// A port is closed while the store does not listen, so that clients know that nothing was sent.
/// The link must raise no event after this object's end.
class PodPorts {
 public:
  /// Throws if a port is taken here: the clients would write to a stranger.
  PodPorts(asio::io_context& io, AgentLink& link, const std::vector<uint16_t>& ports);
  ~PodPorts();
  PodPorts(const PodPorts&) = delete;
  PodPorts& operator=(const PodPorts&) = delete;

  const std::string& address() const { return address_; }

 private:
  using Acceptor = std::shared_ptr<asio::ip::tcp::acceptor>;

  void Open(uint16_t port);
  void Shut(uint16_t port);
  void Accept(const Acceptor& acceptor, uint16_t port);

  asio::io_context& io_;
  AgentLink& link_;
  std::string address_;
  Tunnel tunnel_;
  std::map<uint16_t, Acceptor> acceptors_;
  int64_t streams_ = 0;
};

}  // namespace cleave
