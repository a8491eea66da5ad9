// Decides which crashes of a recorded run are tried, and when. Several threads work on it.
//
// The points have rounds (see call_kinds.h), and each round has phases (see agenda.h). The losses
// of old calls come after all rounds. explorer.cc has the points of the first run,
// explore_faults.cc the calls that fail, and explore_lives.cc what follows a crash.
#pragma once

#include "harness/controller/directory/agenda.h"
#include "harness/controller/directory/state_judge.h"

namespace cleave {

struct ExploredFaults {
  std::vector<CrashRules> rules;  // of crash-point, the mildest first
  std::set<DiskFault::Kind> errors;

  /// The words must be those of a plan.
  static ExploredFaults Of(const std::vector<std::string>& nemesis);
};

class Explorer {
 public:
  struct FirstRun {
    std::shared_ptr<const Recording> recording;
    std::chrono::nanoseconds took = {};
    bool lives = false;          // it can start again
    bool changes_again = false;  // the dump has shown commits of a second life without any crash
  };

  Explorer(FirstRun first, const TestOptions& options, StateJudge* judge);

  /// Returns when nothing is left to do, or after Stop.
  void Work(Workspace& workspace);
  void Stop() { agenda_.Stop(); }
  /// Sets the figures of the search so far.
  void Count(DirectoryRecord* record);

 private:
  using Turn = Agenda::Turn;
  using Losses = bool (*)(const CrashPoint&, const std::function<bool(const Loss&)>&);
  /// Which points of a further recording are tried, and how.
  struct Survey {
    Crash crash;  // its point is the first one
    std::vector<CrashRules> rules;
    size_t rounds = 1;
    bool tears = false;
  };

  // These return whether they came to their end.
  bool Wanted(Turn turn) const;
  void AddPoints();
  bool TryFirstRun(Workspace& workspace, Turn turn, CrashRules rules, size_t point, bool whole);
  bool TryLosses(Workspace& workspace, Turn turn, Crash crash, Losses losses);
  /// Loses nothing and everything at some lines, and at the end.
  bool TryPromises(Workspace& workspace, Turn turn, const Survey& survey);
  bool TryPoints(Workspace& workspace, Turn turn, const Survey& survey);
  /// TryPromises now, and TryPoints in a later round.
  bool TryRecording(Workspace& workspace, Turn turn, const Survey& survey);

  void AddFaults();
  void AddWriteFaults(size_t call, std::vector<Turn> turns);
  bool FailCall(Workspace& workspace, Turn turn, DiskFault fault);
  /// Has no outcome if the turn was over.
  std::optional<Workspace::Outcome> RunWith(Workspace& workspace, Turn turn,
                                            const Workspace::RecordOptions& options);
  Workspace::RecordOptions OptionsOf(DiskFault fault) const;

  void AddKills();
  void NotePassed(const Crash& crash, uint64_t traces, Turn turn);
  bool CrashRecovery(Workspace& workspace, Turn turn, const Crash& crash);
  bool KillAndRecover(Workspace& workspace, Turn turn, DiskFault kill, size_t life);
  bool LiveOn(Workspace& workspace, Turn turn, const Crash& crash);
  std::optional<Workspace::Outcome> RecordLife(Workspace& workspace, Turn turn, const Crash& crash,
                                               bool alone);
  /// Whether the dump changes at each of the first lines. It has no answer if a dump fails.
  std::optional<std::vector<bool>> ChangesOfDump(Workspace& workspace, const Recording& life);
  bool FindLostCommit(Workspace& workspace, Turn turn, const Crash& life);

  const FirstRun first_;
  const std::shared_ptr<const Recording>& run_ = first_.recording;
  const TestOptions& options_;
  const ExploredFaults faults_;
  StateJudge& judge_;
  Agenda agenda_;
  std::atomic<uint64_t> planned_writes_ = 0, recoveries_ = 0, lives_ = 0, kills_ = 0;
  std::atomic<uint64_t> failed_syncs_ = 0, failed_writes_ = 0, unmet_ = 0, stopped_ = 0;
  std::atomic<bool> waits_after_errors_ = false;     // also when it runs alone
  std::array<std::atomic<uint64_t>, 3> tried_ = {};  // points, by the rules

  std::mutex mutex_;                                               // for all below
  std::map<std::pair<uint64_t, size_t>, size_t> traces_, shapes_;  // how often each round saw them
  std::set<std::string> lived_;                                    // kinds of state
};

}  // namespace cleave
