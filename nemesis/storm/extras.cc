// See extras.h.
#include "nemesis/storm/extras.h"

#include <set>

#include "harness/base/json_at.h"
#include "harness/run/faults/finish_within.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/run_part.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/actions/action_work.h"
#include "nemesis/choice.h"
#include "nemesis/storm/storm.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class ExtrasAside : public StormExtras, public std::enable_shared_from_this<ExtrasAside> {
 public:
  ExtrasAside(FaultContext& context, asio::any_io_executor executor, uint64_t seed)
      : context_(context), random_(Random::For(seed, "extras")), executor_(std::move(executor)) {}

 protected:
  Node& NodeAt(int index) const { return *context_.cluster.nodes()[index]; }
  /// Nobody waits for the work, until AwaitWork.
  void Begin(asio::awaitable<void> work) {
    ++working_;
    asio::co_spawn(executor_, std::move(work),
                   [self = shared_from_this()](const std::exception_ptr& error) {
                     --self->working_;
                     ReportSpawnError("an extra of the storm", error);
                   });
  }
  asio::awaitable<void> AwaitWork() const {
    while (working_ > 0) co_await Sleep(kActionPoll);
  }

  FaultContext& context_;
  Random random_;
  int working_ = 0;

 private:
  const asio::any_io_executor executor_;
};

/// Kills a node at the end of a round, and starts it again at once, while its votes still matter.
class StormCrashes : public ExtrasAside {
 public:
  StormCrashes(FaultContext& context, asio::any_io_executor executor, uint64_t seed, bool power)
      : ExtrasAside(context, std::move(executor), seed), power_(power) {}

  void AtRound(const StormRound& round) override {
    const bool strikes = random_.Chance(0.25);
    const int other = static_cast<int>(random_.Below(context_.StoreNodes()));
    Node& node = NodeAt(random_.Chance(0.4) ? round.loudest : other);
    const ActionBoard* board = context_.actions;
    const bool taken = board != nullptr && (board->fault_at_work || board->servers_claimed);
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
    if (context_.mark) context_.mark("storm-crash", {{"node", node.name()}, {"power", power_}});
    co_await context_.target.Start(node);
    claim.reset();
    // A node that is killed again before it has started shows nothing.
    co_await AwaitReady(context_.target, node, 1s);
  }

  const bool power_;
  int64_t crashes_ = 0;
};

/// Gives a leader that was just cut off more entries than one message of replication carries.
/// They go to keys of their own, and stay out of the history.
class StormBursts : public ExtrasAside {
 public:
  using ExtrasAside::ExtrasAside;

  asio::awaitable<void> Prepare() override {
    constexpr size_t kWritesOfBurst = 80;
    clients_.resize(context_.StoreNodes());
    for (int node = 0; node < context_.StoreNodes(); ++node) {
      clients_[node].resize(kWritesOfBurst);
      Burst(node);  // This opens the connections.
    }
    co_await AwaitWork();
  }

  void AtRound(const StormRound& round) override {
    const bool after_calm = std::exchange(calm_, round.kind == StormRound::kCalm);
    if (!round.cut_off || !after_calm || working_ > 0) return;
    ++bursts_;
    Burst(round.loudest);
  }

  asio::awaitable<void> End() override {
    co_await AwaitWork();
    clients_.clear();
  }
  void AddEvidence(Evidence* evidence) const override { (*evidence)["bursts"] = bursts_; }

 private:
  void Burst(int node) {
    for (size_t i = 0; i < clients_[node].size(); ++i) Begin(Write(node, i));
  }

  asio::awaitable<void> Write(int node, size_t number) {
    std::unique_ptr<Client>& client = clients_[node][number];
    Invocation write = {.f = "write", .value = ++writes_, .key = "storm" + std::to_string(number)};
    write.deadline = kSecond;
    Completion done;
    try {
      if (!client) client = context_.target.Open(NodeAt(node), 0);
      co_await FinishWithin(1s, KeepResult(client->Invoke(write), &done));
    } catch (const StoreError&) {
      client.reset();
    }
  }

