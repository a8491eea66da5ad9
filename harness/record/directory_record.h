// states.json: what a test of the target `directory` has tried and found. See
// docs/reference/directory.md.
#pragma once

#include <filesystem>
#include <optional>

#include "harness/record/recorded_command.h"

namespace cleave {

inline constexpr char kDirectoryTarget[] = "directory", kStatesFile[] = "states.json";
/// The name of the check that judges such a run.
inline constexpr char kStatesCheck[] = "crash-states";
/// The placeholders of the printed lines, and of the number of a life.
inline constexpr char kLinesMark[] = "{lines}", kLifeMark[] = "{life}";

inline bool TestsDirectory(const TestOptions& options) {
  return options.target == kDirectoryTarget;
}

/// RecordedCommand::Subject, but --dump may stand in the place of --check.
std::string SubjectOf(const RecordedCommand& command, const TestOptions& options);

/// A row in the picture of a crash.
struct CrashStep {
  enum Kind : uint8_t {
    kCall,    // it has reached the disk
    kLost,    // as a whole, or in part
    kFailed,  // a sync
    kLine,
    kCrash,
    kFix,      // the sync that is missing
    kSkipped,  // stands for several rows
    kLater,    // a call that the crash has prevented
    kStart,    // of a command
  };
  Kind kind = kCall;
  std::string text = {}, note = {};
};

Json ToJson(const std::vector<CrashStep>& steps);
std::vector<CrashStep> CrashStepsFromJson(const Json& json);

/// All failed states with one cause. Its texts are whole sentences.
struct CrashFinding {
  std::string name = {};   // of the anomaly
  std::string cause = {};  // the same in every run that has this mistake
  std::string headline = {}, crash = {}, advice = {};
  std::string where = {};  // on which file systems it can happen
  bool on_ext4 = true;
  bool at_creation = false;    // all its states come before the first line, and there is no --setup
  RecordedCommand check = {};  // or the start of --run that has failed
  std::string difference = {};  // of a dump from the right ones
  std::vector<CrashStep> steps = {};
  uint64_t states = 1;
  std::string saved = {};  // the folder of the smallest such state; "": it was not kept
};

struct DirectoryRecord {
  struct Coverage {
    std::string selector;  // of crash-point
    uint64_t points = 0, tried = 0;
  };

  /// Why the check could not have noticed a broken promise. The numbers are stored.
  enum Vacuity : uint8_t { kNone, kNoLines, kLateLines, kConstantDump };

  uint64_t calls = 0, changes = 0, lines = 0, syncs = 0;  // of --run
  std::optional<RecordedCommand> failed_run = {};
  bool runs_elsewhere = false;   // it has not failed in an ordinary directory
  std::string stopped_run = {};  // why Cleave has not waited for its end
  bool mapped = false;           // it wrote through a mapping
  bool piped = false;            // the output of a process that wrote went through a pipe
  bool has_setup = false;
  bool accepts_start = false;  // the check passes on the first directory with all lines
  Vacuity vacuity = kNone;
  bool has_lives = false;
  std::string no_second_life = {};  // how --run ended when it started on its own results

  std::vector<Coverage> coverage = {};
  uint64_t states = 0, recoveries = 0, lives = 0;
  uint64_t kills = 0;  // after whose recovery the power was lost
  uint64_t failed_syncs = 0, failed_writes = 0, planned_writes = 0;
  uint64_t unmet_faults = 0;    // whose call did not come again
  uint64_t stopped_starts = 0;  // that did not end after their fault
  uint64_t unseen_kills = 0;    // states that lacked pages which a kill would have kept
  bool tried_each_kind = false, complete = false;
  uint64_t milliseconds = 0, jobs = 0;
  uint64_t rest_milliseconds = 0;  // about what the crashes would take that were not tried

  std::vector<CrashFinding> findings = {};
  std::optional<CrashFinding> undecided = {};  // a state on which the check gave no answer
};

/// The answer about a state that a run has kept.
struct CheckedState {
  RecordedCommand check;
  std::string difference;  // see CrashFinding
};

Json ToJson(const DirectoryRecord& record);
/// Whatever is missing or has another type is empty.
DirectoryRecord DirectoryRecordFromJson(const Json& json);

/// Where a run keeps the state of its finding with this number, counted from 1. The folder has the
/// directory as `data`. If the check alone shows the failure, it also has the printed `lines`.
std::filesystem::path SavedState(const std::filesystem::path& run, size_t number);

}  // namespace cleave
