// The steps of a round. service.cc waits for a leader, and absence.cc makes snapshots happen.
// stale_reads.cc has the steps that aim at reads, and reordered.cc those in a drawn order.
#include "nemesis/leaders/script.h"

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/clients/node_clients.h"
#include "harness/run/live/store_view.h"
#include "harness/run/sleep.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

NodeGroup IndexesOfMembers(const FaultContext& context, const ReplicaGroup& group) {
  NodeGroup members;
  for (const std::string& name : group.members) members.insert(NodeIndex(context.cluster, name));
  return members;
}

/// A round needs a majority without the leader. Its requests go to the members themselves, or else
/// through nodes outside the group, which no round cuts off.
bool CanHaveRounds(const FaultContext& context, const ReplicaGroup& group) {
  NodeSet with_clients;
  for (const Node* node : context.node_clients->nodes()) with_clients.insert(node->name());
  const int asked = group.Among(with_clients);
  return MinorityOf(group.size()) > 0 && (asked == 0 || asked == group.size());
}

}  // namespace

NodeGroup NodesOfStorm(const FaultContext& context) {
  NodeGroup nodes;
  for (const Node* node : context.node_clients->nodes()) {
    nodes.insert(NodeIndex(context.cluster, node->name()));
  }
  for (const ReplicaGroup& group : context.view->groups().shape().groups) {
    if (CanHaveRounds(context, group)) nodes.merge(IndexesOfMembers(context, group));
  }
  return nodes;
}

LeaderScript::LeaderScript(FaultContext& context, const asio::any_io_executor& executor,
                           LeaderStormPlan plan, StormTime timeout)
    : context_(context),
      stage_(*context.leader_storm),
      plan_(std::move(plan)),
      measures_(timeout == 0s),
      timeout_(measures_ ? std::max<StormTime>(200ms, StormTime(context.timeouts.ElectionTimeout()))
                         : timeout),
      work_(executor, [this] { return ended_ || context_.actions->scene_held; }),
      load_(context, work_, timeout_),
      crashes_(context, work_,
               [this](const Node& node, const std::string& words) { NoteCrash(node, words); }),
      nodes_(NodesOfStorm(context)),
      file_(context.directory / kRoundsFile, std::ios::app) {
  PlayAmong(nodes_);
}

void LeaderScript::PlayAmong(const NodeGroup& members) {
  majorities_ = &known_.try_emplace(members, members).first->second;
  NodeGroup outsiders = nodes_;
  for (const int node : members) outsiders.erase(node);
  links_->SetOutsiders(outsiders);
  Connect(members);
  leader_ = -1;
}

/// If no group can have rounds, they are played among all nodes.
void LeaderScript::TakeNextGroup() {
  ShapeWatch& groups = context_.view->groups();
  for (size_t left = groups.shape().groups.size(); left > 0; --left) {
    groups.NextTurn("the storm of leaders");
    const ReplicaGroup& group = groups.turn();
    const NodeGroup members = IndexesOfMembers(context_, group);
    if (!CanHaveRounds(context_, group) || !std::ranges::includes(nodes_, members)) continue;
    // The first round of a turn has no absent node, so it must not be that of a long absence.
    const int64_t length = 2 * int64_t{group.size()};
    turn_ends_ = (played_ + 1) / length * length + length - 1;
    if (std::exchange(group_, group.name) == group.name && members == this->members()) return;
    ResumeAll();
    CountSnapshot();
    signs_.reset();
    return PlayAmong(members);
  }
}

void LeaderScript::Begin() {
  stage_.playing = true;
  stage_.winds_down = false;
  work_.Begin(PlayAll());
}

asio::awaitable<void> LeaderScript::End() {
  ended_ = true;
  for (const int node : nodes_) {
    if (stage_.paused.erase(&NodeAt(node)) > 0) NodeAt(node).Resume();
  }
  while (!work_.idle()) co_await Sleep(5ms);
}

asio::awaitable<void> LeaderScript::PlayAll() {
  std::exception_ptr error;
  try {
    while (!work_.over() && !stage_.winds_down) {
      if (context_.view->groups().shape().grouped() && played_ >= turn_ends_) TakeNextGroup();
      auto next = leader_ < 0 ? Reunite() : Play();
      co_await std::move(next);
    }
  } catch (...) {
    error = std::current_exception();
  }
  CountSnapshot();
  ResumeAll();
  Connect(members());
  context_.mark(kStormStepEvent, StormStep{StormStep::kEnd}.ToJson());
  stage_.playing = false;
  if (error) std::rethrow_exception(error);
}

