// See blows.h.
#include "nemesis/leaders/blows.h"

#include "harness/base/json_at.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/leaders/stage.h"
#include "nemesis/points/strike.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// See harness/run/faults/call_traps.h.
Json TrapOf(const AimedBlow& aim, const std::set<std::string>& struck) {
  const bool crashes = aim.blow != StormBlow::kDiskError;
  Json trap = {{"calls", aim.calls}, {"count", aim.count}, {"after", crashes}, {"freeze", crashes}};
  trap["new"] = {{"share", 1}, {"ms", 0}, {"common", Json::array()}, {"seed", 0}};
  trap["delays"] = Json::array();
  for (const std::string& point : struck) trap["delays"].push_back(Json::array({point, -1}));
  return trap;
}

}  // namespace

asio::awaitable<void> StormBlows::Crash(Node& node, StormBlow blow, uint64_t seed,
                                        std::string place) {
  const bool power = blow == StormBlow::kPowerLoss || blow == StormBlow::kTornPowerLoss;
  co_await node.Kill();
  const PowerLoss loss = {.torn = blow == StormBlow::kTornPowerLoss, .seed = seed};
  if (power) co_await LosePowerOn(node, loss);
  ++(power ? power_losses_ : kills_);
  context_.mark("storm-crash", {{"node", node.name()}, {"power", power}});
  tell_(node, !place.empty() ? place : node.name() + (power ? " lost power" : " was killed"));
}

asio::awaitable<void> StormBlows::Restart(Node& node, StormBlow blow, uint64_t seed) {
  if (work_.over()) co_return;
  if (blow != StormBlow::kNone && node.Running()) co_await Crash(node, blow, seed, std::string());
  if (!node.Running()) co_await context_.target.Start(node);
}

void StormBlows::Aim(Node& node, const AimedBlow& aim, uint64_t seed) {
  if (aim.blow == StormBlow::kNone || work_.over()) return;
  lifted_ = false;
  ++lurking_;
  work_.Begin(Lurk(node, aim, seed));
}

asio::awaitable<void> StormBlows::Lurk(Node& node, AimedBlow aim, uint64_t seed) {
  const auto executor = co_await asio::this_coro::executor;
  bool down = false;
  for (int blows = 0; blows < aim.times && !lifted_ && !work_.over(); ++blows) {
    Ambush ambush(executor, std::vector<Node*>(1, &node), TrapOf(aim, struck_[aim.blow]));
    while (!ambush.Settled()) co_await Sleep(2ms);
    // The trap is set first, because the calls of a recovery are points too.
    if (down) co_await context_.target.Start(node);
    striking_ -= down;
    while (ambush.node() == nullptr && !lifted_ && !work_.over()) co_await Sleep(5ms);
    if (!ambush.error().empty()) throw FaultError(ambush.error());
    down = ambush.node() != nullptr && !work_.over();
    striking_ += down;
    if (down) co_await Strike(node, ambush, aim.blow, seed + blows);
    ambush.Lift();
    while (!ambush.Settled()) co_await Sleep(2ms);
  }
  if (down) co_await context_.target.Start(node);
  striking_ -= down;
  --lurking_;
}

asio::awaitable<void> StormBlows::Strike(Node& node, Ambush& ambush, StormBlow blow,
                                         uint64_t seed) {
  // Meanwhile the server may act on an error that it has ignored.
  constexpr auto kTimeAfterError = 300ms;
  struck_[blow].insert(TextAt(ambush.hit(), "point"));
  auto effect = blow == StormBlow::kKill ? PointStrike::kKill : PointStrike::kPowerLoss;
  std::string error;
  if (blow == StormBlow::kDiskError) {
    context_.leader_storm->disk_fails(node, true);
    const Json failed = co_await ambush.Fail("eio");
    error = TextAt(failed, "error");
    effect = error.empty() ? PointStrike::kKill : PointStrike::kError;
    co_await Sleep(kTimeAfterError);
  }
  const std::string place = DescribeStrike(effect, node.name(), ambush.hit(), error);
  ++hits_;
  co_await Crash(node, blow, seed, place);
  context_.leader_storm->disk_fails(node, false);
}

asio::awaitable<void> StormBlows::Lift() {
  lifted_ = true;
  const std::function<bool()> done = [this] { return lurking_ == 0; };
  co_await work_.Wait(1h, done);
}

void StormBlows::AddEvidence(Evidence* evidence) const {
  evidence->update({{"kills", kills_}, {"power-losses", power_losses_}, {"points", hits_}});
}

}  // namespace cleave
