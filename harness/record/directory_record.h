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

inline bool TestsDirectory(const TestOptions& options) {
  return options.target == kDirectoryTarget;
}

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
  RecordedCommand check = {};
  std::vector<CrashStep> steps = {};
  uint64_t states = 1;
  std::string saved = {};  // the folder of the smallest such state; "": it was not kept
};

struct DirectoryRecord {
  struct Coverage {
    std::string selector;  // of crash-point
    uint64_t points = 0, tried = 0;
  };

  uint64_t calls = 0, changes = 0, lines = 0, syncs = 0;  // of --run
  std::optional<RecordedCommand> failed_run = {};
  std::string stopped_run = {};  // why Cleave has not waited for its end
  bool mapped = false;           // it wrote through a mapping
  bool has_setup = false;
  bool accepts_start = false;  // the check passes on the first directory with all lines

  std::vector<Coverage> coverage = {};
  uint64_t states = 0, recoveries = 0, failed_syncs = 0;
  uint64_t unseen_kills = 0;  // states that lacked pages which a kill would have kept
  bool tried_each_kind = false, complete = false;
  uint64_t milliseconds = 0, jobs = 0;

  std::vector<CrashFinding> findings = {};
  std::optional<CrashFinding> undecided = {};  // a state on which the check gave no answer
};

Json ToJson(const DirectoryRecord& record);
/// Whatever is missing or has another type is empty.
DirectoryRecord DirectoryRecordFromJson(const Json& json);

/// Where a run keeps the state of its finding with this number, counted from 1. The folder has the
/// directory as `data`, and the printed lines as `lines`.
std::filesystem::path SavedState(const std::filesystem::path& run, size_t number);

}  // namespace cleave
