// See leader_watch.h. A question may start a program for each node, or log in to a user's servers.
// So the watch rests for several times as long as a question takes, and longer while all is well.
#include "nemesis/failovers/leader_watch.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/record/run_effort.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/replica_probe.h"
#include "harness/run/spawn.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kAftermath{5}, kRestInCalm{10}, kLongestPause{3};
constexpr std::chrono::milliseconds kHurriedPause{20};
/// A replica that cannot catch up may look well for a moment.
constexpr int kGoodLooks = 2;
/// So many writes show which nodes acknowledge them: see checkers/run/failovers.cc.
constexpr int kSteadyWrites = 20;

std::chrono::milliseconds ShortestPauseOfWatch(bool eager, bool running) {
  if (eager) return std::chrono::milliseconds(100);
  return std::chrono::milliseconds(running ? 1000 : 250);
}

}  // namespace

LeaderWatch::LeaderWatch(asio::any_io_executor executor, Cluster& cluster, Target& target,
                         StoreView& view, bool eager, bool running, Mark mark)
    : executor_(std::move(executor)),
      cluster_(cluster),
      target_(target),
      view_(view),
      eager_(eager),
      shortest_pause_(ShortestPauseOfWatch(eager, running)),
      mark_(std::move(mark)),
      service_(Faults()) {}

void LeaderWatch::Take(const Event& event) {
  if (!std::exchange(begun_, true) && cluster_.nodes().size() > 1) {
    Spawn(executor_, "the watch of the leader", Watch());
  }
  // Later, because the runner is still recording this event.
  const bool guesses = view_.guesses() && !recorded_.grouped();
  if (guesses && event.type == EventType::kOk && view_.leader().node != guessed_) {
    asio::post(executor_, [this] { NoteGuess(); });
  }
  if (event.type == EventType::kInvoke) return;
  written_ = written_ || (event.type == EventType::kOk && !IsRead(event.f, event.value));
  if (event.process == kNemesis) {
    service_.Take(event);
    if (event.error.is_null()) faults_ += event.f.starts_with("start-") ? 1 : -1;
  }
  if (event.process == kNemesis || !StoreAnswered(event)) {
    troubled_ = std::chrono::steady_clock::now();
  } else if (eager_ && event.type == EventType::kOk && !IsRead(event.f, event.value)) {
    writers_.insert(event.node);
    ++writes_;
  }
}

bool LeaderWatch::Replaced(const std::string& old) const {
  return answer_.is_string() && leader_ != old && writers_.size() > writers_.count(old);
}

void LeaderWatch::AwaitSteady() {
  checking_ = true;
  good_looks_ = 0;
  unsteady_ = "the store has not answered";
}

std::string LeaderWatch::WhyNotSteady() const {
  if (good_looks_ < kGoodLooks) return unsteady_;
  return writes_ < kSteadyWrites ? "too few writes succeed" : "";
}

asio::awaitable<void> LeaderWatch::Watch() {
  using std::chrono::nanoseconds, std::chrono::steady_clock;
  asio::steady_timer timer(executor_, nanoseconds(0));
  co_await timer.async_wait(asio::use_awaitable);  // The runner is still recording an event.
  bool asked_since_write = false;
  for (steady_clock::time_point asked; !ended_;) {
    const steady_clock::time_point now = steady_clock::now();
    const bool calm = !eager_ && !hurried_ && faults_ <= 0 && now > troubled_ + kAftermath;
    // The first question may have come before the first election.
    const bool too_early = leader_.empty() && written_ && !asked_since_write;
    const bool unknown = view_.guesses() || answer_ == "none yet" || too_early;
    if (!calm || unknown || now > asked + kRestInCalm) {
      asked = now;
      asked_since_write = written_;
      try {
        co_await Ask();
      } catch (const std::exception&) {
        Note(std::nullopt);  // Nobody answers.
      }
      quickest_ = std::min<nanoseconds>(quickest_, steady_clock::now() - now);
      co_await AskFollowers();
    }
    timer.expires_after(Pause());
    co_await timer.async_wait(asio::use_awaitable);
  }
}

