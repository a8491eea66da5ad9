// Waits until the connected nodes of a storm serve. Many stores stop a replica that has noticed
// damage, while its process lives on. Healing or a restart would hide that, so the cut stays.
#include "harness/run/live/store_view.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/record/severity.h"
#include "harness/run/run_part.h"
#include "nemesis/choice.h"
#include "nemesis/leaders/script.h"

namespace cleave {

using namespace std::chrono_literals;

asio::awaitable<void> LeaderScript::AwaitLeader() {
  // Some stores miss their leader only after ten seconds.
  constexpr StormTime kFirstPatience = 20s, kLeastPatience = 3s;
  constexpr int kSlowTimeouts = 12;
  // Such a client may cling to the old leader, which is no fault of the majority.
  const bool must = majorities_.MustServe(connected_) && stage_.recovery_time > 0s &&
                    !context_.target.ClientsFollowLeader();
  const bool learns = played_ < std::ssize(members()) && undecided_.empty();
  StormTime patience = std::max(kLeastPatience, 4 * longest_wait_);
  if (learns) patience = std::max(patience, std::min(kFirstPatience, stage_.recovery_time));
  if (must || connected_ == members()) patience = std::max(patience, stage_.recovery_time);

  const auto began = StormClock::now();
  const auto lacks_server = [this] {
    return !blows_.Striking() &&
           std::ranges::any_of(connected_, [this](int node) { return !NodeAt(node).Running(); });
  };
  const std::function<bool()> gives_up = [&] {
    const StormTime waited = StormClock::now() - began;
    if (waited > kSlowTimeouts * timeout_) links_->SetDelay({});
    // The watch for crashes judges a server that has ended.
    return waited > patience || lacks_server() || (stage_.winds_down && !must);
  };
  leader_ = co_await load_.AwaitService(connected_, gives_up);
  links_->SetDelay({});
  links_->TakeLoudest();

  const StormTime waited = StormClock::now() - began;
  if (leader_ >= 0) {
    longest_wait_ = std::max(longest_wait_, waited);
    majorities_.Note(connected_, true);
    undecided_.erase(connected_);
  } else if (connected_ == members() && !must) {
    Tell("no node served");
  } else if (waited > patience) {
    Tell(Names(connected_) + " did not serve");
    majorities_.Note(connected_, false);
    if (must) co_return Accuse(waited);
    undecided_[connected_] = "they did not, which a fixed primary or a missing vote would explain";
  } else if (waited > std::max(kLeastPatience, 2 * longest_wait_) && !lacks_server()) {
    undecided_.emplace(connected_, "the run ended while they did not serve");
  }
}

void LeaderScript::Accuse(StormTime waited) {
  if (!unavailable_.is_null()) return;
  unavailable_ = {{"majority", Names(connected_)},
                  {"round", round_.number},
                  {"time", (StormClock::now() - context_.epoch) / 1ns},
                  {"waited-ms", waited / 1ms},
                  {"longest-before-ms", longest_wait_ / 1ms}};
  for (const int node : connected_) {
    unavailable_["logs"][NodeAt(node).name()] = EndOfNewestLog(NodeAt(node));
  }
  context_.mark(kViolationMark, {{"what", Names(connected_) + " did not serve"},
                                 {"anomaly", kMajorityUnavailable}});
}

asio::awaitable<void> LeaderScript::FindLeaderBehindFollowers() {
  if (context_.view->serving() == StoreView::Serving::kLeaderOnly || work_.over()) co_return;
  // Two nodes send equally many packets, from which the view can guess nothing. But entries are
  // larger than their acknowledgements.
  if (const int loudest = links_->TakeLoudest(); connected_.contains(loudest)) leader_ = loudest;
  if (context_.target.Traits().leader.told_by == Leadership::kNobody) co_return;
  // A paused node delays the store's answer, so the script does not wait for all of it.
  const auto named = std::make_shared<std::optional<int>>();
  work_.Begin(AskForLeader(named));
  const std::function<bool()> answered = [&named] { return named->has_value(); };
  co_await work_.Wait(timeout_, answered);
  if (connected_.contains(named->value_or(-1))) leader_ = **named;
}

asio::awaitable<void> LeaderScript::AskForLeader(std::shared_ptr<std::optional<int>> named) {
  try {
    const int leader = co_await LeaderIndex(context_);
    *named = leader;
  } catch (const std::runtime_error&) {
    *named = -1;  // Nobody answers, so the guess stays.
  }
}

/// An election takes between one and two timeouts. Split votes take longer, and a wrong guess of
/// the leader causes no election at all.
void LeaderScript::MeasureElection(StormTime took) {
  constexpr size_t kLatest = 9;
  if (!measures_) return;
  if (elections_.size() == kLatest) elections_.erase(elections_.begin());
  elections_.push_back(took);
  std::vector<StormTime> sorted = elections_;
  std::ranges::sort(sorted);
  timeout_ = std::max<StormTime>(30ms, sorted[(sorted.size() - 1) / 2] * 3 / 5);
  context_.store_timeout = timeout_.count();
}

}  // namespace cleave
