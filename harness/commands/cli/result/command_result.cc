// See command_result.h. A test runner skips an unsupported test, so a doubtful case is an error.
#include "harness/commands/cli/result/command_result.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/status.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/commands/suite/run_files.h"
#include "harness/record/request/run_place.h"
#include "harness/run/store_missing.h"
#include "reports/run_summary.h"
#include "targets/described_targets.h"

namespace cleave {
namespace {

/// `part`: see StoreMissing.
bool MaySkipFor(const Plan& plan, const std::string& part) {
  // The program that the caller has built must be there, and so must those of the caller's file.
  if (plan.options.target_flags.contains("bin")) return false;
  return part == StoreMissing::kStore ||
         (part == StoreMissing::kProgram && !IsTargetFile(plan.options.target));
}

/// The error says what this machine lacks.
Status CheckMachineSupports(const Plan& plan, const RunAttempt& run) {
  if (!IsLocal(plan.options)) return {};
  try {
    EnterPrivateNamespaces([] { return 0; });
    RequireMachine(plan);
  } catch (const std::runtime_error& lack) {
    return std::unexpected(lack.what());
  }
  if (MaySkipFor(plan, run.missing)) return std::unexpected(run.reason);
  return {};
}

/// Adds what qualifies the verdict.
void AddQualifications(const CommandEnd& end, Json* result) {
  const Judgement& results = end.results;
  if (!results.promise.empty()) (*result)["promise"] = results.promise;
  if (!results.proven.empty()) (*result)["checked"] = results.proven;
  (*result)["unchecked"] = end.seen.unchecked;
  if (end.seen.judgement.left_out) (*result)["left_out"] = ToJson(*end.seen.judgement.left_out);
  if (!end.left_out.is_null()) (*result)["left_out"] = end.left_out;
  Json warnings = end.test_warnings;
  for (const std::string& warning : end.seen.warnings) {
    if (!std::ranges::contains(warnings, Json(warning))) warnings.push_back(warning);
  }
  for (const Json& warning : end.history_warnings) warnings.push_back(warning);
  for (const std::string& warning : results.Warnings(/*untested=*/true)) {
    warnings.push_back(warning);
  }
  // Test runners show the message to whoever reads their output.
  for (const std::string& line :
       WordsOfMissing(MissingFaultsFromJson(At(At(*result, "left_out"), "impossible")))) {
    (*result)["message"] = Format("{}\n  {}", TextAt(*result, "message"), line);
  }
  (*result)["warnings"] = std::move(warnings);
  const Json& failovers = FailoverData(end.results);
  if (failovers.contains("rows")) (*result)["failovers"] = failovers["rows"];
  if (const CheckResult* lag = results.Find("lag"); lag != nullptr && lag->data.contains("calm")) {
    (*result)["lag"] = {{"calm", lag->data["calm"]}, {"faults", ListAt(lag->data, "faults")}};
  }
}

std::string StatusOfEnd(const CommandEnd& end) {
  if (end.exit_code == ExitCode(Verdict::kInvalid)) return "invalid";
  if (end.interrupted) return "interrupted";
  if (end.exit_code == 0) return "valid";
  if (end.exit_code != ExitCode(Verdict::kUnknown)) return "error";
  return end.seen.judgement.verdict == Verdict::kVacuous ? "vacuous" : "unknown";
}

}  // namespace

void CommandEnd::AddGaps(const RunAttempt& run) {
  if (run.judgement.left_out && !run.judgement.left_out->impossible.empty())
    seen.judgement.left_out = Omissions{run.judgement.left_out->impossible};
  for (const Json& gap : run.unchecked) {
    if (!std::ranges::contains(seen.unchecked, gap)) seen.unchecked.push_back(gap);
  }
  for (const std::string& warning : run.warnings) {
    if (!std::ranges::contains(seen.warnings, warning)) seen.warnings.push_back(warning);
  }
}

void CommandEnd::Add(const RunAttempt& run) {
  for (const SeenAnomaly& anomaly : run.anomalies) {
    const auto same = [&anomaly](const SeenAnomaly& old) {
      return old.name == anomaly.name && old.kind == anomaly.kind;
    };
    if (std::ranges::none_of(seen.anomalies, same)) seen.anomalies.push_back(anomaly);
  }
  AddGaps(run);
  if (run.judgement.verdict == Verdict::kValid || !seen.error.empty()) return;
  if (!seen.reason.empty() && run.error.empty()) return;
  seen.reason = run.reason;
  seen.error = run.error;
  seen.missing = run.missing;
}

CommandEnd EndOfRun(const PlanOutcome& outcome) {
  CommandEnd end{.exit_code = outcome.exit_code, .interrupted = outcome.interrupted};
  if (!outcome.directory.empty()) {
    end.seen = ReadAttempt(outcome.directory);
    const Json results = TryReadResults(outcome.directory);
    end.results = JudgementFromJson(results);
    end.history_warnings = ListAt(results, "warnings");
    // Programs get each anomaly's own sentence, and not the headline.
    end.seen.anomalies = SeenAnomaliesOf(end.results);
    const Json test = TryParseJson(ReadFileEnd(outcome.directory / "test.json"));
    end.test_warnings = ListAt(test, "warnings");
    end.directory = outcome.directory;
    end.report = outcome.directory / "report.html";
  }
  if (!outcome.error.empty()) end.seen.reason = outcome.error;
  return end;
}

Json ResultOfCommand(const CommandEnd& end, const Plan* plan) {
  const std::string status = StatusOfEnd(end);
  if (status == "error" && plan != nullptr) {
    const Status supported = CheckMachineSupports(*plan, end.seen);
    if (!supported) return ResultWith("unsupported", supported.error());
  }
  Json result = ResultWith(status, "");
  std::string message = status;
  const bool passed = end.exit_code == 0 && !end.interrupted;
  if (!passed && end.exit_code != ExitCode(Verdict::kInvalid) && !end.seen.reason.empty()) {
    message += ": " + end.seen.reason;
  }
  for (const SeenAnomaly& seen : end.seen.anomalies) {
    result["anomalies"].push_back(
        Json{{"name", seen.name}, {"kind", seen.kind}, {"explanation", seen.sentence}});
    message += Format("\n  {}: {}", seen.name, seen.sentence);
  }
  const RunSummary summary = end.results.summary.value_or(RunSummary());
  if (!summary.known.empty()) result["known"] = ToJson(summary)["known"];
  for (const KnownCause& one : summary.known) {
    message += Format("\n  {} {}", one.Words(), one.link);
  }
  std::error_code missing;
  if (exists(end.directory, missing)) result["directory"] = absolute(end.directory).string();
  if (exists(end.report, missing)) {
    result["report"] = absolute(end.report).string();
    message += Format("\n  report: {}", absolute(end.report).string());
  }
  result["message"] = message;
  AddQualifications(end, &result);
  return result;
}

Json ResultOfRuns(const CommandEnd& end, const Plan* plan, size_t runs, size_t failed) {
  Json result = ResultOfCommand(end, plan);
  result["runs"] = runs;
  result["failed"] = failed;
  return result;
}

}  // namespace cleave
