// The checker "vacuous" wants one proof for each kind of fault. A schedule promises each of its
// steps, so this file looks at them one by one: see docs/schedules.md.
#include "harness/verdict/judge_steps.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "nemesis/registry.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {
namespace {

bool IsOfVacuity(const CheckResult& result) {
  return CheckNamed(result.checker).Has(CheckInfo::kVacuity);
}

/// What has become of a step. If the schedule repeats, its best round counts.
struct FateOfStep {
  enum Kind : uint8_t { kNeverRan, kFailed, kNoEffect, kDone };

  Kind kind = kNeverRan;
  std::string words = "never started";
};

/// `span` is nullptr for a stop.
FateOfStep FateOfAttempt(const Json& completion, const FaultSpan* span) {
  constexpr size_t kLongestError = 200;
  if (const std::string error = TextAt(completion, "error"); !error.empty()) {
    return {FateOfStep::kFailed, Format("failed: {}", Shorten(error, kLongestError))};
  }
  // A store may refuse an admin operation under faults.
  if (span == nullptr || span->effective == true || span->action) return {FateOfStep::kDone, ""};
  const FaultInfo* const row = ResolveFault(span->fault, span->parameters);
  if (row != nullptr && MayMiss(*row, span->parameters)) return {FateOfStep::kDone, ""};
  const std::string why = TextAt(At(span->removed, "evidence"), "why");
  return {FateOfStep::kNoEffect, Format("showed no effect{}", why.empty() ? "" : ": " + why)};
}

/// The nemesis does one thing at a time, so its operations come in the order of the steps.
std::vector<FateOfStep> FatesOfSteps(const Json& steps, const History& history) {
  std::map<Position, FaultSpan> starts;  // by their completions
  for (const FaultSpan& span : history.course().faults) starts[span.begun.position] = span;
  std::vector<FateOfStep> fates(steps.size());
  size_t next = 0;
  for (const RunMark& event : history.course().marks) {
    if (event.position > history.course().phases.heal.position) break;
    if (event.name != TextAt(steps[next], "f") || event.type == EventType::kInvoke) continue;
    const Json& value = event.value;
    const auto start = starts.find(event.position);
    const FateOfStep fate = FateOfAttempt(value, start == starts.end() ? nullptr : &start->second);
    if (fate.kind > fates[next].kind) fates[next] = fate;
    next = (next + 1) % steps.size();
  }
  return fates;
}

std::string FirstFewSteps(std::vector<std::string> texts) {
  constexpr size_t kMostNamed = 3;
  if (const size_t all = texts.size(); all > kMostNamed) {
    texts.resize(kMostNamed);
    texts.push_back(Format("and {}", CountOf(all - kMostNamed, "more step")));
  }
  return Join(texts, "; ");
}

}  // namespace

std::optional<CheckResult> ResultOfSteps(const Json& schedule, const History& history) {
  const Json& steps = ListAt(schedule, "faults");
  if (steps.empty()) return std::nullopt;
  // A recorded schedule has "nodes". Some of its random faults have missed in the first run too.
  const bool may_be_recorded = CountAt(schedule, "nodes") > 0;
  const std::vector<FateOfStep> fates = FatesOfSteps(steps, history);
  std::vector<std::string> required, excused;
  for (size_t i = 0; i < steps.size(); ++i) {
    const auto operation = FaultOperation::Parse(TextAt(steps[i], "f"));
    const bool failed = fates[i].kind == FateOfStep::kFailed;
    if (!operation || fates[i].kind == FateOfStep::kDone) continue;
    if (!operation->starts && !failed) continue;  // The end of the run heals the fault.
    const bool must = !may_be_recorded || (failed && operation->starts);
    const std::string place = Format("in faults[{}]", i);
    (must ? required : excused)
        .push_back(Format("{} {} {}", operation->name(), place, fates[i].words));
  }
  if (required.empty() && excused.empty()) return std::nullopt;
  CheckResult result;
  if (required.empty()) {
    result.reason = FirstFewSteps(excused);
    result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                Format("{} of the schedule", CountOf(excused.size(), "step")),
                                result.reason});
  } else {
    result.verdict = Verdict::kVacuous;
    result.reason = FirstFewSteps(required);
  }
  return result;
}

std::optional<CheckResult> JudgeSteps(const RunFacts& facts) {
  const std::vector<CheckResult>& earlier = facts.earlier.results;
  if (WorstOf(earlier) != Verdict::kValid || facts.test.interrupted) return std::nullopt;
  if (std::ranges::none_of(earlier, IsOfVacuity)) return std::nullopt;
  const std::filesystem::path file = facts.run.directory / kRequestedSchedule;
  if (facts.test.options.schedule.empty() || !is_regular_file(file)) return std::nullopt;
  // ReadSchedule would need the target's admin operations, and its file may be gone.
  return ResultOfSteps(ReadUserJson(file), facts.run.history);
}

void WithdrawProofOfFaults(const RunFacts&, const CheckResult&, Judgement* earlier) {
  for (CheckResult& result : earlier->results) {
    if (!IsOfVacuity(result)) continue;
    result.reason =
        Format("{} operations were ok, and each kind of fault took effect at least once",
               CountAt(result.data, "ok"));
  }
}

}  // namespace cleave
