// See blows.h.
#include "nemesis/leaders/blows.h"

#include "harness/base/json_at.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/leaders/stage.h"
#include "nemesis/points/strike.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// See harness/run/faults/call_traps.h.
Json TrapOf(const AimedBlow& aim, const std::set<std::string>& struck,
            const std::vector<std::string>& probed) {
  const bool crashes = aim.blow != StormBlow::kDiskError;
  Json trap = {{"calls", aim.calls}, {"count", aim.count}, {"after", crashes}, {"freeze", crashes}};
  trap["new"] = {{"share", 1}, {"ms", 0}, {"common", Json::array()}, {"seed", 0}};
  trap["skip"] = probed;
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
  Json crash = {{"node", node.name()}, {"power", power}};
  if (!place.empty()) crash["text"] = place;
  context_.mark(kStormCrashEvent, crash);
  tell_(node, !place.empty() ? place : node.name() + (power ? " lost power" : " was killed"));
}

asio::awaitable<StormBlows::Claim> StormBlows::ClaimServer(const Node& node) {
  ActionBoard& board = *context_.actions;
  while (claim_.expired() && (board.fault_at_work || board.servers_claimed) && !work_.over()) {
    co_await Sleep(2ms);
  }
  if (work_.over() || context_.leader_storm->taken(node)) co_return nullptr;
  Claim claim = claim_.lock();
  if (!claim) claim = std::make_shared<ActionBoard::ServerClaim>(board, std::vector<std::string>());
  claim_ = claim;
  co_return claim;
}

asio::awaitable<void> StormBlows::Restart(Node& node, StormBlow blow, uint64_t seed,
                                          StormTime down) {
  if (blow == StormBlow::kNone && node.Running()) co_return;
  const Claim claim = co_await ClaimServer(node);
  if (!claim) co_return;
  if (blow != StormBlow::kNone && node.Running()) co_await Crash(node, blow, seed, std::string());
  if (down > 0s) co_await Sleep(down);
  co_await context_.holds.Start(context_.target, node);
}

asio::awaitable<void> StormBlows::RestartBeside(Victim victim, StormBlow blow, uint64_t seed) {
  co_await Restart(*victim.node, blow, seed, victim.down);
  --striking_;
}

asio::awaitable<void> StormBlows::CrashAll(std::vector<Victim> victims, StormBlow blow,
                                           uint64_t seed) {
  striking_ += static_cast<int>(victims.size());
  for (const Victim& victim : victims) work_.Begin(RestartBeside(victim, blow, seed));
  const std::function<bool()> done = [this] { return striking_ == 0; };
  co_await work_.Wait(1h, done);
}

void StormBlows::Aim(Node& node, const AimedBlow& aim, uint64_t seed) {
  if (aim.blow == StormBlow::kNone || work_.over()) return;
  lifted_ = false;
  ++lurking_;
  work_.Begin(Lurk(node, aim, seed));
}

asio::awaitable<void> StormBlows::Lurk(Node& node, AimedBlow aim, uint64_t seed) {
  const auto executor = co_await asio::this_coro::executor;
  const Json task = {{"do", "points"}};
  const Json points = co_await node.Perform(task);
  const std::vector<std::string> probed = context_.leader_storm->probed[node.name()].Given(points);
  Claim down;
  for (int blows = 0; blows < aim.times && !lifted_ && !work_.over(); ++blows) {
    const Json trap = TrapOf(aim, PointsHitBy(aim), probed);
    Ambush ambush(executor, std::vector<Node*>(1, &node), trap);
    while (!ambush.Settled()) co_await Sleep(2ms);
    // The trap is set first, because the calls of a recovery are points too.
    if (down) co_await context_.holds.Start(context_.target, node);
    striking_ -= std::exchange(down, nullptr) != nullptr;
    while (ambush.node() == nullptr && !lifted_ && !work_.over()) co_await Sleep(5ms);
    if (!ambush.error().empty()) throw FaultError(ambush.error());
    // The healing of such a fault may wait for the server that this trap holds.
    const bool spared = ambush.node() == nullptr || context_.leader_storm->taken(node);
    if (!spared) down = co_await ClaimServer(node);
    striking_ += down != nullptr;
    if (down) co_await Strike(node, ambush, aim, seed + blows);
    ambush.Lift();
    while (!ambush.Settled()) co_await Sleep(2ms);
  }
  if (down) co_await context_.holds.Start(context_.target, node);
  striking_ -= down != nullptr;
  --lurking_;
}

asio::awaitable<void> StormBlows::Strike(Node& node, Ambush& ambush, AimedBlow aim, uint64_t seed) {
  // Meanwhile the server may act on an error that it has ignored.
  constexpr auto kTimeAfterError = 300ms;
  const StormBlow blow = aim.blow;
  PointsHitBy(aim).insert(TextAt(ambush.hit(), "point"));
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
