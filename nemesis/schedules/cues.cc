// See cues.h. Operations are counted as they are recorded. Logs are read whenever the schedule is
// asked.
#include "nemesis/schedules/cues.h"

#include <algorithm>

#include "harness/history/verdict_words.h"
#include "harness/run/generator.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/points/point_book.h"

namespace cleave {
namespace {

constexpr int64_t kLongestPostponement = 10 * kSecond;
constexpr int64_t kGetReady = 20 * kMillisecond;  // to choose nodes, and to observe what ends

}  // namespace

Cues::Cues(asio::any_io_executor executor, Schedule schedule, Cluster& cluster, Target& target,
           NamedNodes& names)
    : executor_(std::move(executor)),
      schedule_(std::move(schedule)),
      cluster_(cluster),
      target_(target),
      names_(names) {}

const Cue* Cues::Next() const {
  if (steps_.empty()) return nullptr;
  const std::optional<Cue>& after = steps_.front().after;
  return after ? &*after : nullptr;
}

void Cues::Begin(int64_t now) {
  for (const ScheduledFault& fault : schedule_.faults) {
    if (fault.after && fault.after->leader == Cue::kNew) watch_->Hurry();
  }
  round_began_ = now;
  CountFromHere(now);
}

std::pair<std::optional<Op>, int64_t> Cues::Advance(int64_t now) {
  if (next_ == 0 && rounds_ > 0) round_began_ = effect_;
  while (!over()) {
    if (steps_.empty()) {
      steps_ = guide_->NextRound(now);
      over_ = steps_.empty();
      CountFromHere(now);
      continue;
    }
    const ScheduledFault& step = steps_.front();
    std::optional<int64_t> due = step.after ? Due(now) : round_began_ + step.at + postponed_;
    if (due && step.served) due = service_.Due(*due, *step.served, now);
    if (!due || over_) break;
    if (step.f.empty()) {
      if (*due > now) return {std::nullopt, *due};
      const bool happened = !given_up_.contains(next_);
      const int64_t time = now - effect_;
      ScheduledFault wait = EndStep(now);
      if (guided()) guide_->Waited(std::move(wait), happened, time, &steps_);
    } else if (guided()) {
      if (!aimed_) aimed_ = guide_->Aim(steps_, effect_, now);
      if (!aimed_) break;
      return {aimed_, now};
    } else {
      if (Postpones(step.f, *due, now)) break;
      Plan(*due);
      return {MakeOp(step.f, calls_.Aimed(step.f, step.value)), *due - kGetReady};
    }
  }
  return {std::nullopt, now + (guided() ? guide_->Poll() : kPoll)};
}

void Cues::CountFromHere(int64_t now) {
  effect_ = now;
  ok_ = 0;
  happened_.reset();
  checking_ = false;
  if (watch_ != nullptr) {
    leaders_ = watch_->changes();
    led_ = watch_->leader();
  }
  laggards_.reset();
  const Cue* cue = Next();
  if (!ended_) calls_.Await(cue, cue != nullptr ? names_.NodeOf(cue->node) : "");
  if (cue != nullptr && !cue->action.empty()) action_runs_ = actions_->Of(cue->action).runs;
  if (cue == nullptr || cue->log.empty()) return;
  std::vector<std::filesystem::path> folders;
  for (const auto& node : cluster_.nodes()) folders.push_back(node->log_directory());
  lines_ = NewLines(folders);
  pattern_.emplace(cue->log);
}

void Cues::Invoked(int64_t now) {
  calls_.Invoked();
  last_planned_ = planned_;
  postponed_ += std::exchange(late_, 0) + service_.Invoked();
  EndStep(now);
}

ScheduledFault Cues::EndStep(int64_t now) {
  ScheduledFault step = std::move(steps_.front());
  steps_.pop_front();
  aimed_.reset();
  if (++next_ == schedule_.faults.size() && schedule_.repeat) {
    steps_.assign(schedule_.faults.begin(), schedule_.faults.end());
    next_ = 0;
    postponed_ = 0;
    ++rounds_;
  }
  CountFromHere(now);
  return step;
}

void Cues::Took(int64_t time) {
  effect_ += time;
  calls_.Release();
}

bool Cues::Postpones(const std::string& f, int64_t due, int64_t now) {
  constexpr std::string_view kStop = "stop-";
  const bool busy =
      points_ != nullptr && f.starts_with(kStop) && points_->busy.contains(f.substr(kStop.size()));
  if (!busy || now > due + kLongestPostponement) return false;
  late_ = std::max<int64_t>(0, now - due);
  return true;
}

void Cues::End() {
  if (watch_ != nullptr && !std::exchange(ended_, true)) {
    watch_->End();
    const std::string waited = Waiting();
    if (!waited.empty()) {
      const bool needed = Next()->leader != Cue::kAnyLeader;
      watch_->Record("schedule", {{"waited", waited}, {"needed", needed}});
    }
  }
  ended_ = true;
  planned_ = 0;  // Healing must not wait for the time of the schedule's next step.
  calls_.Await(nullptr, "");
  calls_.Invoked();
}

void Cues::Done() {
  calls_.Release();  // also if the fault has failed
  if (next_ == 0) names_.Forget();
}

void Cues::Take(const Event& event) {
  if (guided()) {
    guide_->Take(event);
    // A step of a sequence ends with its completion, which names the node that an action chose.
    const bool completes = event.process == kNemesis && event.type != EventType::kInvoke;
    if (aimed_ && completes && IsNext(event.f))
      guide_->Completed(EndStep(event.time), event, steps_);
    return;
  }
  service_.Take(event);
  if (event.process == kNemesis && event.f.starts_with("start-")) {
    if (event.value.contains(kCauseOfFailover)) cause_ = event.value.value(kCauseOfFailover, "");
    failed_ = failed_ || !event.error.is_null();
  }
  const Cue* cue = Next();
  if (cue == nullptr || event.type != EventType::kOk || happened_) return;
  if (!cue->f.empty() && cue->f != event.f) return;
  if (!cue->node.empty() && names_.NodeOf(cue->node) != event.node) return;
  if (++ok_ == cue->ok) happened_ = event.time;
}

std::optional<int64_t> Cues::Due(int64_t now) {
  const Cue* cue = Next();
  if (cue == nullptr) return now;
  if (guided()) guide_->Pace(&steps_.front(), effect_, now);
  if (!cue->HasEvent()) return effect_ + cue->delay;
  if (!happened_ && guided() && guide_->Happened(steps_.front(), effect_, now)) happened_ = now;
  if (!happened_ && schedule_.failovers > 0) AwaitFailover(*cue, now);
  if (!happened_ && schedule_.failovers == 0 && LeaderIsAsAwaited(*cue)) happened_ = now;
  if (!happened_ && !cue->log.empty() && SeenInLogs(*cue)) happened_ = now;
  if (!happened_ && cue->needs_snapshot && NeedsSnapshot(names_.NodeOf(cue->node))) happened_ = now;
  if (!happened_ && !cue->action.empty() && actions_->Of(cue->action).runs > action_runs_) {
    const auto age = std::chrono::steady_clock::now() - actions_->Of(cue->action).began;
    happened_ = now - std::chrono::nanoseconds(age).count();
  }
  if (!happened_ && calls_.Happened()) happened_ = now;
  if (!happened_ && cue->limit > 0 && now >= effect_ + cue->limit) GiveUp(*cue, now);
  if (!happened_) return std::nullopt;
  return *happened_ + cue->delay;
}

bool Cues::LeaderIsAsAwaited(const Cue& cue) {
  if (cue.leader == Cue::kAnyLeader) return false;
  if (cue.leader == Cue::kNew) return watch_->changes() > leaders_;
  if (cue.leader == Cue::kReplaced) {
    if (led_.empty()) led_ = watch_->leader();  // The store's first leader replaces nobody.
    return watch_->Replaced(cue.node.empty() ? led_ : names_.NodeOf(cue.node));
  }
  if (!std::exchange(checking_, true)) {
    if (schedule_.failovers > 0) watch_->NextGroup();
    watch_->AwaitSteady();
  }
  return watch_->WhyNotSteady().empty();
}

void Cues::GiveUp(const Cue& cue, int64_t now) {
  happened_ = now;
  if (!given_up_.insert(next_).second || watch_ == nullptr || guided()) return;
  const std::string waited = "faults[" + std::to_string(next_) +
                             "] of the schedule did without its event after " +
                             Duration(cue.limit) + WhyNotYet(cue);
  watch_->Record("schedule", {{"waited", waited}, {"needed", false}});
}

std::string Cues::WhyNotYet(const Cue& cue) const {
  if (!cue.log.empty() && pattern_ && pattern_->gave_up()) {
    return "; a line was too long to decide: write \"log\" with fewer repetitions, such as .*";
  }
  if (cue.AwaitsFailover() && watch_->leader().empty()) return "; the store names no leader";
  return cue.leader == Cue::kSteady && checking_ ? "; " + watch_->WhyNotSteady() : "";
}

/// --failovers adds its own rules to the two waits. It chooses the names anew for each failover. A
/// store that does not become steady gets no further fault, because it may not survive one. A store
/// that elects slowly also prepares slowly for the next election, as Patroni does when it chooses a
/// synchronous standby. So a new leader gets as much rest as a failover has taken.
void Cues::AwaitFailover(const Cue& cue, int64_t now) {
  constexpr int64_t kLongestRest = 30 * kSecond;
  const bool steady = cue.leader == Cue::kSteady;
  const std::string old = names_.NodeOf(cue.node);
  const bool done = LeaderIsAsAwaited(cue);
  const bool resting = steady && now < rested_ && failovers_ < schedule_.failovers;
  if ((!done || resting) && now < effect_ + cue.limit && (steady || !failed_)) return;
  happened_ = now;
  if (!steady) {
    rest_ = std::clamp(now - effect_, rest_, kLongestRest);
    rested_ = now + rest_;
  }
  if (!done) {
    const std::string limit = Duration(cue.limit);
    const std::string waited =
        steady    ? "the failovers ended, because after " + limit + " " + watch_->WhyNotSteady()
        : failed_ ? cause_ + ": a fault could not be injected"
                  : cause_ + " of " + old + ": no other node led and took writes within " + limit;
    watch_->Record("schedule", {{"waited", waited}, {"needed", steady}});
  }
  failovers_ += done && !steady;
  if (!steady) return;
  over_ = !done || failovers_ >= schedule_.failovers || steps_.size() == 1;
  failed_ = false;
  names_.Forget();
}

bool Cues::SeenInLogs(const Cue& cue) {
  if (cue.node.empty()) return lines_.Match(*pattern_);
  for (const auto& node : cluster_.nodes()) {
    if (node->name() != names_.NodeOf(cue.node)) continue;
    return lines_.Match(*pattern_, node->log_directory());
  }
  return false;
}

bool Cues::NeedsSnapshot(const std::string& node) {
  if (!laggards_) laggards_ = std::make_shared<Laggards>();
  if (!std::exchange(laggards_->asking, true)) {
    Spawn(executor_, "the wait for a snapshot", AskForLaggards(target_, laggards_));
  }
  return node.empty() ? !laggards_->nodes.empty() : std::ranges::count(laggards_->nodes, node) > 0;
}

asio::awaitable<void> Cues::AskForLaggards(Target& target, std::shared_ptr<Laggards> answer) {
  constexpr std::chrono::milliseconds kBetweenQuestions{20};
  // The runner may be recording an event now.
  co_await asio::post(co_await asio::this_coro::executor, asio::use_awaitable);
  try {
    answer->nodes = co_await target.NeedSnapshot();
  } catch (const std::exception&) {  // Nobody answers.
  }
  co_await Sleep(kBetweenQuestions);
  answer->asking = false;
}

std::string Cues::Waiting() const {
  const Cue* cue = Next();
  if (cue == nullptr || !cue->HasEvent() || happened_) return "";
  const bool gave_up = !cue->log.empty() && pattern_ && pattern_->gave_up();
  if (rounds_ > 0 && !gave_up) return "";
  if (schedule_.failovers > 0 || guided()) return "";  // The verdict counts them.
  return "faults[" + std::to_string(next_) + "] of the schedule never began: " + steps_.front().f +
         " waited in vain" + WhyNotYet(*cue);
}

}  // namespace cleave