  std::vector<std::vector<std::unique_ptr<Client>>> clients_;  // by node
  int64_t bursts_ = 0, writes_ = 0;
  bool calm_ = true;
};

class ClosedGate : public LinkGate {
 public:
  int64_t Advance(int64_t) override { return INT64_MAX; }
  bool Admit(std::pair<int, int>, size_t, int64_t, int64_t) override { return false; }
};

/// Asks a leader that was just cut off to remove members, and adds them again later. No disk is
/// wiped, and nothing waits for a healthy cluster.
class StormMembers : public ExtrasAside {
 public:
  using ExtrasAside::ExtrasAside;

  /// The addition of a member changes nothing, and shows that "join" works.
  asio::awaitable<void> Prepare() override {
    const int leader = co_await LeaderIndex(context_);
    if (leader >= 0)
      co_await Change(MemberChange::kJoin, (leader + 1) % context_.StoreNodes(), leader);
  }

  void AtRound(const StormRound& round) override {
    constexpr int kMostOpenChanges = 8;
    if (working_ >= kMostOpenChanges) return;
    if (random_.Chance(round.cut_off ? 0.4 : 0.08)) {
      std::vector<int> others;
      for (int node = 0; node < context_.StoreNodes(); ++node) {
        if (node != round.loudest) others.push_back(node);
      }
      random_.Shuffle(others);
      others.resize(std::min<size_t>(others.size(), round.cut_off && random_.Chance(0.5) ? 2 : 1));
      for (const int node : others) Begin(Change(MemberChange::kLeave, node, round.loudest));
    } else if (!round.cut_off && random_.Chance(removed_.empty() ? 0.2 : 1)) {
      // Each needless addition would repair a wrong list of members before anybody sees it.
      for (const int node : maybe_out_) Begin(Change(MemberChange::kJoin, node, round.loudest));
    }
  }

  asio::awaitable<void> End() override {
    if (std::exchange(ended_, true)) co_return;
    co_await AwaitWork();
    maybe_out_.insert(asked_to_leave_.begin(), asked_to_leave_.end());
    co_await JoinAll();
    // A node that has learnt of the changes as a follower must be able to make one too.
    if (maybe_out_.empty()) {
      const int deposed = co_await DeposeLeader();
      if (deposed >= 0) maybe_out_.insert(deposed);
      co_await JoinAll();
    }
    if (NeverJoins() && context_.mark) {
      context_.mark(kViolationMark, {{"what", "a member could never join again"}});
    }
  }

  void AddEvidence(Evidence* evidence) const override {
    (*evidence)["removals"] = {{"sent", leaves_}, {"committed", left_}};
    (*evidence)["additions"] = joined_;
    if (!ended_ || maybe_out_.empty()) return;
    (*evidence)["last-answer"] = failure_;
    if (NeverJoins()) (*evidence)["never-joined"] = NodeAt(*maybe_out_.begin()).name();
    // Without a leader, the check of the recovery has the last word.
    if (joined_ == 0) (*evidence)["healed"] = false;
  }

 private:
  bool NeverJoins() const { return !maybe_out_.empty() && led_ && joined_ > 0; }

  std::chrono::milliseconds Timeout() const {
    if (context_.actions == nullptr) return 0s;
    const auto& actions = context_.actions->actions;
    const auto action = std::ranges::find_if(actions, &StoreAction::changes_members);
    return action == actions.end() ? 0s : action->timeout;
  }

