// Decides in which order the crashes of a recorded run are tried. Several threads work on it.
//
// A kind of point is a pair of like calls. Round 0 has the first point of each kind, round 1 the
// last one, and each later round one more, drawn by the seed. A round tries its points by the first
// rules, then crashes the recoveries that it has seen, fails its syncs, and ends with the other
// rules. The losses of old calls come after all rounds.
#pragma once

#include <condition_variable>

#include "harness/controller/directory/state_judge.h"

namespace cleave {

struct ExploredFaults {
  std::vector<CrashRules> rules;  // of crash-point, the mildest first
  bool failing_syncs = false;

  /// The words must be those of a plan.
  static ExploredFaults Of(const std::vector<std::string>& nemesis);
};

class Explorer {
 public:
  /// `took` is the time of the recorded run.
  Explorer(std::shared_ptr<const Recording> run, std::chrono::nanoseconds took,
           const TestOptions& options, StateJudge* judge);

  /// Returns when nothing is left to do, or after Stop.
  void Work(Workspace& workspace);
  void Stop();
  /// Sets the figures of the search so far.
  void Count(DirectoryRecord* record);

 private:
  enum Phase : uint8_t { kFirstRules, kRecoveries, kFailingSyncs, kOtherRules };
  using Turn = std::pair<size_t, Phase>;  // the round first
  /// Returns whether it came to its end.
  using Task = std::function<bool(Workspace&)>;

  void AddPoints(CrashRules rules, Phase phase);
  void AddFailingSyncs();
  bool Wanted(Turn turn);
  bool TryPoint(Workspace& workspace, Crash crash, Turn turn, bool far);
  bool TryRecording(Workspace& workspace, const Crash& crash, size_t first_point, Turn turn);
  void NoteRecovery(const Crash& crash, uint64_t traces, size_t round);
  bool CrashRecovery(Workspace& workspace, const Crash& crash, size_t round);
  bool FailSync(Workspace& workspace, size_t number, size_t round);

  const std::shared_ptr<const Recording> run_;
  const std::chrono::nanoseconds took_;
  const TestOptions& options_;
  const ExploredFaults faults_;
  StateJudge& judge_;
  const StateJudge::Clock::time_point began_ = StateJudge::Clock::now();
  std::atomic<bool> stopped_ = false;
  std::atomic<StateJudge::Clock::time_point> last_call_ = StateJudge::Clock::time_point::max();
  std::atomic<uint64_t> recoveries_ = 0, failed_syncs_ = 0;
  Recording::ByRules<std::atomic<uint64_t>> tried_ = {};

  std::mutex mutex_;  // for all below
  std::condition_variable changed_;
  std::multimap<Turn, Task> tasks_;
  size_t working_ = 0;
  size_t first_open_round_ = SIZE_MAX;  // of the tasks that did not come to their end
  std::map<std::pair<uint64_t, size_t>, size_t> traces_, shapes_;  // how often each round saw them
};

}  // namespace cleave
