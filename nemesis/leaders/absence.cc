// Makes the absent nodes of a storm need a snapshot. Stores take snapshots after a number of
// entries, so an absence lasts for a number of writes. A storm of snapshots doubles that number
// until the store shows one, and then aims its blows at the system calls.
#include "harness/history/verdict_words.h"
#include "nemesis/leaders/script.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// The last doubling passes the usual thresholds of 8,192 and 10,000 entries.
constexpr int kShortestAbsence = 300, kMostDoublings = 6, kWritesAtOnce = 30;
constexpr StormTime kMostTimeOfAbsence = 20s;

}  // namespace

asio::awaitable<void> LeaderScript::LetAbsentFallBehind() {
  CountSnapshot();
  // A marker comes only after the return, so it has judged the absence before this one.
  const bool marked = !stage_.snapshots.marker.empty();
  if (signs_ && marked) LengthenAbsence();
  std::vector<Node*> nodes;
  for (const int node : members()) nodes.push_back(&NodeAt(node));
  signs_.emplace(nodes, stage_.snapshots);
  const int64_t hits = blows_.hits();
  if (snapshots_ > 0) AimAt(connected_);

  std::vector<Op> ops = load_.DeletesOfOldKeys(random_);
  const std::string deletes = ops.empty() ? "" : " and " + CountOf(ops.size(), "delete");
  co_await load_.Ask(leader_, ops);
  int written = 0;
  const auto end = StormClock::now() + (plan_.snapshots ? kMostTimeOfAbsence : 20 * timeout_);
  while (written < kShortestAbsence << doublings_ && leader_ >= 0) {
    if (work_.over() || stage_.winds_down) break;
    if (StormClock::now() > end) {
      if (plan_.snapshots && snapshots_ == 0) StopLengthening();
      break;
    }
    ops = load_.Writes(kWritesAtOnce);
    const int more = co_await load_.Ask(leader_, ops, StormLoad::Purpose::kBulk);
    written += more;
    if (more == 0) co_await AwaitLeader();
    CountSnapshot();
    const bool in_vain = signs_ && !marked && blows_.hits() == hits;
    if (in_vain && written >= kShortestAbsence << doublings_) LengthenAbsence();
  }
  longest_absence_ = std::max(longest_absence_, written);
  for (const int node : absent_) led_in_[node] = -played_;  // It is the next to lead.
  steps_.insert(steps_.begin(), Names(absent_) + " missed " + CountOf(written, "write") + deletes);
}

/// If the store takes a snapshot meanwhile, that snapshot ends within the old leader's tail.
asio::awaitable<void> LeaderScript::OutgrowTail() {
  if (last_tail_ < 2) co_return;
  const std::vector<Op> ops = load_.Writes(last_tail_);
  const int written = co_await load_.Ask(leader_, ops, StormLoad::Purpose::kBulk);
  Tell(Names(absent_) + " missed " + CountOf(written, "write"));
}

asio::awaitable<void> LeaderScript::LetAbsentReturn() {
  const int64_t hits = blows_.hits();
  AimAt(absent_);
  if (round_.drops_at_return) links_->DropHeld(absent_);
  ResumeAll();
  Connect(members());
  Tell(Names(absent_) + " returned" + (round_.drops_at_return ? " without the held messages" : ""));
  co_await work_.Wait(timeout_ / 2);
  // A node that returns may depose the leader, and the usual rounds go on regardless.
  if (!plan_.snapshots && round_.number > std::ssize(members())) co_return;
  if (!round_.aimed.empty()) {
    // Once it serves in a bare majority, it has caught up.
    std::vector<int> order = Followers();
    order.insert(order.begin(), leader_);
    Connect(majorities_->Choose(order, false));
    co_await AwaitLeader();
    co_await blows_.Lift();
    if (blows_.hits() == hits || leader_ < 0) co_return;
  }
  co_await AwaitLeader();
}

void LeaderScript::AimAt(const NodeGroup& nodes) {
  if (round_.aimed.empty()) return;
  for (const int node : nodes) {
    const auto rank = std::distance(members().begin(), members().find(node));
    blows_.Aim(NodeAt(node), round_.aimed[rank], random_.Next());
  }
}

void LeaderScript::CountSnapshot() {
  if (!signs_ || !signs_->Seen()) return;
  ++snapshots_;
  signs_.reset();
}

void LeaderScript::LengthenAbsence() {
  if (!lengthens_) return;
  if (doublings_ < kMostDoublings) {
    ++doublings_;
  } else if (snapshots_ == 0) {
    StopLengthening();
  }
}

void LeaderScript::StopLengthening() {
  lengthens_ = false;
  doublings_ = 0;
}

}  // namespace cleave
