// See point_action.h.
#include "nemesis/points/point_action.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/run/faults/line_kind.h"
#include "nemesis/choice.h"
#include "nemesis/points/log_stall_fault.h"
#include "nemesis/points/point_fault.h"

namespace cleave {
namespace {

constexpr int64_t kLongestPointWait = 3'600'000;  // milliseconds
constexpr Number kStallLength = {"ms", 500, 6000, kLongestPointWait};

const PointAction& AnyStrikeFor(const std::string& fault, const CallAim& aim, Random& random) {
  std::vector<const PointAction*> usual, fitting;
  for (const PointAction& strike : PointActions()) {
    if (strike.fault != fault || !strike.usual) continue;
    usual.push_back(&strike);
    const bool fits = aim.call.empty() ? aim.empty() || aim.OnSockets() == strike.OnSockets()
                                       : std::ranges::contains(strike.calls, aim.call);
    if (fits) fitting.push_back(&strike);
  }
  return fitting.empty() ? *usual[0] : *fitting[random.Below(fitting.size())];
}

/// Completes all but the nodes.
void CompleteStrike(const std::string& fault, Random& random, Json* parameters) {
  Json& all = *parameters;
  const JsonReader in(all, "", [](const Json& value) { return DumpJson(value); });
  const CallAim aim = ReadCallAim(in);
  in.Flag("missed");
  in.Flag("rare");
  const Json shape = all.value("shape", Json());
  if (!all.contains("how")) {
    const bool open = shape.is_null() || shape == "leader";
    all["how"] = open ? Json(AnyStrikeFor(fault, aim, random).how) : shape;
  }
  const PointAction& strike = FindPointAction(fault, all["how"]);
  const bool fits = aim.call.empty() ? !aim.OnSockets() || strike.OnSockets()
                                     : std::ranges::contains(strike.calls, aim.call);
  if (!fits) throw FaultError(Format("{} hits only the calls {}", strike.how, Join(strike.calls)));
  aim.WriteInto(parameters);
  for (const char* time : {"wait-ms", "restart-ms"}) {
    if (all.contains(time)) CompleteNumber({time, 0, 0, kLongestPointWait}, random, parameters);
  }
  if (strike.effect == PointAction::kStall) CompleteNumber(kStallLength, random, parameters);
  if (strike.effect != PointAction::kPowerLoss) return;
  if (!all.contains("unsynced")) all["unsynced"] = random.Chance(0.5) ? "lost" : "torn";
  if (all["unsynced"] != "lost" && all["unsynced"] != "torn") {
    in.Expect("unsynced", R"("lost" or "torn")", all["unsynced"]);
  }
  CompleteNumber(kSeedNumber, random, parameters);
}

}  // namespace

const std::vector<PointAction>& PointActions() {
  using enum PointAction::Effect;
  static const std::vector<std::string> files = KindsOfCalls(false), sockets = KindsOfCalls(true);
  static const std::vector<PointAction> strikes = {
      {kCrashPoint, "kill", kKill, "kill", files},
      {kCrashPoint, "power-loss", kPowerLoss, "power-loss", files},
      {kCrashPoint, "power-loss-strict", kPowerLoss, "power-loss", files, false},
      {kErrorPoint, "eio", kError, "disk-errors", files},
      {kErrorPoint,
       "enospc",
       kError,
       "disk-full",
       {"create", "write", "sync", "link", "mkdir", "allocate"}},
      {kErrorPoint, "short-write", kError, "disk-full", {"write"}},
      {kErrorPoint, "socket", kError, "reset", sockets},
      {kStallPoint, "file", kStall, "disk-slow", files},
      {kStallPoint, "socket", kStall, "pause", sockets},
      {kStallPoint, kLogShape, kStall, "pause", {kLogCall}, false}};
  return strikes;
}

const PointAction& FindPointAction(const std::string& fault, const Json& how) {
  std::vector<std::string> known;
  for (const PointAction& strike : PointActions()) {
    if (strike.fault != fault) continue;
    if (how == strike.how) return strike;
    known.emplace_back(strike.how);
  }
  throw FaultError(Format("{} has no strike {}; there are {}", fault, DumpJson(how), Join(known)));
}

asio::awaitable<Json> ChoosePointAction(std::string fault, FaultContext& context, Json parameters) {
  if (parameters.is_null()) parameters = Json::object();
  std::vector<std::string_view> known = {"shape", "how",    "nodes",   "call",      "file",
                                         "count", "missed", "wait-ms", "following", "instead-of"};
  if (fault == kCrashPoint) known.insert(known.end(), {"unsynced", "seed"});
  known.insert(known.end(), {"rare", fault == kStallPoint ? "ms" : "restart-ms"});
  if (fault == kStallPoint) known.emplace_back("lines");  // for the message about a misspelt one
  RequireMembers(parameters, known);
  try {
    CompleteStrike(fault, context.random, &parameters);
  } catch (const UsageError& error) {
    throw FaultError(error.what());
  }
  Json nodes = Json::object();
  if (parameters.contains("nodes")) nodes["nodes"] = parameters["nodes"];
  if (parameters.value("shape", Json()) == "leader") nodes["shape"] = "leader";
  if (nodes.empty()) co_return parameters;
  nodes = co_await ChooseNodes(context, std::move(nodes));
  if (nodes.contains("instead-of")) {
    nodes.erase("shape");
    parameters.erase("shape");
  }
  parameters.update(nodes);
  co_return parameters;
}

std::string DescribeStrike(PointAction::Effect effect, const std::string& node, const Json& hit,
                           const std::string& what) {
  if (effect == PointAction::kKill) return Format("{} was killed {}", node, PlaceOfHit(hit));
  if (effect == PointAction::kPowerLoss) return Format("{} lost power {}", node, PlaceOfHit(hit));
  const std::string after = hit.value("after", "");
  return Format("on {}, `{}{} {}{}", node, hit.value("before", ""),
                effect == PointAction::kError ? "` ended with" : "` stalled for", what,
                after.empty() ? "" : Format(", after `{}`", after));
}

}  // namespace cleave