asio::awaitable<void> LeaderScript::Reunite() {
  ResumeAll();
  Connect(members());
  co_await work_.Wait(timeout_ / 2);
  for (const int node : nodes_) co_await crashes_.Restart(NodeAt(node), CrashKind::kNone, 0);
  co_await AwaitLeader();
  // The check of the recovery has the last word on a store that stays down.
  if (leader_ < 0) stage_.winds_down = true;
}

/// A replay and shrinking keep their rounds, however long they take.
LeaderRound LeaderScript::DrawRound() const {
  const int size = static_cast<int>(members().size());
  if (!crash_share_.IsUsedUp() || !plan_.drawn.empty() || !plan_.rounds.empty())
    return DrawLeaderRound(plan_, size, played_);
  LeaderStormPlan sparing = plan_;
  sparing.without.insert("kill");
  return DrawLeaderRound(sparing, size, played_);
}

asio::awaitable<void> LeaderScript::Play() {
  const StormTime began = StormClock::now() - context_.epoch;
  const int size = static_cast<int>(members().size());
  const int64_t crashes = crashes_.count();
  round_ = DrawRound();
  if (round_.number > size) drawn_[{round_.number, size}] = round_;
  random_ = Random(round_.seed);
  absent_ = Absent();
  steps_.clear();
  crashed_.reset();
  stage_.in_first_rounds = played_ < std::ssize(members());
  Mark(StormStep::kRound);
  // A store that logs its reads would lengthen a tail of one entry.
  if (round_.asks_old_leader && last_tail_ != 1) {
    for (const int node : absent_) load_.Send(node, load_.ReadOfNewest());
  }
  if (round_.long_absence && !absent_.empty()) co_await LetAbsentFallBehind();
  if (round_.outgrows_tail && !round_.long_absence && !absent_.empty()) co_await OutgrowTail();
  if (leader_ >= 0 && round_.returns && !absent_.empty() && !crashed_) co_await LetAbsentReturn();
  co_await crashes_.Lift();
  if (crashed_) {
    co_await RelyOnCrashed(*crashed_);
  } else if (leader_ >= 0) {
    co_await Commit();
    last_tail_ = round_.tail;
    auto rest = round_.order ? PlayInDrawnOrder() : PlayInUsualOrder();
    co_await std::move(rest);
  }
  if (steps_.empty() && leader_ >= 0) steps_.push_back(Format("{} served", NodeAt(leader_).name()));
  const std::string story = (group_.empty() ? "" : Format("in {}, ", group_)) + Join(steps_, "; ");
  Json line = {{"time", began.count()}, {"round", round_.number}, {"story", story}};
  if (!group_.empty()) line["group"] = group_;
  file_ << DumpJson(line) << std::endl;
  if (work_.over()) co_return;
  crash_share_.AddRound(StormClock::now() - context_.epoch - began, crashes_.count() > crashes);
  ++played_;
  ++rounds_in_[group_];
  served_ += leader_ >= 0 && connected_ != members();
  if (++stage_.rounds == stage_.most_rounds) stage_.winds_down = true;
}

asio::awaitable<void> LeaderScript::PlayInUsualOrder() {
  if (round_.late_answers != LeaderRound::kNever) co_await PauseAmidAnswers();
  co_await CollectTail();
  if (round_.blackout) co_await CutPower();
  if (round_.rivals) co_await LetRivalsAskForVotes();
  co_await Elect();
}

asio::awaitable<void> LeaderScript::Commit() {
  // AwaitLeader has made the first write.
  std::vector<Op> ops = load_.Reads(round_.reads, random_);
  std::ranges::move(load_.Writes(round_.writes - 1), std::back_inserter(ops));
  int written = 1;
  written += co_await load_.Ask(leader_, ops);
  co_await FindLeaderBehindFollowers();
  led_in_[leader_] = played_ + 1;
  ops = load_.ReadsOfChanges(leader_);
  co_await load_.Ask(leader_, ops);
  AskFollowers();

  // A read may lengthen the leader's log, so the next leader gets its connections as a follower.
  const int tail = DrawLeaderRound(plan_, static_cast<int>(members().size()), played_ + 1).tail;
  std::vector<int> order = Followers();
  for (const int node : order) {
    if (connected_.contains(node)) load_.Connect(node, tail);
  }

  // On a fast disk, a sync that comes too late is still in time.
  if (round_.blackout && plan_.blackouts) co_await work_.Wait(2s, stage_.hindered);
  std::string last;
  if (round_.bare_majority && connected_ == members()) {
    order.insert(order.begin(), leader_);
    Connect(majorities_->Choose(order, false));
    last = Format(", the last only on {}", Names(connected_));
  }
  has_last_write_ = connected_;
  // On slow links, no follower has learnt of the commit when the links close.
  if (round_.slow) links_->SetDelay(timeout_ / 10);
  ops = load_.Writes(1);
  const int closing = co_await load_.Ask(leader_, ops);
  Tell(Format("{} acknowledged {}{}", NodeAt(leader_).name(), CountOf(written + closing, "write"),
              closing > 0 ? last : ""));
}

