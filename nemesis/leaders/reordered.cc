// Plays the end of a round whose order is drawn, from the leader's last acknowledgement until the
// next majority serves.
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "nemesis/leaders/script.h"

namespace cleave {

asio::awaitable<void> LeaderScript::PlayInDrawnOrder() {
  const FaultOrder order = *round_.order;
  const int old = leader_;
  std::vector<int> followers = Followers();
  if (order.moment == FaultOrder::kBeforeCut) {
    // A tail would keep a paused leader busy when it wakes up.
    if (round_.tail > 0 && !order.pauses) {
      const std::vector<Op> tail = load_.Writes(round_.tail);
      load_.Send(old, tail, StormLoad::Purpose::kBulk);
      Tell(Format("it got {} more", Grouped(tail.size())));
      co_await work_.Wait(timeout_ * random_.Between(1, 10) / 100);
    }
    cuts_at_crash_ = true;
    co_await Strike(order, followers, " before the cut");
    cuts_at_crash_ = false;
    Connect({});
    cut_at_ = StormClock::now();
  } else {
    co_await CollectTail();
    if (order.moment == FaultOrder::kInElection) co_await InterruptElection(&followers);
    co_await Strike(order, followers, "");
  }
  if (order.moment == FaultOrder::kAfterCut && order.left_out != FaultOrder::kLeader) {
    Tell("all links stayed closed until the followers missed their leader");
    // The timeout is only an estimate from below, so this lasts as long as a whole election.
    co_await work_.Wait(timeout_ * random_.Between(17, 25) / 10);
  }

  // Nodes outside all parties have seen nothing of the election, so they come after the others.
  std::vector<int> preferred = followers;
  preferred.insert(preferred.begin(), old);
  const NodeGroup left_out = NodesOf(order.left_out, followers);
  std::ranges::stable_sort(preferred, {}, [&](int node) { return left_out.contains(node); });
  co_await LetMajorityServe(preferred);
  for (const int node : Absent()) {
    if (leader_ < 0 || !stage_.paused.contains(&NodeAt(node))) continue;
    co_await WakeWithRead(node, " cut off, with a read waiting");
    co_await work_.Wait(Moment());
  }
}

NodeGroup LeaderScript::NodesOf(FaultOrder::Party party, const std::vector<int>& followers) const {
  if (party == FaultOrder::kLeader) return {leader_};
  if (party == FaultOrder::kCandidate) return {followers[0]};
  const size_t end = std::min(majorities_->size(), followers.size());
  return {followers.begin() + 1, followers.begin() + static_cast<ptrdiff_t>(end)};
}

asio::awaitable<void> LeaderScript::InterruptElection(std::vector<int>* followers) {
  constexpr int kTimeoutsOfElection = 4;
  const int messages = round_.order->messages;
  NodeGroup electors = NodesOf(FaultOrder::kVoters, *followers);
  electors.insert(followers->front());
  if (work_.over()) co_return;
  Connect(electors);
  links_->CloseAfter(messages);
  const std::function<bool()> closed = [this] { return links_->Interrupted().has_value(); };
  co_await work_.Wait(kTimeoutsOfElection * timeout_, closed);
  const std::optional<int> candidate = links_->Interrupted();
  Connect({});
  if (!candidate) co_return Tell(Format("{} were connected for a while", Names(electors)));
  std::iter_swap(followers->begin(), std::ranges::find(*followers, *candidate));
  Tell(Format("{} spoke first among {}, whose links closed after {}", NodeAt(*candidate).name(),
              Names(electors), CountOf(messages, "message")));
  // If it has won, its log will contradict that of the next leader.
  if (round_.tail > 0) load_.Send(*candidate, load_.Writes(2));
}

asio::awaitable<void> LeaderScript::Strike(FaultOrder order, std::vector<int> followers,
                                           std::string circumstance) {
  std::vector<StormCrashes::Victim> victims;
  for (const FaultOrder::Party party : order.struck) {
    // The old leader starts first, so that it is likely to be the next candidate.
    const bool waits = party != FaultOrder::kLeader && order.struck.contains(FaultOrder::kLeader);
    for (const int node : NodesOf(party, followers)) {
      if (order.pauses) Pause(node, circumstance);
      victims.push_back({&NodeAt(node), waits ? timeout_ / 2 : StormTime()});
    }
  }
  if (order.crash != CrashKind::kNone)
    co_await crashes_.CrashAll(victims, order.crash, random_.Next());
}

/// The crashed node alone has the last writes among the nodes that are connected now.
asio::awaitable<void> LeaderScript::RelyOnCrashed(int crashed) {
  cut_at_ = StormClock::now();
  last_tail_ = 0;
  std::vector<int> preferred(members().begin(), members().end());
  random_.Shuffle(preferred);
  std::ranges::stable_sort(
      preferred, {}, [&](int node) { return std::pair(node != crashed, !absent_.contains(node)); });
  Tell("all links closed before it started again");
  co_await LetMajorityServe(preferred);
}

asio::awaitable<void> LeaderScript::LetMajorityServe(std::vector<int> preferred) {
  marked_leader_ = -1;  // It may win again.
  Connect(majorities_->Choose(std::move(preferred), false));
  const auto paused = [this](int node) { return stage_.paused.contains(&NodeAt(node)); };
  if (std::ranges::any_of(connected_, paused)) ResumeAll();
  Tell(Format("then {} were connected", Names(connected_)));
  co_await AwaitLeader();
}

}  // namespace cleave
