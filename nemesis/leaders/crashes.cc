// See crashes.h.
#include "nemesis/leaders/crashes.h"

#include "harness/base/json_at.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/leaders/stage.h"
#include "nemesis/points/point_action.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// See harness/run/faults/call_traps.h.
Json TrapOf(const AimedCrash& aim, const std::set<std::string>& struck,
            const std::vector<std::string>& probed) {
  const bool crashes = aim.crash != CrashKind::kDiskError;
  Json trap = {{"calls", aim.calls}, {"count", aim.count}, {"after", crashes}, {"freeze", crashes}};
  trap["new"] = {{"share", 1}, {"ms", 0}, {"common", Json::array()}, {"seed", 0}};
  trap["skip"] = probed;
  trap["delays"] = Json::array();
  for (const std::string& point : struck) trap["delays"].push_back(Json::array({point, -1}));
  return trap;
}

}  // namespace

asio::awaitable<void> StormCrashes::Start(Node& node) {
  co_await context_.holds.Start(context_.target, node);
  last_start_ = StormClock::now();
}

asio::awaitable<void> StormCrashes::Crash(Node& node, CrashKind kind, uint64_t seed,
                                          std::string place) {
  const bool power = kind == CrashKind::kPowerLoss || kind == CrashKind::kTornPowerLoss;
  co_await node.Kill();
  const PowerLoss loss = {.torn = kind == CrashKind::kTornPowerLoss, .seed = seed};
  if (power) co_await LosePowerOn(node, loss);
  ++(power ? power_losses_ : kills_);
  Json mark = {{"node", node.name()}, {"power", power}};
  if (!place.empty()) mark["text"] = place;
  context_.mark(kStormCrashEvent, mark);
  tell_(node, !place.empty() ? place : node.name() + (power ? " lost power" : " was killed"));
}

asio::awaitable<StormCrashes::Claim> StormCrashes::ClaimServer(const Node& node) {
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

asio::awaitable<void> StormCrashes::Restart(Node& node, CrashKind kind, uint64_t seed,
                                            StormTime down) {
  if (kind == CrashKind::kNone && node.Running()) co_return;
  const Claim claim = co_await ClaimServer(node);
  if (!claim) co_return;
  if (kind != CrashKind::kNone && node.Running()) co_await Crash(node, kind, seed, std::string());
  if (down > 0s) co_await Sleep(down);
  co_await Start(node);
}

asio::awaitable<void> StormCrashes::RestartBeside(Victim victim, CrashKind kind, uint64_t seed) {
  co_await Restart(*victim.node, kind, seed, victim.down);
  --striking_;
}

asio::awaitable<void> StormCrashes::CrashAll(std::vector<Victim> victims, CrashKind kind,
                                             uint64_t seed) {
  striking_ += static_cast<int>(victims.size());
  for (const Victim& victim : victims) work_.Begin(RestartBeside(victim, kind, seed));
  const std::function<bool()> done = [this] { return striking_ == 0; };
  co_await work_.Wait(1h, done);
}

void StormCrashes::Aim(Node& node, const AimedCrash& aim, uint64_t seed) {
  if (aim.crash == CrashKind::kNone || work_.over()) return;
  lifted_ = false;
  ++lurking_;
  work_.Begin(Lurk(node, aim, seed));
}

asio::awaitable<void> StormCrashes::Lurk(Node& node, AimedCrash aim, uint64_t seed) {
  const auto executor = co_await asio::this_coro::executor;
  const Json task = {{"do", "points"}};
  const Json points = co_await node.Perform(task);
  const std::vector<std::string> probed = context_.leader_storm->probed[node.name()].Given(points);
  Claim down;
  for (int hits = 0; hits < aim.times && !lifted_ && !work_.over(); ++hits) {
    const Json trap = TrapOf(aim, PointsHitBy(aim), probed);
    TrapSet traps(executor, std::vector<Node*>(1, &node), trap);
    while (!traps.Settled()) co_await Sleep(2ms);
    // The trap is set first, because the calls of a recovery are points too.
    if (down) co_await Start(node);
    striking_ -= std::exchange(down, nullptr) != nullptr;
    while (traps.node() == nullptr && !lifted_ && !work_.over()) co_await Sleep(5ms);
    if (!traps.error().empty()) throw FaultError(traps.error());
    // The healing of such a fault may wait for the server that this trap holds.
    const bool spared = traps.node() == nullptr || context_.leader_storm->taken(node);
    if (!spared) down = co_await ClaimServer(node);
    striking_ += down != nullptr;
    if (down) co_await Strike(node, traps, aim, seed + hits);
    traps.Lift();
    while (!traps.Settled()) co_await Sleep(2ms);
  }
  if (down) co_await Start(node);
  striking_ -= down != nullptr;
  --lurking_;
}

asio::awaitable<void> StormCrashes::Strike(Node& node, TrapSet& traps, AimedCrash aim,
                                           uint64_t seed) {
  // Meanwhile the server may act on an error that it has ignored.
  constexpr auto kTimeAfterError = 300ms;
  const CrashKind kind = aim.crash;
  PointsHitBy(aim).insert(TextAt(traps.hit(), "point"));
  auto effect = kind == CrashKind::kKill ? PointAction::kKill : PointAction::kPowerLoss;
  std::string error;
  if (kind == CrashKind::kDiskError) {
    context_.leader_storm->disk_fails(node, true);
    const Json failed = co_await traps.Fail("eio");
    error = TextAt(failed, "error");
    effect = error.empty() ? PointAction::kKill : PointAction::kError;
    co_await Sleep(kTimeAfterError);
  }
  const std::string place = DescribeStrike(effect, node.name(), traps.hit(), error);
  ++hits_;
  co_await Crash(node, kind, seed, place);
  context_.leader_storm->disk_fails(node, false);
}

asio::awaitable<void> StormCrashes::Lift() {
  lifted_ = true;
  const std::function<bool()> done = [this] { return lurking_ == 0; };
  co_await work_.Wait(1h, done);
}

void StormCrashes::AddEvidence(Evidence* evidence) const {
  evidence->update({{"kills", kills_}, {"power-losses", power_losses_}, {"points", hits_}});
}

}  // namespace cleave