asio::awaitable<void> LeaderScript::CollectTail() {
  if (round_.rivals) co_await work_.Wait(timeout_ / 4);  // until all have the last write
  const int listener = Followers()[0];
  std::set<Link> one_way;
  if (round_.one_way) one_way.emplace(leader_, listener);
  Connect({}, one_way);
  cut_at_ = StormClock::now();
  if (round_.tail > 0) {
    const std::vector<Op> tail = load_.Writes(round_.tail);
    using enum StormLoad::Purpose;
    load_.Send(leader_, tail, round_.tail == 1 ? kLoneTail : kBulk);
    Tell(Format("it got {} more while {} heard it", Grouped(tail.size()),
                round_.one_way ? Format("only {}", NodeAt(listener).name()) : "nobody"));
    co_await work_.Wait(timeout_ / 4);
  }
  Connect({});
}

asio::awaitable<void> LeaderScript::CutPower() {
  std::vector<StormCrashes::Victim> victims;
  for (const int node : has_last_write_) victims.push_back({&NodeAt(node)});
  co_await crashes_.CrashAll(victims, CrashKind::kPowerLoss, random_.Next());
}

asio::awaitable<void> LeaderScript::Elect() {
  const bool late = round_.late_answers != LeaderRound::kNever;
  if (!late) ResumeAll();
  const size_t steps_before = steps_.size();
  size_t rank = 0;
  for (const int node : members()) {
    const CrashKind crash = round_.restarts.empty() ? CrashKind::kNone : round_.restarts[rank++];
    co_await crashes_.Restart(NodeAt(node), crash, random_.Next());
  }
  if (round_.drops && !late) links_->DropHeld(absent_);
  if (round_.silence) {
    Tell("all links stayed closed for two more timeouts");
    co_await work_.Wait(2 * timeout_);
  }
  const bool plain = steps_.size() == steps_before && !round_.slow && !round_.false_start &&
                     !round_.blackout && !round_.rivals;

  const int old = leader_;
  marked_leader_ = -1;  // It may win again.
  std::vector<int> order = Followers();
  if (plan_.snapshots) {
    // Of the new majority, only the first node has the last write, so that node must lead.
    std::ranges::stable_sort(order, {}, [this](int n) { return !has_last_write_.contains(n); });
    std::reverse(order.begin() + 1, order.end());
  }
  if (round_.false_start) {
    Connect({}, {{order.back(), order[0]}});
    Tell(Format("{} heard {}, and could not answer", NodeAt(order[0]).name(),
                NodeAt(order.back()).name()));
    co_await work_.Wait(3 * timeout_);
  }
  order.insert(round_.false_start ? order.begin() : order.end(), old);
  Connect(majorities_->Choose(order, !KnowsMembers()));
  if (connected_.contains(old)) {
    ResumeAll();
  } else if (round_.pauses) {
    Pause(old);
  }
  Tell(Format("then {} were connected{}", Names(connected_), round_.slow ? " by slow links" : ""));
  co_await AwaitLeader();
  if (leader_ < 0 || connected_.contains(old)) co_return;
  if (measures_ && plain && (!wait_was_hindered_ || stage_.in_first_rounds)) {
    context_.timeouts.SawElection((served_at_ - cut_at_) / 1ns);
    timeout_ = StormTime(context_.timeouts.ElectionTimeout());
  }
  if (late && stage_.paused.contains(&NodeAt(old))) co_await WakeWithLateAnswers(old);
}

