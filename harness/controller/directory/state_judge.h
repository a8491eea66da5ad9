// Judges each state once, and turns the failed ones into findings. Any thread may use it.
//
// Checks run side by side, and one that writes outside of {data} can disturb another. So a state
// counts as failed only if it also fails alone. After one that does not, all commands run alone.
#pragma once

#include "harness/controller/directory/state_check.h"
#include "harness/record/directory_record.h"

namespace cleave {

struct FailedState {
  CrashFinding finding;
  FileTree state;
  std::optional<std::string> lines;     // none: the check alone does not show the failure
  std::vector<std::string> right = {};  // dumps
  /// Of the examples of a cause, that with the lowest rank is the easiest to follow.
  std::array<size_t, 5> rank = {};
};

class StateJudge {
 public:
  using Clock = StateCheck::Clock;

  struct Judged {
    /// kKnown: an equal state had its turn. kCut: the time is over.
    enum Kind : uint8_t { kPassed, kFailed, kFailedAgain, kUndecided, kCut, kKnown };
    Kind kind;            // kFailedAgain: for a cause that is no news, and not accepted
    uint64_t traces = 0;  // see Workspace::Outcome
  };
  /// What the findings so far are.
  struct alignas(4) Found {
    bool at_creation = false;
    bool any = false, on_ext4 = false;  // that are neither accepted nor only at the creation
  };
  struct Results {
    std::vector<FailedState> failed;  // one for each cause, those of ext4 first
    std::optional<FailedState> undecided;
    uint64_t unseen_kills = 0;
  };

  StateJudge(StateCheck* check, const TestOptions& options, Clock::time_point deadline)
      : check_(*check), options_(options), deadline_(deadline) {}

  StateCheck& check() { return check_; }
  Clock::time_point deadline() const { return deadline_; }

  /// `state` is that of the crash.
  Judged Judge(Workspace& workspace, const Crash& crash, const FileTree& state);
  /// Takes a finding for which the check has not failed on the state of the crash.
  void Report(CrashFinding finding, const Crash& crash);
  /// `hangs`: no further state is begun.
  void NoteUndecided(const Crash& crash, const RecordedCommand& command, std::string headline,
                     bool hangs = false);

  /// Whether no further state should be begun.
  bool Over() const { return hung_ || check_.setup().interrupted || Clock::now() > deadline_; }
  uint64_t states() const { return states_; }
  Found found() const { return found_; }
  /// Call it when all threads have ended.
  Results Finish();

 private:
  Judged Decide(Workspace& workspace, const Crash& crash, const FileTree& state, bool alone);
  /// Has no answer if the failure does not repeat alone.
  std::optional<Judged::Kind> Explain(Workspace& workspace, const Crash& crash);
  FailedState ExampleOf(CrashFinding finding, const Crash& crash) const;
  /// Counts it, and returns whether it is the best example so far. The caller has the mutex.
  bool Count(const FailedState& failed);
  void Keep(FailedState failed);
  void UpdateFound();

  StateCheck& check_;
  const TestOptions& options_;
  const Clock::time_point deadline_;
  std::atomic<bool> hung_ = false;
  std::atomic<uint64_t> states_ = 0;
  std::atomic<Found> found_ = Found();

  std::mutex mutex_;  // for all below
  /// For each state with its lines: whether it may fail by milder rules than it has so far.
  std::unordered_map<uint64_t, bool> judged_;
  std::map<std::string, FailedState> by_cause_;
  Results results_;
};

}  // namespace cleave
