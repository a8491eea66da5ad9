// The player of schedules, sequences and --failovers. It goes through their steps, and sees when
// the events happen that they wait for.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "harness/history/event.h"
#include "harness/run/asio.h"
#include "harness/run/cluster.h"
#include "harness/run/target.h"
#include "nemesis/actions/action.h"
#include "nemesis/failovers/leader_watch.h"
#include "nemesis/points/call_cue.h"
#include "nemesis/schedules/named_nodes.h"
#include "nemesis/schedules/new_lines.h"
#include "nemesis/schedules/schedule.h"
#include "nemesis/schedules/service_cue.h"
#include "nemesis/schedules/step_guide.h"

namespace cleave {

class PointBook;

/// All times are nanoseconds since the run began. Used by one thread.
class Cues {
 public:
  static constexpr int64_t kPoll = 5 * kMillisecond;

  /// Everything must outlive the run of `executor`.
  Cues(asio::any_io_executor executor, Schedule schedule, Cluster& cluster, Target& target,
       NamedNodes& names);
  Cues(const Cues&) = delete;
  Cues& operator=(const Cues&) = delete;

  /// Needed if a fault waits for an action.
  void Watch(const ActionBoard* actions) { actions_ = actions; }
  /// Needed if a fault strikes at a point.
  void Watch(const PointBook* points) { points_ = points; }
  /// Needed if a fault waits for a leader, and to record which steps have waited in vain.
  void Watch(LeaderWatch* watch) { watch_ = watch; }
  /// Plays the guide's steps. The schedule must be empty.
  void Follow(std::unique_ptr<StepGuide> guide) { guide_ = std::move(guide); }
  /// Plays these steps in place of the schedule's. Call it before Begin.
  void Replace(std::vector<ScheduledFault> faults) {
    schedule_.faults = std::move(faults);
    steps_.assign(schedule_.faults.begin(), schedule_.faults.end());
  }
  bool guided() const { return guide_ != nullptr; }
  /// Whether no step is left, --failovers has done its work, or the store is not fit for more.
  bool over() const { return over_ || (steps_.empty() && !guided()); }
  /// The schedule begins. May be called again as long as no fault was asked for.
  void Begin(int64_t now);
  /// Goes through the steps that are over. Returns the next operation and when to invoke it, or
  /// only when to ask again. The operation stays the same until it is invoked.
  std::pair<std::optional<Op>, int64_t> Advance(int64_t now);
  bool IsNext(const std::string& f) const { return !steps_.empty() && steps_.front().f == f; }
  /// The next operation should take effect at this time. It is invoked earlier, to get ready.
  void Plan(int64_t time) { planned_ = time; }
  int64_t planned() const { return planned_; }
  void Invoked(int64_t now);
  void TakesEffect(int64_t now) { CountFromHere(now); }
  /// Injecting or healing has taken this long. `ms` counts from its end, and events from its start.
  void Took(int64_t time);
  void Done();
  /// When the operation before it took effect.
  int64_t effect() const { return effect_; }
  /// Gets every event of the run.
  void Take(const Event& event);
  /// When the next fault is due, or nothing if its event has not happened yet.
  std::optional<int64_t> Due(int64_t now);
  CallCue& calls() { return calls_; }
  bool AwaitsEvent() const { return Next() != nullptr && Next()->HasEvent(); }
  /// How long after the last operation the schedule wants the next one, however long the last one
  /// has taken. Nothing if the next one has no fixed time.
  std::optional<int64_t> FixedGap() const {
    return Next() == nullptr ? std::optional(planned_ - last_planned_) : std::nullopt;
  }
  /// Moves the rest of the round.
  void Delay(int64_t time) {
    postponed_ += time;
    delayed_ += time;
  }
  /// For how long the steps have waited for service, or were delayed.
  int64_t waited() const { return service_.waited() + delayed_; }
  /// The main phase has ended, so no call may be held any more.
  void End();
  /// Says which fault still waits for its event; "" if none does.
  std::string Waiting() const;

 private:
  struct Laggards {
    std::vector<std::string> nodes;  // that need a snapshot, by the store's last answer
    bool asking = false;
  };

  const Cue* Next() const;
  /// Returns the step that has ended.
  ScheduledFault EndStep(int64_t now);
  void CountFromHere(int64_t now);
  /// Whether the operation `f`, which is due then, stops a fault that still waits for its point.
  bool Postpones(const std::string& f, int64_t due, int64_t now);
  bool LeaderIsAsAwaited(const Cue& cue);
  void AwaitFailover(const Cue& cue, int64_t now);
  /// Lets the next step do without its event.
  void GiveUp(const Cue& cue, int64_t now);
  /// What the store lacks for this event, after "; ". Returns "" if nothing is known.
  std::string WhyNotYet(const Cue& cue) const;
  bool SeenInLogs(const Cue& cue);
  /// Also asks the store again, unless it has just done so.
  bool NeedsSnapshot(const std::string& node);
  static asio::awaitable<void> AskForLaggards(Target& target, std::shared_ptr<Laggards> answer);

  const asio::any_io_executor executor_;
  Schedule schedule_;
  Cluster& cluster_;
  Target& target_;
  NamedNodes& names_;
  std::shared_ptr<Laggards> laggards_;  // new for each step, so that no late answer counts
  std::unique_ptr<StepGuide> guide_;
  FaultSteps steps_{schedule_.faults.begin(), schedule_.faults.end()};  // the rest of the round
  std::optional<Op> aimed_;  // by the guide, for the first of them
  size_t next_ = 0;          // the number of that step in the schedule
  int rounds_ = 0;           // how often all faults began
  int64_t planned_ = 0, last_planned_ = 0, effect_ = 0;
  int64_t ok_ = 0;   // operations that succeeded, of those that count
  int leaders_ = 0;  // LeaderWatch::changes when the events began to count
  std::string led_;  // LeaderWatch::leader at that time
  std::optional<int64_t> happened_;
  std::set<size_t> given_up_;  // steps that have done without their events, in any round
  const ActionBoard* actions_ = nullptr;
  int action_runs_ = 0;  // of the awaited action, when the events began to count
  CallCue calls_{executor_, cluster_};
  ServiceCue service_;
  int64_t round_began_ = 0;  // the times of the present round count from here
  const PointBook* points_ = nullptr;
  int64_t postponed_ = 0, late_ = 0;  // in this round, whose later times move; of the next step
  int64_t delayed_ = 0;
  bool ended_ = false;
  LeaderWatch* watch_ = nullptr;
  std::string cause_;  // of the failover that is under way
  int failovers_ = 0;
  int64_t rest_ = 0, rested_ = 0;  // of a new leader: how long, and until when
  bool checking_ = false, failed_ = false, over_ = false;  // failed: a fault of this failover
  NewLines lines_;
  std::optional<LogPattern> pattern_;
};

/// The operations of the steps, for the nemesis. Times count from the generator's start.
GeneratorPtr ReplayGenerator(Cues* cues);
/// Goes on with a schedule when the time limit is reached `now`, for as long as its steps have
/// waited for service. Returns nullptr if they have not.
GeneratorPtr ReplayOvertime(Cues* cues, int64_t now);

}  // namespace cleave
