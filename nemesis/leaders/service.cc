// Waits until the connected nodes of a storm serve. Many stores stop a replica that has noticed
// damage, while its process lives on. Healing or a restart would hide that, so the cut stays.
#include "harness/base/format.h"
#include "harness/record/severity.h"
#include "harness/run/live/store_view.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/run_part.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/leaders/script.h"

namespace cleave {

using namespace std::chrono_literals;

constexpr StormTime kLeastPatienceOfStorm = 3s;

/// How long a majority gets to serve. No store owes service on slow links, under a fault that
/// slows a node, or while an absent node is only half cut off. So the time counts from their end.
struct LeaderScript::Patience {
  StormTime waited() const { return StormClock::now() - since; }
  bool RanOut() const { return waited() > limit && StormClock::now() > *owes_from + limit; }
  bool LacksServer() const {
    const auto ended = [this](int node) { return !script.NodeAt(node).Running(); };
    return !script.crashes_.Striking() && std::ranges::any_of(script.connected_, ended);
  }
  bool GivesUp() {
    constexpr int kSlowTimeouts = 12, kHalfCutTimeouts = 4, kUsualTimeouts = 4;
    // The crash that ends an absence has closed all links.
    if (script.connected_.empty()) return true;
    const auto now = StormClock::now();
    const auto after = [&](int timeouts) {
      return now - began > std::min(limit, timeouts * script.timeout_);
    };
    if (after(kSlowTimeouts) && script.links_->EndDelay()) since = now;
    if (after(kHalfCutTimeouts) && script.links_->CutOffAbsent()) since = now;
    script.stage_.overdue = after(kUsualTimeouts);
    if (script.stage_.hindered()) {
      since = now;
      script.wait_was_hindered_ = true;
      return script.stage_.winds_down;  // After the time limit, that fault would never end.
    }
    // The watch for crashes judges a server that has ended.
    return RanOut() || LacksServer() || (script.stage_.winds_down && !must);
  }

