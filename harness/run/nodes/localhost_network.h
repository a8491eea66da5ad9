// A network whose nodes can find each other on localhost. Ask a Network for it with dynamic_cast.
#pragma once

namespace cleave {

class LocalhostNetwork {
 public:
  virtual ~LocalhostNetwork() = default;
  /// From now on, a connection to a loopback address reaches the node that listens there. A second
  /// call has no effect. Throws std::runtime_error if the kernel lacks something.
  virtual void ShareLocalhost() = 0;
};

}  // namespace cleave
