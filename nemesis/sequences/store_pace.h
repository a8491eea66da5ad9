// How long the steps of a sequence last. Times are nanoseconds.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/base/random.h"
#include "harness/record/request/test_options.h"
#include "harness/run/faults/store_timeouts.h"
#include "nemesis/schedules/cue.h"

namespace cleave {

class StorePace {
 public:
  StorePace(const TestOptions& options, StoreTimeouts* timeouts);

  void BeginSequence(size_t round, int64_t now);
  void Started(const std::string& fault) { unstarted_.erase(fault); }
  /// About so many beats. After an outage it adds a third of its length, so that a store that
  /// starts slowly is not down for the whole run.
  int64_t Hold(double beats, int64_t now);
  /// Long enough for others to notice that a lease has ended. `lease` is 0 if it is unknown.
  int64_t BeyondLease(int64_t lease, int64_t now) const;
  /// How long to wait for an event from `since` on. `within` is in beats, or 0 if the event is
  /// expected. A store that is `down` gets more time for its first answer.
  int64_t Patience(Cue::Paced event, double within, bool down, int64_t since) const;
  /// An expected event has happened, or not. `election`: the leader was away.
  void Waited(Cue::Paced event, bool happened, int64_t time, bool election);
  /// Leaves time for the faults that have not struck yet, because the run is vacuous without them.
  int64_t Fit(int64_t time, int64_t since) const;
  /// How often to look whether a wait is over. Each look may start a program for each node.
  int64_t Poll() const;

 private:
  int64_t Beats(double beats) const;

  StoreTimeouts& timeouts_;
  const int64_t interval_, time_limit_;
  const bool endless_;
  Random random_;
  std::set<std::string> unstarted_;
  std::map<Cue::Paced, int64_t> in_vain_;  // how many waits for each event
  int64_t began_ = -1, rest_ = 0, stretch_ = 1;
};

}  // namespace cleave
