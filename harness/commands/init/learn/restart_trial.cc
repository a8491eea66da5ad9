// All nodes stop at once, because a replica would hide that another node starts without its data.
#include "harness/commands/init/learn/restart_trial.h"

#include "harness/commands/init/learn/experiment.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

class RestartTrial {
 public:
  explicit RestartTrial(const RehearsedStore& rehearsed)
      : rehearsed_(rehearsed),
        first_(*rehearsed.cluster.nodes().front()),
        last_(*rehearsed.cluster.nodes().back()) {}

  asio::awaitable<Comeback> Run(bool keeps_data, bool without_first) {
    const Node* const writer = co_await AwaitWriter(rehearsed_, kOldKey);
    if (writer == nullptr) co_return Comeback::kUntried;
    before_ = co_await AwaitSpread(kOldKey, {.showing = 1}, kLongestLag);
    co_await RestartAll();
    const bool serves = co_await ServesAsBefore("k201");
    if (!serves) co_return AllRun() ? Comeback::kBroken : Comeback::kExits;
    if (keeps_data) {
      const Spread old = co_await AwaitSpread(kOldKey, {.showing = 1, .apart = true}, kLongestLag);
      if (old.showing == 0) co_return Comeback::kLosesData;
    }
    if (!without_first) co_return Comeback::kWhole;
    co_await RestartWithoutFirst();
    const bool rejoins = co_await ServesAsBefore("k202");
    co_return rejoins ? Comeback::kWhole : Comeback::kNeedsFirstNode;
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr const char* kOldKey = "k200";
  static constexpr std::chrono::milliseconds kBetweenLooks{50}, kToGiveUp{500}, kGrace{2000},
      kLongestLead{3000}, kLongestLag{3000}, kLongestCatchUp{10'000};

  struct Spread {
    int showing = 0;     // the nodes that show a value
    bool apart = false;  // another node reads something else
  };

  bool AllRun() const {
    return std::ranges::all_of(rehearsed_.cluster.nodes(),
                               [](auto& node) { return node->Running(); });
  }

  /// Reads the key everywhere, until it has spread as far as `wanted` or the time is over.
  asio::awaitable<Spread> AwaitSpread(const char* key, Spread wanted,
                                      std::chrono::milliseconds time) {
    const Json none, value = kValueOfWriter;
    for (const auto end = Clock::now() + time;;) {
      Spread spread;
      for (Node* node : rehearsed_.serving) {
        const Completion read = co_await CallOnStage(rehearsed_, *node, "read", key, none);
        if (read.outcome != Outcome::kOk) continue;
        if (read.value == value) ++spread.showing;
        if (read.value != value) spread.apart = true;
      }
      if (Reaches(spread, wanted) || Clock::now() > end || !AllRun()) co_return spread;
      co_await Sleep(kBetweenLooks);
    }
  }

  static bool Reaches(Spread spread, Spread wanted) {
    return spread.showing >= wanted.showing && (!spread.apart || wanted.apart);
  }

  asio::awaitable<bool> ServesAsBefore(const char* key) {
    const bool never = false;
    const int64_t limit = rehearsed_.plan.target->start_timeout;
    std::vector<Node*> waiting;
    try {
      waiting = co_await WaitUntilReady(rehearsed_.cluster, rehearsed_.store, limit, &never, false);
    } catch (const std::runtime_error&) {
      co_return false;  // A server has exited, which the caller sees.
    }
    if (!waiting.empty()) co_return false;
    const Node* const writer = co_await AwaitWriter(rehearsed_, key);
    if (writer == nullptr) co_return false;
    const Spread spread = co_await AwaitSpread(key, before_, kLongestCatchUp);
    co_return Reaches(spread, before_) && AllRun();
  }

  /// A server may wait for its peers before it listens, so the wait is short.
  asio::awaitable<void> StartAhead(Node& node) {
    co_await rehearsed_.store.Start(node);
    for (const auto end = Clock::now() + kLongestLead; node.Running() && Clock::now() < end;) {
      const bool ready = co_await rehearsed_.store.Ready(node);
      if (ready) break;
      co_await Sleep(kBetweenLooks);
    }
  }

  asio::awaitable<void> RestartAll() {
    const std::function<asio::awaitable<void>(Node&)> stop = [this](Node& node) {
      return rehearsed_.store.Stop(node, kGrace);
    };
    co_await ForEachNode(rehearsed_.cluster, stop);
    co_await StartAhead(first_);
    for (const auto& node : rehearsed_.cluster.nodes()) {
      if (node.get() != &first_) co_await rehearsed_.store.Start(*node);
    }
  }

  asio::awaitable<void> RestartWithoutFirst() {
    co_await rehearsed_.store.Stop(last_, kGrace);
    co_await rehearsed_.store.Stop(first_, kGrace);
    co_await StartAhead(last_);
    co_await Sleep(kToGiveUp);  // A server may listen before it tries to join.
    co_await rehearsed_.store.Start(first_);
  }

  const RehearsedStore& rehearsed_;
  Node &first_, &last_;
  Spread before_;
};

}  // namespace

asio::awaitable<void> TryRestarts(const RehearsedStore& rehearsed, bool keeps_data,
                                  bool without_first, Comeback* result) {
  RestartTrial trial(rehearsed);
  *result = co_await trial.Run(keeps_data, without_first);
}

}  // namespace cleave