  asio::awaitable<void> JoinAll() {
    const auto end = ActionClock::now() + std::max<std::chrono::milliseconds>(Timeout(), 20s);
    for (auto restart = ActionClock::now() + 2s; !maybe_out_.empty() && ActionClock::now() < end;) {
      if (context_.actions != nullptr && context_.actions->hurry) {
        led_ = false;  // The wait was too short for a verdict.
        co_return;
      }
      const int leader = co_await LeaderIndex(context_);
      const size_t before = maybe_out_.size();
      const std::set<int> nodes = maybe_out_;
      for (const int node : nodes) {
        if (leader >= 0) co_await Change(MemberChange::kJoin, node, leader);
      }
      led_ = leader >= 0;
      if (maybe_out_.size() < before) continue;
      co_await Sleep(100ms);
      if (ActionClock::now() < restart) continue;
      co_await RestartRemoved();
      restart = end;
    }
    co_await RestartRemoved();
  }

  /// Holds the links of the leader until another node leads. Returns the old leader, or -1.
  asio::awaitable<int> DeposeLeader() {
    co_await Sleep(200ms);  // The followers learn what is committed.
    const int old = co_await LeaderIndex(context_);
    std::vector<Link> links;
    for (int node = 0; node < context_.StoreNodes() && old >= 0; ++node) {
      if (node != old) links.insert(links.end(), {{old, node}, {node, old}});
    }
    Network& network = context_.cluster.network();
    const Disturbance hold = {.kind = Disturbance::kGate, .gate = std::make_shared<ClosedGate>()};
    network.Disturb(hold, links);
    int leader = old;
    for (const auto end = ActionClock::now() + 5s; ActionClock::now() < end && old >= 0;) {
      co_await Sleep(50ms);
      leader = co_await LeaderIndex(context_);
      if (leader >= 0 && leader != old) break;
    }
    network.Disturb(hold, {});
    co_return leader >= 0 && leader != old ? old : -1;
  }

  /// A server may give up by design once it learns of its removal.
  asio::awaitable<void> RestartRemoved() {
    for (const int index : asked_to_leave_) {
      Node& node = NodeAt(index);
      const bool ready = co_await AwaitReady(context_.target, node, 500ms);
      if (ready) continue;
      co_await node.Kill();
      co_await context_.target.Start(node);
    }
  }

  asio::awaitable<void> Change(MemberChange::Step step, int node, int leader) {
    const bool leaves = step == MemberChange::kLeave;
    if (leaves) {
      ++leaves_;
      maybe_out_.insert(node);
      asked_to_leave_.insert(node);
    }
    // An addition proves nothing if a removal was on its way beside it.
    const int64_t leaves_before = open_leaves_ == 0 ? leaves_ : -1;
    open_leaves_ += leaves;
    const MemberChange change = {step, NodeAt(node), NodeAt(leader)};
    bool committed = true;
    try {
      co_await context_.target.ChangeMembers(change);
    } catch (const std::runtime_error& error) {
      committed = false;
      failure_ = error.what();
    }
    open_leaves_ -= leaves;
    if (!committed) co_return;
    ++(leaves ? left_ : joined_);
    if (leaves) removed_.insert(node);
    if (leaves || leaves_before != leaves_) co_return;
    maybe_out_.erase(node);
    removed_.erase(node);
  }

  std::set<int> asked_to_leave_, maybe_out_, removed_;
  int64_t leaves_ = 0, open_leaves_ = 0, left_ = 0, joined_ = 0;
  std::string failure_;
  bool ended_ = false, led_ = false;
};

}  // namespace

bool TakesBursts(const Target& target, const std::string& interface) {
  const Json description = target.Description();
  return At(At(description, "client"), interface).contains("write");
}

std::shared_ptr<StormExtras> MakeStormExtras(const std::string& shape, FaultContext& context,
                                             const asio::any_io_executor& executor, uint64_t seed) {
  if (shape == kKillStorm || shape == kPowerStorm) {
    return std::make_shared<StormCrashes>(context, executor, seed, shape == kPowerStorm);
  }
  if (shape == kMembersStorm) return std::make_shared<StormMembers>(context, executor, seed);
  if (shape != kChaseStorm || !context.spare_keys) return nullptr;
  return std::make_shared<StormBursts>(context, executor, seed);
}

}  // namespace cleave
