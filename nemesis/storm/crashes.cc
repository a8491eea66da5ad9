// Kills a node at the end of a round, and starts it again at once, while its votes still matter.
#include "harness/history/faults/storm_steps.h"
#include "harness/run/nodes/on_node.h"
#include "nemesis/choice.h"
#include "nemesis/storm/background_extras.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class StormCrashes : public BackgroundExtras {
 public:
  StormCrashes(FaultContext& context, asio::any_io_executor executor, uint64_t seed, bool power)
      : BackgroundExtras(context, std::move(executor), seed), power_(power) {}

  void AtRound(const StormRound& round) override {
    const bool strikes = random_.Chance(0.25);
    const int other = static_cast<int>(random_.Below(context_.StoreNodes()));
    Node& node = NodeAt(random_.Chance(0.4) ? round.loudest : other);
    const ActionBoard* board = context_.actions;
    const bool taken = board != nullptr && (board->fault_at_work || board->servers_claimed ||
                                            board->struck.contains(node.name()));
    if (strikes && !taken && working_ == 0 && node.Running() && !node.Paused()) Begin(Crash(node));
  }

  asio::awaitable<void> End() override { return AwaitWork(); }
  void AddEvidence(Evidence* evidence) const override {
    (*evidence)[power_ ? "power-losses" : "kills"] = crashes_;
  }

 private:
  asio::awaitable<void> Crash(Node& node) {
    std::optional<ActionBoard::ServerClaim> claim;
    if (context_.actions != nullptr) claim.emplace(*context_.actions, std::vector{node.name()});
    co_await node.Kill();
    const PowerLoss loss = {.torn = random_.Chance(0.5), .seed = random_.Next()};
    if (power_) co_await LosePowerOn(node, loss);
    ++crashes_;
    if (context_.mark) context_.mark(kStormCrashEvent, {{"node", node.name()}, {"power", power_}});
    co_await context_.target.Start(node);
    claim.reset();
    // A node that is killed again before it has started shows nothing.
    co_await AwaitReady(context_.target, node, 1s);
  }

  const bool power_;
  int64_t crashes_ = 0;
};

}  // namespace

std::shared_ptr<StormExtras> MakeStormCrashes(FaultContext& context,
                                              const asio::any_io_executor& executor, uint64_t seed,
                                              bool power) {
  return std::make_shared<StormCrashes>(context, executor, seed, power);
}

}  // namespace cleave
