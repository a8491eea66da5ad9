// Asks the user's check or dump about a state, and remembers the answer. Any thread may use it.
#pragma once

#include <atomic>
#include <mutex>
#include <shared_mutex>
#include <unordered_map>

#include "harness/controller/directory/crash.h"
#include "harness/controller/directory/workspace.h"

namespace cleave {

class StateCheck {
 public:
  using Clock = std::chrono::steady_clock;

  struct Setup {
    std::shared_ptr<const Recording> first_run;
    bool dumps = false;
    bool repeats = false;  // every run without faults prints and stores the same
    std::chrono::nanoseconds usual = {}, longest = {};  // of a check; after the latter, it hangs
    const std::atomic<bool>& interrupted;
  };
  struct Answer {
    enum Kind : uint8_t { kPassed, kFailed, kUndecided, kCut };  // kCut: the time is over
    Kind kind;
    uint64_t traces = 0;  // see Workspace::Outcome
    RecordedCommand command = {};
    std::string dump = {};
    std::vector<std::string> right = {};  // what a wrong dump should be, if it was asked alone
    std::optional<Crash> unfit = {};      // a kill that should tell that, and on which it fails
  };

  explicit StateCheck(Setup setup) : setup_(std::move(setup)) {}

  const Setup& setup() const { return setup_; }
  /// Runs the command anew. `alone`: while no other one runs, and with nothing from memory.
  Answer Ask(Workspace& workspace, const Crash& crash, const FileTree& state,
             Clock::time_point until, bool alone);
  /// From memory, if possible. It has no answer if the command had to be stopped.
  std::optional<bool> Fails(Workspace& workspace, const Crash& crash, const FileTree& state,
                            Clock::time_point until);
  /// A hash of the dump, from memory if possible. It has none if the dump does not succeed.
  std::optional<uint64_t> DumpOf(Workspace& workspace, const FileTree& state,
                                 Clock::time_point until);

  /// Runs a command beside the others, or alone if that is needed.
  Workspace::Outcome InTurn(const std::function<Workspace::Outcome()>& command, bool alone = false);
  /// Forgets all answers, and lets all further commands run alone.
  void DistrustCompany();
  bool alone() const { return alone_; }

 private:
  struct Remembered {
    Answer::Kind kind;
    uint64_t dump = 0;  // its hash
  };

  uint64_t KeyOf(const FileTree& state, std::string_view lines) const;
  Answer Run(Workspace& workspace, const FileTree& state, std::string_view lines,
             Clock::time_point until, bool alone);
  Remembered Recall(Workspace& workspace, const FileTree& state, std::string_view lines,
                    Clock::time_point until);
  /// Compares a dump with the right ones.
  void Compare(Workspace& workspace, const Crash& crash, uint64_t dump, Clock::time_point until,
               bool alone, Answer* answer);

  const Setup setup_;
  std::mutex turnstile_;  // keeps new commands out while one waits to be alone
  std::shared_mutex turn_;
  std::atomic<bool> alone_ = false;
  std::mutex mutex_;  // for the answers
  std::unordered_map<uint64_t, Remembered> answers_;
};

}  // namespace cleave
