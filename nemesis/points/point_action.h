// The parameters of a fault at a point, and the kinds of strike.
#pragma once

#include <string>
#include <vector>

#include "harness/run/fault.h"
#include "nemesis/points/aim.h"

namespace cleave {

/// A value of the parameter "how". It is also a shape of its fault.
struct PointAction {
  enum Effect { kKill, kPowerLoss, kError, kStall };

  const char* fault;
  const char* how;
  Effect effect;
  const char* like;  // the fault that does the same at any time
  std::vector<std::string> calls;  // that it can strike
  bool usual = true;               // false: only if it is named

  bool OnSockets() const { return calls[0] == "send"; }
  bool Crashes() const { return effect == kKill || effect == kPowerLoss; }
};

const std::vector<PointAction>& PointActions();
/// Throws FaultError if the fault has no such strike.
const PointAction& FindPointAction(const std::string& fault, const Json& how);

/// Fault::Choose. It leaves the point open, and without "nodes" also the node.
asio::awaitable<Json> ChoosePointAction(std::string fault, FaultContext& context, Json parameters);

/// "n2 was killed after `rename log.tmp` and before `write log`". `what` is the error of a call, or
/// the length of a stall.
std::string DescribeStrike(PointAction::Effect effect, const std::string& node, const Json& hit,
                           const std::string& what = "");

}  // namespace cleave