void LeaderScript::Connect(const NodeGroup& group, const std::set<Link>& further) {
  if (work_.over()) return;  // The user may be looking at the scene.
  connected_ = group;
  links_->Connect(group, further);
  const NodeGroup absent = Absent();
  const std::string all = group_.empty() ? "All links" : Format("All links of {}", group_);
  std::string text = all + (group.empty() ? " closed." : " opened.");
  if (!further.empty()) {
    NodeGroup listeners;
    for (const Link& link : further) listeners.insert(link.second);
    text = Format("{} were closed, except from {} to {}.", all,
                  NodeAt(further.begin()->first).name(), Names(listeners));
  } else if (!group.empty() && !absent.empty()) {
    text = Format("{} were connected, and {} {} cut off.", Names(group), Names(absent),
                  absent.size() == 1 ? "was" : "were");
  }
  const std::string before = std::exchange(marked_links_, text);
  if (!before.empty() && before != text) Mark(StormStep::kLinks, absent, text);
}

void LeaderScript::NoteCrash(const Node& node, const std::string& words) {
  if (signs_) signs_->Restarts(node);
  steps_.push_back(words);
  if (!std::exchange(cuts_at_crash_, false)) return;
  crashed_ = NodeIndex(context_.cluster, node.name());
  Connect({});
}

void LeaderScript::Pause(int node, const std::string& circumstance) {
  Node& paused = NodeAt(node);
  if (work_.over() || !paused.Running() || stage_.taken(paused)) return;
  stage_.paused.insert(&paused);
  paused.Pause();
  const std::string text = Format("{} was paused{}", paused.name(), circumstance);
  Tell(text);
  Mark(StormStep::kPause, {node}, text + ".");
}

void LeaderScript::ResumeAll(const std::string& circumstance) {
  for (const int node : members()) {
    if (work_.over() || stage_.paused.erase(&NodeAt(node)) == 0) continue;
    NodeAt(node).Resume();
    Mark(StormStep::kResume, {node}, Format("{} woke up{}.", NodeAt(node).name(), circumstance));
  }
}

NodeGroup LeaderScript::Absent() const {
  NodeGroup absent = members();
  for (const int node : connected_) absent.erase(node);
  return absent;
}

std::vector<int> LeaderScript::Followers() {
  std::vector<int> nodes(members().begin(), members().end());
  std::erase(nodes, leader_);
  random_.Shuffle(nodes);
  if (plan_.snapshots) std::ranges::stable_sort(nodes, {}, [this](int n) { return led_in_[n]; });
  return nodes;
}

std::string LeaderScript::Names(const NodeGroup& group) const {
  std::string text;
  for (const int node : group) {
    if (!text.empty()) text += node == *group.rbegin() ? " and " : ", ";
    text += NodeAt(node).name();
  }
  return text;
}

void LeaderScript::Tell(const std::string& step) {
  if (!work_.over()) steps_.push_back(step);
}

void LeaderScript::Mark(StormStep::Kind kind, const NodeGroup& nodes, const std::string& text) {
  if (work_.over()) return;
  StormStep step = {kind, {}, text, round_.number};
  for (const int node : nodes) step.nodes.push_back(NodeAt(node).name());
  context_.mark(kStormStepEvent, step.ToJson());
}

void LeaderScript::MarkLeader(bool guessed) {
  if (context_.view->LacksLeader()) return;
  if (std::exchange(marked_leader_, leader_) == leader_) return;
  Mark(guessed ? StormStep::kGuessedLeader : StormStep::kLeader, {leader_},
       NodeAt(leader_).name() + (guessed ? " seemed to lead (a guess)." : " was seen to lead."));
}

std::string LeaderScript::WhyNoEffect() const {
  if (work_.error()) return ExceptionText(work_.error());
  if (load_.acknowledged() == 0) return "the store acknowledged none of its writes";
  return cut_at_ == StormClock::time_point() ? "it ended before its first cut" : "";
}

void LeaderScript::AddEvidence(Evidence* evidence) const {
  evidence->update({{"rounds", played_},
                    {"served", served_},
                    {"timeout-ms", timeout_ / 1ms},
                    {"longest-absence", longest_absence_},
                    {"snapshots", snapshots_}});
  for (const auto& [group, rounds] : rounds_in_) {
    if (!group.empty() && rounds > 0) (*evidence)["rounds-by-group"][group] = rounds;
  }
  crashes_.AddEvidence(evidence);
  for (const auto& [group, why] : undecided_) (*evidence)["undecided"][Names(group)] = why;
  if (!unavailable_.is_null()) (*evidence)["unavailable"] = unavailable_;
}

}  // namespace cleave
