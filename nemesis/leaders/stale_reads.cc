// The steps of a round that aim at reads. A leader may serve one only on fresh evidence that it
// still leads, and an old answer that arrives late can pass for such evidence.
#include "harness/base/format.h"
#include "harness/run/sleep.h"
#include "nemesis/leaders/script.h"

namespace cleave {

using namespace std::chrono_literals;

/// On slow links, a follower's read reaches the leader after one hop. The leader's question
/// reaches the followers after two, and their answers would arrive after three.
asio::awaitable<void> LeaderScript::PauseAmidAnswers() {
  const StormTime hop = timeout_ / 6;
  ResumeAll();
  if (!plan_.without.contains("delay")) links_->SetDelay(hop);
  std::set<Link> from_leader;
  for (const int node : Followers()) {
    from_leader.emplace(leader_, node);
    load_.Send(node, load_.ReadOfNewest());
  }
  co_await work_.Wait(hop);
  load_.Send(leader_, load_.ReadOfNewest());
  co_await work_.Wait(hop * 3 / 2);
  Connect({}, from_leader);
  links_->EndDelay();
  co_await work_.Wait(timeout_ / 3);  // for a heartbeat
  Pause(leader_, " while answers to it were held");
  answered_until_ = StormClock::now() + timeout_ / 2;
}

/// The node may handle the read before its timers.
asio::awaitable<void> LeaderScript::WakeWithRead(int node, std::string circumstance) {
  load_.Send(node, load_.ReadOfNewest());
  co_await work_.Wait(Moment());
  ResumeAll(circumstance);
  Tell(Format("{} woke up{}", NodeAt(node).name(), circumstance));
}

/// The links deliver in turn, so that one follower's answer can meet another's repeated request.
asio::awaitable<void> LeaderScript::WakeWithLateAnswers(int old) {
  const StormTime moment = Moment();
  std::vector<int> others(members().begin(), members().end());
  std::erase(others, old);
  random_.Shuffle(others);
  if (round_.late_answers == LeaderRound::kBeforeWaking && !work_.over()) {
    for (const int node : others) links_->Release({node, old}, answered_until_);
    co_await work_.Wait(moment);
  }
  co_await WakeWithRead(old, " cut off, and got its followers' old answers");
  for (const int node : others) {
    co_await work_.Wait(moment);
    if (work_.over()) co_return;
    links_->Release({node, old}, answered_until_);
    co_await work_.Wait(moment);
    load_.Send(old, load_.ReadOfNewest());
  }
  co_await work_.Wait(moment);
}

/// The first rounds show whether followers serve reads.
void LeaderScript::AskFollowers() {
  if (plan_.without.contains("follower-reads")) return;
  const bool serve =
      std::ranges::any_of(asked_followers_, [](const auto& batch) { return batch->read > 0; });
  for (const int node : members()) {
    if (node == leader_) continue;
    if (stage_.in_first_rounds) asked_followers_.push_back(load_.Send(node, load_.ReadOfNewest()));
    if (serve && round_.follower_reads) work_.Begin(StreamReads(node, played_));
  }
}

asio::awaitable<void> LeaderScript::StreamReads(int node, int64_t place) {
  const size_t most_open = std::min(6, stage_.width / 2);
  std::vector<StormLoad::SharedBatch> open;
  while (played_ == place && !work_.over()) {
    std::erase_if(open, [](const auto& batch) { return batch->open == 0; });
    if (open.size() < most_open && !stage_.overdue) {
      open.push_back(load_.Send(node, load_.ReadOfNewest()));
    }
    co_await Sleep(std::clamp<StormTime>(timeout_ / 10, 10ms, 100ms));
  }
}

}  // namespace cleave
