// Asks a leader that was just cut off to remove members, and adds them again later. No disk is
// wiped, and nothing waits for a healthy cluster.
#include <set>

#include "harness/run/run_part.h"
#include "nemesis/choice.h"
#include "nemesis/storm/background_extras.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class ClosedGate : public LinkGate {
 public:
  int64_t Advance(int64_t) override { return INT64_MAX; }
  bool Admit(std::pair<int, int>, size_t, int64_t, int64_t) override { return false; }
};

class StormMembers : public BackgroundExtras {
 public:
  using BackgroundExtras::BackgroundExtras;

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
    if (std::exchange(ended_, true) && !disturbed_) co_return;
    disturbed_ = context_.actions != nullptr && context_.actions->active_faults > 1;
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
    if (joined_ == 0 || disturbed_) (*evidence)["healed"] = false;
  }

 private:
  bool NeverJoins() const { return !maybe_out_.empty() && led_ && joined_ > 0 && !disturbed_; }

  std::chrono::milliseconds Timeout() const {
    if (context_.actions == nullptr) return 0s;
    const auto& actions = context_.actions->actions;
    const auto action = std::ranges::find_if(actions, &StoreAction::changes_members);
    return action == actions.end() ? 0s : action->timeout;
  }

  asio::awaitable<void> JoinAll() {
    const auto end = ActionClock::now() +
                     (disturbed_ ? 3s : std::max<std::chrono::milliseconds>(Timeout(), 20s));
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
      // A wrong guess of the leader would explain the refusals.
      led_ = leader >= 0 && context_.target.Traits().leader.told_by != Leadership::kNobody;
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
  /// Another fault was active at the last attempt to add the members, and may be why it failed. The
  /// storm then counts as not healed, so the run tries again after it has healed the others.
  bool disturbed_ = false;
};

}  // namespace

std::shared_ptr<StormExtras> MakeStormMembers(FaultContext& context,
                                              const asio::any_io_executor& executor,
                                              uint64_t seed) {
  return std::make_shared<StormMembers>(context, executor, seed);
}

}  // namespace cleave