std::chrono::nanoseconds LeaderWatch::Pause() const {
  if (hurried_) return kHurriedPause;
  const std::chrono::nanoseconds rest = quickest_ * (eager_ ? 3 : 10);
  return std::clamp<std::chrono::nanoseconds>(rest, shortest_pause_, kLongestPause);
}

asio::awaitable<std::optional<std::string>> LeaderWatch::Ask() {
  ShapeWatch& groups = view_.groups();
  co_await groups.Ask();
  NoteGroups();
  std::optional<std::string> name;
  if (groups.shape().source == StoreShape::kDeclared) {
    if (!groups.turn().leader.empty()) name = groups.turn().leader;
    Note(groups.turn().guessed ? std::nullopt : name);
    co_return name;
  }
  const StoreView::Leader leader = co_await view_.AskLeader();
  if (leader.node != nullptr) name = leader.node->name();
  Note(leader.guessed ? std::nullopt : name);
  NoteGuess();
  // Of groups that were learnt, the store names one leader at most.
  const ReplicaGroup& group = groups.turn();
  const bool named = name && !leader.guessed && group.members.contains(*name);
  if (!groups.shape().grouped() || named) co_return name;
  if (group.leader.empty()) co_return std::nullopt;
  co_return group.leader;
}

void LeaderWatch::NoteGroups() {
  const ShapeWatch& groups = view_.groups();
  if (!begun_ || ended_ || !groups.shape().grouped()) return;
  for (Json& event : GroupEvents(std::exchange(recorded_, groups.shape()), groups.shape())) {
    mark_(kGroupMark, std::move(event));
  }
  if (recorded_.source != StoreShape::kDeclared || group_ == groups.turn().name) return;
  group_ = groups.turn().name;
  leader_.clear();
  deposed_.clear();
}

void LeaderWatch::NoteGuess() {
  const auto [node, guessed] = view_.leader();
  if (!guessed || node == nullptr || node == guessed_ || !begun_ || ended_) return;
  if (recorded_.grouped()) return;
  changes_ += std::exchange(guessed_, node) != nullptr;
  mark_(kGuessedLeaderMark, {{"node", node->name()}});
}

void LeaderWatch::Note(const std::optional<std::string>& named) {
  if (!begun_ || ended_ || cluster_.nodes().size() == 1) return;
  const auto* probe = target_.replica_probe();
  const bool leaderless = probe != nullptr && probe->Leaderless();
  const Json answer = named && !leaderless ? Json(*named) : Json();
  // The history gets only changes.
  if (std::exchange(answer_, answer) != answer && recorded_.source != StoreShape::kDeclared) {
    Json value;
    value["node"] = answer;
    mark_("leader", std::move(value));
  }
  if (!named || *named == leader_) return;
  if (!leader_.empty()) {
    ++changes_;
    deposed_.insert(leader_);
  }
  leader_ = *named;
  deposed_.erase(leader_);
  writers_.clear();
}

asio::awaitable<bool> LeaderWatch::Follows(Node& node) {
  if (!node.Running() || service_.Away(node.name())) co_return false;
  ReplicaProbe* const probe = target_.replica_probe();
  try {
    if (probe != nullptr) co_return co_await probe->Follows(node);
    co_return co_await target_.Ready(node);
  } catch (const std::exception&) {
    co_return false;
  }
}

asio::awaitable<void> LeaderWatch::AskFollowers() {
  if (WhyNotSteady().empty()) checking_ = false;
  const bool all = checking_;
  std::string why = answer_.is_null() ? "the store names no leader" : "";
  for (const auto& node : cluster_.nodes()) {
    const std::string& name = node->name();
    if (ended_ || answer_.is_null() || name == leader_) continue;
    if (!group_.empty() && !view_.groups().turn().members.contains(name)) continue;
    if (!(all && why.empty()) && !deposed_.contains(name)) continue;
    const bool follows = co_await Follows(*node);
    if (!follows) why = Format("{} does not follow {}", name, leader_);
    if (!follows || ended_ || deposed_.erase(name) == 0) continue;
    Json value;
    value["node"] = name;
    mark_("rejoined", std::move(value));
  }
  if (!all) co_return;
  if (good_looks_ == 0) writes_ = 0;
  good_looks_ = why.empty() ? good_looks_ + 1 : 0;
  if (!why.empty()) unsteady_ = why;
}

}  // namespace cleave
