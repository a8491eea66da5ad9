// pause:short: stops one node after the other for a moment, as a garbage collector does. Messages
// and timers pile up meanwhile, but nobody misses the node. The evidence is the number of pauses in
// which a process was seen stopped.
#include "nemesis/choice.h"
#include "nemesis/leaders/stage.h"
#include "nemesis/storm/background_extras.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class PausesInTurn : public BackgroundExtras {
 public:
  PausesInTurn(FaultContext& context, asio::any_io_executor executor, const Json& parameters)
      : BackgroundExtras(context, std::move(executor), parameters.at("seed")),
        longest_(parameters.at("ms")) {}

  void Start() { Begin(PauseAgainAndAgain()); }
  void AtRound(const StormRound&) override {}
  asio::awaitable<void> End() override {
    ending_ = true;
    return AwaitWork();
  }
  void AddEvidence(Evidence* evidence) const override {
    (*evidence)["pauses"] = pauses_;
    if (pauses_ > 0) (*evidence)["effective"] = true;
    if (ending_) (*evidence)["healed"] = working_ == 0;
  }

 private:
  asio::awaitable<void> PauseAgainAndAgain() {
    while (!ending_) {
      co_await Sleep(1ms * random_.Between(1, 3 * longest_));
      Node& node = NodeAt(static_cast<int>(random_.Below(context_.StoreNodes())));
      const ActionBoard* const board = context_.actions;
      const bool busy =
          board != nullptr && (board->fault_at_work || board->servers_claimed || board->scene_held);
      if (!ending_ && !busy && node.Running() && !node.Paused()) co_await PauseOnce(node);
    }
  }

  asio::awaitable<void> PauseOnce(Node& node) {
    std::optional<ActionBoard::ServerClaim> claim;
    if (context_.actions != nullptr) claim.emplace(*context_.actions, std::vector<std::string>());
    try {
      node.Pause();
    } catch (const std::runtime_error&) {
      co_return node.Resume();  // A call on a slow disk has kept a thread from stopping.
    }
    pauses_ += HasStoppedProcess(node);
    co_await Sleep(1ms * random_.Between(1, longest_));
    const LeaderStormStage* const storm = context_.leader_storm;
    if (storm == nullptr || !storm->paused.contains(&node)) node.Resume();
  }

  const int64_t longest_;  // milliseconds
  int64_t pauses_ = 0;
  bool ending_ = false;
};

class ShortPauses : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    constexpr int64_t kWithoutStorm = 50, kMost = 2000;
    RequireMembers(parameters, {"shape", "ms", "seed"});
    const int64_t third = std::min(context.store_timeout / 3 / kMillisecond, kMost);
    const int64_t longest = third > 0 ? third : kWithoutStorm;
    CompleteNumber({"ms", longest, longest, kMost}, context.random, &parameters);
    if (parameters["ms"] < 1) throw FaultError(R"("ms" must be at least 1)");
    CompleteNumber(kSeedNumber, context.random, &parameters);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const auto executor = co_await asio::this_coro::executor;
    pauses_ = std::make_shared<PausesInTurn>(context, executor, parameters);
    pauses_->Start();
  }

  asio::awaitable<void> Heal(FaultContext&) override {
    if (pauses_) co_await pauses_->End();
  }

  asio::awaitable<Evidence> Observe(FaultContext&) override {
    Evidence evidence = Evidence::object();
    if (pauses_) pauses_->AddEvidence(&evidence);
    if (!pauses_) evidence["healed"] = true;
    co_return evidence;
  }

 private:
  std::shared_ptr<PausesInTurn> pauses_;
};

}  // namespace

std::unique_ptr<Fault> MakeShortPauses() { return std::make_unique<ShortPauses>(); }

}  // namespace cleave
