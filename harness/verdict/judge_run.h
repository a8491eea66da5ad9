// The small checks of a run: see run_checks.h.
#pragma once

#include "harness/verdict/run_checks.h"
#include "workloads/types/data_form.h"

namespace cleave {

/// Has a result if a check during the run found a violation, but the whole history is not invalid.
std::optional<CheckResult> CompareWithOnline(const RunFacts& facts);

/// A run that failed or was interrupted is never valid, whatever its history shows.
std::optional<CheckResult> JudgeEnvironment(const RunFacts& facts);
std::optional<CheckResult> JudgeInterruption(const RunFacts& facts);

std::optional<CheckResult> JudgeTornValues(const RunFacts& facts);

/// kNone if the run's record does not say what its functions do.
DataForm DataFormOf(const RecordedRun& run);
/// Reports `lost` and `diverged` from the table of the run's end.
std::optional<CheckResult> JudgeLostKeys(const RunFacts& facts);
/// Unknown if the generator `final` of a workload file ran out of time. It doubts what the file's
/// own check has concluded from the end.
std::optional<CheckResult> JudgeCutFinal(const RunFacts& facts);

/// The requests of --beside.
std::optional<CheckResult> JudgeRequestsBeside(const RunFacts& facts);

/// Names the functions that the run left out, because the server refuses them.
std::optional<CheckResult> JudgeRefusedFunctions(const RunFacts& facts);
/// Names the functions for whose sake the workload exists, if the run has never called them.
std::optional<CheckResult> JudgeUnsentFunctions(const RunFacts& facts);
std::string HeadlineOfRefusals(const CheckResult& result);

/// A server that caches its automatic keys is not to blame for their order.
std::optional<CheckResult> JudgeOrderOfKeys(const RunFacts& facts);
/// Unknown if an eventually consistent store ended wrongly, but had less than --recovery-time.
std::optional<CheckResult> JudgeTimeToConverge(const RunFacts& facts);

/// The lag of a run at a weak model, or with --max-lag.
std::optional<CheckResult> JudgeLag(const RunFacts& facts);

/// A run is valid only if some check has judged the store's data. This has a result if none has.
std::optional<CheckResult> RequireJudgedData(const RunFacts& facts);

/// This key of "build" in test.json says which files have changed under the servers.
inline constexpr char kChangedFilesKey[] = "changed";

/// What the user must know if the nodes of this run have copies in place of overlays; or "".
std::string NoteOnSubstitute(const std::filesystem::path& run);

}  // namespace cleave
