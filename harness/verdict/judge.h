// Judges recorded histories and runs. `test` does this at the end of a run, and `check RUN` repeats
// it at any time from the run directory alone.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/checker_names.h"
#include "harness/base/json.h"
#include "harness/history/format.h"
#include "harness/history/history.h"
#include "harness/history/reader.h"
#include "harness/history/verdict.h"
#include "harness/record/results.h"
#include "harness/record/test_record.h"

namespace cleave {

struct TargetInfo;
struct WorkloadFile;

/// Who judges a history: checkers by name, of which the first judges the data, and their options.
struct Judges {
  std::vector<std::string> checkers;
  CheckOptions options;
  std::string promise;  // the consistency level that the store promises; "" if nobody said any
  /// What these judges have found while the run went on; "": nothing.
  std::string violation = {};
  /// The user's file that the first checker comes from; nullptr if there is none.
  std::shared_ptr<const WorkloadFile> own = nullptr;
};

/// Whether a read must show every write that was acknowledged before it.
bool PromisesFreshReads(const Judges& judges);

/// The format that --format names. Throws UsageError for an unknown name.
HistoryFormat RequireFormat(const std::string& name);

/// Makes the first of `checkers` ask whether the store keeps the levels that it promises. Without
/// levels, nothing changes. Throws UsageError if that checker cannot judge them.
Judges JudgesOf(std::vector<std::string> checkers, const std::vector<std::string>& levels,
                CheckOptions options = {});

/// The same with the check of a user's file, followed by `others`.
Judges JudgesOf(const std::shared_ptr<const WorkloadFile>& file, std::vector<std::string> others,
                const std::vector<std::string>& levels, CheckOptions options);

/// Throws UsageError if a checker has an unknown name.
Judgement Judge(const History& history, const Judges& judges);
/// What went wrong in a user's check; "" if nothing did. The verdict is then unknown.
std::string MistakeOfWorkload(const Judgement& judgement);

/// The content of results.json.
Json ResultsJson(const Judgement& judgement, const History& history);

/// The content of a run directory. `schedule` is null if there is no such file. `test` is not set
/// if there is no test.json, or if another tool wrote it.
struct RecordedRun {
  std::filesystem::path directory;
  History history;
  std::optional<TestRecord> test;
  Json schedule;
  /// A user's workload. ReadRun gives one that cannot be executed: anybody may have sent it.
  std::shared_ptr<const WorkloadFile> workload = nullptr;
  /// Only the run itself sets it. Later judgements look a shipped target up, and read no file.
  std::shared_ptr<const TargetInfo> target = nullptr;
};

/// Whether the path is a run directory of Cleave's. If it cannot be read, reading it says why.
bool IsRun(const std::filesystem::path& directory);
/// Whether the path is a run directory of Jepsen's, which has a history.edn.
bool IsJepsenRun(const std::filesystem::path& directory);
/// Throws UsageError if it is not a run directory, HistoryError if its history cannot be read.
RecordedRun ReadRun(const std::filesystem::path& directory);
/// Reads the history of a run directory, Cleave's or Jepsen's, or of a file; "-" is standard input.
/// If it looks as if jepsen.independent had written it, reads it with options.independent, and says
/// so on standard error. Throws like ReadRun and ReadHistory.
History ReadAnyHistory(const std::string& path, ReadOptions options);
/// The checkers of the run's workload. If test.json names none that this version knows, the model
/// that the history suggests; empty if it suggests none.
std::vector<std::string> CheckersOf(const RecordedRun& run);

/// The checkers of the run's workload, which follow `levels`, or what test.json says that the store
/// promises. Throws UsageError if they cannot judge that.
Judges JudgesOf(const RecordedRun& run, CheckOptions options = {},
                std::vector<std::string> levels = {});
/// Judges the history, and adds what test.json records. Every verdict on a run comes from here.
Judgement Judge(const RecordedRun& run, const Judges& judges);
/// Judges only the data of a run that goes on. The result is invalid only if that of the whole run
/// will be: see CheckOptions::prefix.
CheckResult JudgePrefix(const RecordedRun& run, Judges judges);

}  // namespace cleave
