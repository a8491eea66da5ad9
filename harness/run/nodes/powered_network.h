// A network whose nodes can fall silent. Ask a Network for it with dynamic_cast.
#pragma once

namespace cleave {

class PoweredNetwork {
 public:
  virtual ~PoweredNetwork() = default;
  /// Without power, a node sends the other nodes nothing, not even a refusal.
  virtual void SetPower(int node, bool on) = 0;
};

}  // namespace cleave
