// Makes the absent nodes of a storm need a snapshot. Once the store has shown one, a storm of
// snapshots aims its crashes at the system calls.
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "nemesis/leaders/script.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

constexpr int kWritesAtOnce = 30;
constexpr StormTime kMostTimeOfAbsence = 20s;
/// After so many misses in a row, the store has no point that a crash could hit.
constexpr int kMostAbsencesWithoutCrash = 3;

}  // namespace

asio::awaitable<void> LeaderScript::LetAbsentFallBehind() {
  CountSnapshot();
  if (last_absence_ > 0) absence_.Learn(last_absence_, snapshots_ > 0, absence_timed_out_);
  last_absence_ = 0;
  const bool cuts = round_.CutsAtCrash();
  if (cuts && (snapshots_ == 0 || absences_without_crash_ == kMostAbsencesWithoutCrash)) {
    round_.aimed.clear();
    co_return;
  }
  std::vector<Node*> nodes;
  for (const int node : members()) nodes.push_back(&NodeAt(node));
  signs_.emplace(nodes, stage_.snapshots);
  const int64_t hits = crashes_.hits();
  cuts_at_crash_ = cuts;
  if (snapshots_ > 0) AimAt(connected_);

  const std::string changes = co_await ChangeOldKeys();
  int written = 0;
  const auto end = StormClock::now() + (plan_.snapshots ? kMostTimeOfAbsence : 20 * timeout_);
  while (!absence_.Suffices(written, !signs_ || crashes_.hits() > hits) && leader_ >= 0) {
    absence_timed_out_ = StormClock::now() > end;
    if (work_.over() || stage_.winds_down || crashed_ || absence_timed_out_) break;
    const StormLoad::SharedBatch batch =
        load_.Send(leader_, load_.Writes(kWritesAtOnce), StormLoad::Purpose::kBulk);
    const std::function<bool()> done = [&] { return batch->open == 0 || crashed_.has_value(); };
    co_await work_.Wait(10s, done);
    written += batch->written;
    if (batch->written == 0 && !crashed_) co_await AwaitLeader();
    CountSnapshot();
  }
  if (cuts) {
    co_await crashes_.Lift();
    absences_without_crash_ = crashed_ ? 0 : absences_without_crash_ + 1;
    if (!crashed_) {
      crashes_.ForgetCuts();
      round_.aimed.clear();
    }
  }
  cuts_at_crash_ = false;
  last_absence_ = written;
  longest_absence_ = std::max(longest_absence_, written);
  for (const int node : absent_) led_in_[node] = -played_;  // It is the next to lead.
  if (written == 0 && crashed_) co_return;
  steps_.insert(steps_.begin(),
                Format("{} missed {}{}", Names(absent_), CountOf(written, "write"), changes));
}

/// A snapshot must replace and remove what the node has, and not only add to it. These requests
/// come first, so that the snapshot includes them. Returns them in words.
asio::awaitable<std::string> LeaderScript::ChangeOldKeys() {
  std::vector<Op> ops = load_.DeletesOfOldKeys(random_);
  std::string words = ops.empty() ? "" : Format(" and {}", CountOf(ops.size(), "delete"));
  co_await load_.Ask(leader_, ops);
  ops = load_.OverwritesOfOldKeys(random_);
  const int written = co_await load_.Ask(leader_, ops);
  if (written > 0) words += Format(", and new values of {}", CountOf(written, "old key"));
  co_return words;
}

/// If the store takes a snapshot meanwhile, that snapshot ends within the old leader's tail.
asio::awaitable<void> LeaderScript::OutgrowTail() {
  if (last_tail_ < 2) co_return;
  const std::vector<Op> ops = load_.Writes(last_tail_);
  const int written = co_await load_.Ask(leader_, ops, StormLoad::Purpose::kBulk);
  Tell(Format("{} missed {}", Names(absent_), CountOf(written, "write")));
}

asio::awaitable<void> LeaderScript::LetAbsentReturn() {
  const int64_t hits = crashes_.hits();
  AimAt(absent_);
  if (round_.drops_at_return) links_->DropHeld(absent_);
  ResumeAll();
  Connect(members());
  Tell(Format("{} returned{}", Names(absent_),
              round_.drops_at_return ? " without the held messages" : ""));
  co_await work_.Wait(timeout_ / 2);
  // A node that returns may depose the leader, and the usual rounds go on regardless.
  if (!plan_.snapshots && !round_.order && round_.number > std::ssize(members())) co_return;
  if (!round_.aimed.empty()) {
    // Once it serves in a bare majority, it has caught up.
    std::vector<int> order = Followers();
    order.insert(order.begin(), leader_);
    Connect(majorities_->Choose(order, false));
    co_await AwaitLeader();
    co_await crashes_.Lift();
    if (crashes_.hits() == hits || leader_ < 0) co_return;
  }
  co_await AwaitLeader();
}

void LeaderScript::AimAt(const NodeGroup& nodes) {
  if (round_.aimed.empty()) return;
  for (const int node : nodes) {
    const auto rank = std::distance(members().begin(), members().find(node));
    crashes_.Aim(NodeAt(node), round_.aimed[rank], random_.Next());
  }
}

void LeaderScript::CountSnapshot() {
  if (!signs_ || !signs_->Seen()) return;
  ++snapshots_;
  signs_.reset();
}

}  // namespace cleave