  LeaderScript& script;
  StormTime limit;
  bool must;
  std::shared_ptr<StormClock::time_point> owes_from;  // A server that is starting owes no service.
  StormClock::time_point began = StormClock::now(), since = began;
};

asio::awaitable<void> LeaderScript::AwaitLeader() {
  // Some stores miss their leader only after ten seconds.
  constexpr StormTime kFirstPatience = 20s;
  // Such a client may cling to the old leader, which is no fault of the majority.
  const bool must = majorities_->MustServe(connected_) && !GroupWithoutMajority() &&
                    stage_.recovery_time > 0s && !context_.target.ClientsFollowLeader() &&
                    stage_.blames;
  StormTime limit = std::max(kLeastPatienceOfStorm, 4 * longest_wait_);
  if (!KnowsMembers() && undecided_.empty()) {
    limit = std::max(limit, std::min(kFirstPatience, stage_.recovery_time));
  }
  if (must || connected_ == members()) limit = std::max(limit, stage_.recovery_time);
  // A recovery takes longer than a first start.
  const auto started = crashes_.last_start() + 2 * stage_.start_time;
  Patience patience = {*this, limit, must, std::make_shared<StormClock::time_point>(started)};
  if (started > StormClock::now() + kLeastPatienceOfStorm)
    work_.Begin(NoteReadiness(patience.owes_from));
  const std::function<bool()> gives_up = [&patience] { return patience.GivesUp(); };
  wait_was_hindered_ = false;
  stage_.awaits_majority = true;
  leader_ = co_await load_.AwaitService(connected_, gives_up);
  served_at_ = StormClock::now();
  std::optional<Served> served;
  if (leader_ >= 0 && !connected_.empty()) {
    if (OnlyLeaderServes()) MarkLeader(false);
    longest_wait_ = std::max(longest_wait_, patience.waited());
    served = co_await AwaitOtherKeys(&patience);
  } else if (patience.RanOut()) {
    served = Served::kNothing;
  }
  stage_.awaits_majority = stage_.overdue = false;
  links_->EndDelay();
  links_->TakeLoudest();

  if (connected_.empty()) co_return;
  if (leader_ < 0 && connected_ == members() && !must) co_return Tell("no node served");
  if (!served) {
    const StormTime waited = wait_was_hindered_ ? served_at_ - patience.began : patience.waited();
    const bool long_wait = waited > std::max(kLeastPatienceOfStorm, 2 * longest_wait_);
    if (long_wait && !patience.LacksServer()) {
      undecided_.emplace(connected_, "the run ended while they did not serve");
    }
    co_return;
  }
  majorities_->Note(connected_, *served);
  if (served == Served::kAllKeys) {
    undecided_.erase(connected_);
    co_return;
  }
  const bool some = served == Served::kSomeKeys;
  if (!some || patience.RanOut()) {
    Tell(Names(connected_) + (some ? " served only some keys" : " did not serve"));
  }
  const std::optional<std::string> short_group = GroupWithoutMajority();
  // Only a declaration rules out a group that these nodes lack.
  const bool declared = context_.view->groups().shape().source == StoreShape::kDeclared;
  if (must && !short_group && (!some || declared)) co_return Accuse(patience.waited(), *served);
  undecided_[connected_] =
      short_group      ? Format("they have no majority of the replica group {}", *short_group)
      : some           ? "they served only some keys, which further replica groups would explain"
      : !stage_.blames ? "they did not, but the store need not survive a wrong clock"
                       : "they did not, which a fixed primary or a missing vote would explain";
}

/// In faster time, a start may be over long before the time that the first one took.
asio::awaitable<void> LeaderScript::NoteReadiness(std::weak_ptr<StormClock::time_point> owes_from) {
  const NodeGroup nodes = connected_;
  for (const int node : nodes) {
    do {
      if (owes_from.expired() || work_.over()) co_return;
      co_await Sleep(250ms);
    } while (!NodeAt(node).Running() || !co_await context_.target.Ready(NodeAt(node)));
  }
  if (const auto time = owes_from.lock()) *time = std::min(*time, StormClock::now());
}

asio::awaitable<std::optional<Served>> LeaderScript::AwaitOtherKeys(Patience* patience) {
  const bool grouped = context_.view->groups().shape().grouped();
  if (connected_ == members()) co_return Served::kAllKeys;
  if (GroupWithoutMajority() || majorities_->LacksKeys(connected_)) co_return Served::kSomeKeys;
  if (!grouped && majorities_->HasServedAllKeys(connected_)) co_return Served::kAllKeys;
  if (!grouped) {
    // Its election is over, unless it has groups.
    links_->EndDelay();
    patience->since = *patience->owes_from = StormClock::now();
    patience->limit = std::max(kLeastPatienceOfStorm, 2 * longest_wait_);
  }
  NodeGroup present = nodes_;
  for (const int node : Absent()) present.erase(node);
  const std::function<bool()> gives_up = [patience] { return patience->GivesUp(); };
  const bool all = co_await load_.AwaitAllKeys(leader_, present, gives_up);
  if (all && grouped) {
    // The first write may have gone to another group.
    served_at_ = StormClock::now();
    longest_wait_ = std::max(longest_wait_, patience->waited());
  }
  if (all) co_return Served::kAllKeys;
  if (!patience->RanOut() || work_.over()) co_return std::nullopt;
  co_return Served::kSomeKeys;
}

std::optional<std::string> LeaderScript::GroupWithoutMajority() const {
  NodeSet away;
  for (const int node : Absent()) away.insert(NodeAt(node).name());
  const StoreShape& shape = context_.view->groups().shape();
  // Without groups, the members are the nodes that take requests, and a majority is connected.
  const ReplicaGroup* const group = shape.grouped() ? shape.LosesMajority(away) : nullptr;
  return group == nullptr ? std::nullopt : std::optional(group->name);
}

void LeaderScript::Accuse(StormTime waited, Served served) {
  if (!unavailable_.is_null()) return;
  unavailable_ = {{"majority", Names(connected_)},
                  {"round", round_.number},
                  {"time", (StormClock::now() - context_.epoch) / 1ns},
                  {"waited-ms", waited / 1ms},
                  {"longest-before-ms", longest_wait_ / 1ms}};
  if (!group_.empty()) unavailable_["group"] = group_;
  if (served == Served::kSomeKeys) unavailable_["some-keys"] = true;
  if (const auto others = stage_.other_faults(); !others.empty()) unavailable_["during"] = others;
  for (const int node : connected_) {
    unavailable_["logs"][NodeAt(node).name()] = EndOfNewestLog(NodeAt(node));
  }
  context_.mark(kViolationMark, {{"what", Format("{} did not serve", Names(connected_))},
                                 {"anomaly", kMajorityUnavailable}});
}

bool LeaderScript::OnlyLeaderServes() const {
  return context_.view->serving() == StoreView::Serving::kLeaderOnly && group_.empty();
}

asio::awaitable<void> LeaderScript::FindLeaderBehindFollowers() {
  if (OnlyLeaderServes() || work_.over()) co_return;
  // Two nodes send equally many packets, from which the view can guess nothing. But entries are
  // larger than their acknowledgements.
  if (const int loudest = links_->TakeLoudest(); connected_.contains(loudest)) leader_ = loudest;
  if (context_.target.Traits().leader.told_by == Leadership::kNobody) co_return MarkLeader(true);
  // A paused node delays the store's answer, so the script does not wait for all of it.
  const auto named = std::make_shared<std::optional<int>>();
  work_.Begin(AskForLeader(named));
  const std::function<bool()> answered = [&named] { return named->has_value(); };
  co_await work_.Wait(timeout_, answered);
  if (connected_.contains(named->value_or(-1))) leader_ = **named;
  MarkLeader(*named != leader_);
}

asio::awaitable<void> LeaderScript::AskForLeader(std::shared_ptr<std::optional<int>> named) {
  try {
    context_.view->groups().GiveTurnTo(group_);
    const int leader = co_await LeaderIndex(context_);
    *named = leader;
  } catch (const std::runtime_error&) {
    *named = -1;  // Nobody answers, so the guess stays.
  }
}

}  // namespace cleave
