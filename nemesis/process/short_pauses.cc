// pause:short: stops one node after the other for a moment, as a garbage collector does. Messages
// and timers pile up meanwhile, but nobody misses the node. The evidence is the number of pauses in
// which a process was seen stopped.
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/actions/action_work.h"
#include "nemesis/choice.h"
#include "nemesis/leaders/stage.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

struct PausesInTurn {
  /// `self` keeps it alive, because nobody waits for this coroutine.
  static asio::awaitable<void> Run(std::shared_ptr<PausesInTurn> self) {
    const FaultContext& context = self->context;
    while (!self->ending) {
      co_await Sleep(1ms * self->random.Between(1, 3 * self->longest_ms));
      Node& node = *context.cluster.nodes()[self->random.Below(context.StoreNodes())];
      const ActionBoard* const board = context.actions;
      const bool busy =
          board != nullptr && (board->fault_at_work || board->servers_claimed || board->scene_held);
      if (!self->ending && !busy && node.Running() && !node.Paused()) co_await self->Pause(node);
    }
  }

  asio::awaitable<void> Pause(Node& node) {
    std::optional<ActionBoard::ServerClaim> claim;
    if (context.actions != nullptr) claim.emplace(*context.actions, std::vector<std::string>());
    try {
      node.Pause();
    } catch (const std::runtime_error&) {
      co_return node.Resume();  // A call on a slow disk has kept a thread from stopping.
    }
    count += HasStoppedProcess(node);
    co_await Sleep(1ms * random.Between(1, longest_ms));
    const LeaderStormStage* const storm = context.leader_storm;
    if (storm == nullptr || !storm->paused.contains(&node)) node.Resume();
  }

  FaultContext& context;
  Random random;
  int64_t longest_ms;
  int64_t count = 0;
  bool ending = false, ended = false;
};

class ShortPauses : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    constexpr int64_t kWithoutElection = 50, kMost = 2000;
    RequireMembers(parameters, {"shape", "ms", "seed"});
    const int64_t third = std::min(context.timeouts.ElectionTimeout() / 3 / kMillisecond, kMost);
    const int64_t longest = third > 0 ? third : kWithoutElection;
    CompleteNumber({"ms", longest, longest, kMost}, context.random, &parameters);
    if (parameters["ms"] < 1) throw FaultError(R"("ms" must be at least 1)");
    CompleteNumber(kSeedNumber, context.random, &parameters);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const auto executor = co_await asio::this_coro::executor;
    pauses_ = std::make_shared<PausesInTurn>(context, Random::For(parameters.at("seed"), "extras"),
                                             parameters.at("ms").get<int64_t>());
    asio::co_spawn(executor, PausesInTurn::Run(pauses_),
                   [pauses = pauses_](const std::exception_ptr& error) {
                     pauses->ended = true;
                     ReportSpawnError("a short pause", error);
                   });
  }

  asio::awaitable<void> Heal(FaultContext&) override {
    if (!pauses_) co_return;
    pauses_->ending = true;
    while (!pauses_->ended) co_await Sleep(kActionPoll);
  }

  asio::awaitable<Evidence> Observe(FaultContext&) override {
    if (!pauses_) co_return Evidence{{"healed", true}};
    Evidence evidence = {{"pauses", pauses_->count}};
    if (pauses_->count > 0) evidence["effective"] = true;
    if (pauses_->ending) evidence["healed"] = pauses_->ended;
    co_return evidence;
  }

 private:
  std::shared_ptr<PausesInTurn> pauses_;
};

}  // namespace

std::unique_ptr<Fault> MakeShortPauses() { return std::make_unique<ShortPauses>(); }

}  // namespace cleave
