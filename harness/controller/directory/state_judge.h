// Asks the user's check about states, and turns its refusals into findings. Any thread may use it.
//
// Checks run side by side, and one that writes outside of {data} can disturb another. So a state
// counts as failed only if it also fails alone. After one that does not, all commands run alone.
#pragma once

#include <atomic>
#include <mutex>
#include <shared_mutex>
#include <unordered_map>

#include "harness/controller/directory/cause.h"
#include "harness/controller/directory/workspace.h"
#include "harness/record/directory_record.h"

namespace cleave {

struct FailedState {
  CrashFinding finding;
  FileTree state;
  std::string lines;
  size_t point = 0;
  bool ends_within_page = false;
};

class StateJudge {
 public:
  using Clock = std::chrono::steady_clock;

  struct Limits {
    std::chrono::nanoseconds usual_check, longest_check;  // after the latter, a check hangs
    Clock::time_point deadline;
    const std::atomic<bool>& interrupted;
    size_t jobs;
  };
  struct Answer {
    enum Kind : uint8_t { kPassed, kFailed, kUndecided, kCut, kKnown };
    Kind kind;            // kCut: the time is over. kKnown: an equal state had its turn.
    uint64_t traces = 0;  // see Workspace::Outcome
  };
  struct Results {
    std::vector<FailedState> failed;  // one for each cause, those of ext4 first
    std::optional<FailedState> undecided;
    uint64_t unseen_kills = 0;
    bool ran_alone = false;
  };

  explicit StateJudge(const Limits& limits) : limits_(limits) {}

  /// `state` is that of the crash.
  Answer Judge(Workspace& workspace, const Crash& crash, const FileTree& state);
  /// For a state that has passed before the first crash.
  void Passed(const FileTree& state, std::string_view lines);
  /// Runs a command beside the others, or alone if that is needed.
  Workspace::Outcome InTurn(const std::function<Workspace::Outcome()>& command, bool alone = false);

  /// Whether no further state should be begun.
  bool Over() const { return hung_ || limits_.interrupted || Clock::now() > limits_.deadline; }
  uint64_t states() const { return states_; }
  size_t findings() const { return findings_; }
  bool FoundOnExt4() const { return found_on_ext4_; }
  /// Call it when all threads have ended.
  Results Finish();

 private:
  struct Asked {
    Answer answer;
    RecordedCommand command;
  };
  struct Known {
    bool judged = false;
    std::optional<bool> fails = {};
  };

  Asked Ask(Workspace& workspace, const FileTree& state, std::string_view lines,
            Clock::time_point until, bool alone);
  Answer Decide(Workspace& workspace, const Crash& crash, const FileTree& state, bool alone);
  /// Returns false if the failure does not repeat alone.
  bool Explain(Workspace& workspace, const Crash& crash);
  void NoteUndecided(const Crash& crash, const RecordedCommand& check, std::string headline);

  const Limits limits_;
  std::mutex turnstile_;  // keeps new commands out while one waits to be alone
  std::shared_mutex turn_;
  std::atomic<bool> alone_ = false, hung_ = false, found_on_ext4_ = false;
  std::atomic<uint64_t> states_ = 0, findings_ = 0;

  std::mutex mutex_;  // for all below
  std::unordered_map<uint64_t, Known> known_;
  Results results_;
};

}  // namespace cleave
