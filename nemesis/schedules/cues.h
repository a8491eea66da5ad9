// Sees when the events happen that the faults of a schedule wait for.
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
#include "nemesis/snapshot_wait.h"

namespace cleave {

class PointBook;

/// All times are nanoseconds since the run began. Used by one thread.
class Cues {
 public:
  /// Everything must outlive the run of `executor`.
  Cues(asio::any_io_executor executor, const Schedule& schedule, Cluster& cluster, Target& target,
       NamedNodes& names);
  Cues(const Cues&) = delete;
  Cues& operator=(const Cues&) = delete;

  /// Needed if a fault waits for an action.
  void Watch(const ActionBoard* actions) { actions_ = actions; }
  /// Needed if a fault strikes at a point.
  void Watch(const PointBook* points) { points_ = points; }
  /// Needed if a fault waits for a leader, and to record which steps have waited in vain.
  void Watch(LeaderWatch* watch) { watch_ = watch; }
  /// Whether the schedule of --failovers has done its work, or the store is not fit for more.
  bool over() const { return over_; }
  /// The schedule begins. May be called again as long as no fault was asked for.
  void Begin(int64_t now);
  /// The next operation should take effect at this time. It is invoked earlier, to get ready.
  void Plan(int64_t time) { planned_ = time; }
  int64_t planned() const { return planned_; }
  void Invoked(int64_t now);
  void TakesEffect(int64_t now) { CountFromHere(now); }
  /// Injecting or healing has taken this long. `ms` counts from its end, and events from its start.
  void Took(int64_t time);
  void Done();
  /// Whether the schedule begins again after its last fault.
  bool Repeats() const { return schedule_.repeat && !schedule_.faults.empty(); }
  /// When the operation before it took effect.
  int64_t effect() const { return effect_; }
  /// Gets every event of the run.
  void Take(const Event& event);
  /// When the next fault is due, or nothing if its event has not happened yet.
  std::optional<int64_t> Due(int64_t now);
  /// Whether the operation `f`, which is due then, stops a fault that still waits for its point.
  bool Postpones(const std::string& f, int64_t due, int64_t now);
  /// For how long operations were postponed in this round. Later times move by as much.
  int64_t postponed() const { return postponed_; }
  CallCue& calls() { return calls_; }
  ServiceCue& service() { return service_; }
  /// The times of the present round count from here.
  void BeginRound(int64_t time) { round_began_ = time; }
  int64_t round_began() const { return round_began_; }
  /// The step that comes next; the number of steps between two rounds, and after the last.
  size_t step() const { return next_ == 0 && rounds_ > 0 ? schedule_.faults.size() : next_; }
  /// The main phase has ended, so no call may be held any more.
  void End();
  /// Says which fault still waits for its event; "" if none does.
  std::string Waiting() const;

 private:
  const Cue* Next() const;
  void CountFromHere(int64_t now);
  bool LeaderIsAsAwaited(const Cue& cue);
  void AwaitFailover(const Cue& cue, int64_t now);
  /// Lets the next step do without its event.
  void GiveUp(const Cue& cue, int64_t now);
  /// What the store lacks for this event, after "; ". Returns "" if nothing is known.
  std::string WhyNotYet(const Cue& cue) const;
  bool SeenInLogs(const Cue& cue);

  const asio::any_io_executor executor_;
  const Schedule& schedule_;
  Cluster& cluster_;
  Target& target_;
  NamedNodes& names_;
  SnapshotWait snapshot_{executor_, target_};
  size_t next_ = 0;  // the fault that comes next
  int rounds_ = 0;   // how often all faults began
  int64_t planned_ = 0, effect_ = 0;
  int64_t ok_ = 0;   // operations that succeeded, of those that count
  int leaders_ = 0;  // LeaderWatch::changes when the events began to count
  std::string led_;  // LeaderWatch::leader at that time
  std::optional<int64_t> happened_;
  std::set<size_t> given_up_;  // steps that have done without their events, in any round
  const ActionBoard* actions_ = nullptr;
  int action_runs_ = 0;  // of the awaited action, when the events began to count
  CallCue calls_{executor_, cluster_};
  ServiceCue service_;
  int64_t round_began_ = 0;
  const PointBook* points_ = nullptr;
  int64_t postponed_ = 0, late_ = 0;  // the latter of the next operation
  bool ended_ = false;
  LeaderWatch* watch_ = nullptr;
  std::string cause_;  // of the failover that is under way
  int failovers_ = 0;
  int64_t rest_ = 0, rested_ = 0;  // of a new leader: how long, and until when
  bool checking_ = false, failed_ = false, over_ = false;  // failed: a fault of this failover
  NewLines lines_;
  std::optional<LogPattern> pattern_;
};

}  // namespace cleave
