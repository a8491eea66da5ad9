// See check_notes.h.
#include "harness/commands/cli/check/check_notes.h"

#include <algorithm>

#include "checkers/final_reads.h"
#include "checkers/shapes/forms.h"
#include "checkers/shapes/unread.h"
#include "harness/base/format.h"
#include "harness/history/checks.h"
#include "harness/verdict/guess/guess_model.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

/// Anomalies that are violations here by default, and that another tool lets pass.
struct LenientTool {
  std::string_view checker;
  std::vector<std::string_view> anomalies;
  const char* note;

  bool Allows(const CheckResult& result) const {
    return result.checker == checker && std::ranges::all_of(result.anomalies, [&](const auto& a) {
             return std::ranges::contains(anomalies, std::string_view(a.name));
           });
  }
};

const LenientTool kLenientTools[] = {
    {"set",
     {"stale", "incomparable-reads", "reordered"},
     "elle-cli's set and set-full let a read lag; if all but the last reads may, give --model "
     "eventual-set"},
    {"total-queue",
     {"duplicated"},
     "Jepsen's total-queue allows duplicates; if the queue may deliver again, give --consistency "
     "at-least-once"},
    {"log",
     {"reordered-send"},
     "Jepsen's kafka does not order sends by real time; if this log does not promise that, give "
     "--consistency serializable"},
};

bool ReturnsTokens(const History& history) {
  return std::ranges::any_of(history.operations(), [&](const Operation& op) {
    return op.function == kAcquire && op.outcome == Outcome::kOk && op.output != op.input &&
           FencingToken(history.values(), op.output) != kNoValue;
  });
}

}  // namespace

std::vector<std::string> CheckNotes(const std::string& model, const RecordedRun& run,
                                    const Judges& judges, const Judgement& judgement) {
  const Verdict verdict = judgement.verdict;
  std::vector<std::string> notes;
  if (judges.own) return notes;
  const std::string checker = FindChecker(judges.checkers.front())->name;
  const CheckInfo info = CheckNamed(checker);
  if (model.empty() && (!run.test || FindWorkload(run.test->options.workload) == nullptr)) {
    notes.push_back(Format("guessed --model {}", checker));
  }
  if (!model.empty() && (verdict == Verdict::kUnknown || info.Has(CheckInfo::kIgnoresLoss))) {
    const std::string guess = GuessModel(run.history);
    if (info.Has(CheckInfo::kIgnoresLoss) && guess == "total-queue") {
      notes.emplace_back("it has a drain, but only --model total-queue looks for lost elements");
    } else if (!guess.empty() && FindChecker(guess) != FindChecker(model) &&
               FindUnread(guess, run.history).why.empty()) {
      notes.push_back(Format("its functions suggest --model {}", guess));
    }
  }
  if (verdict == Verdict::kInvalid && info.HasEventualTwin() && !info.Has(CheckInfo::kRegisters) &&
      judges.promise.empty() && MarksFinalReads(run.history)) {
    notes.push_back(Format("if all but its final reads may lag, give --model {}", info.eventual));
  } else if (verdict == Verdict::kInvalid && !run.test && judges.promise.empty()) {
    for (const LenientTool& tool : kLenientTools) {
      if (tool.Allows(judgement.results.front())) notes.emplace_back(tool.note);
    }
  }
  if (info.Has(CheckInfo::kMutex) && ReturnsTokens(run.history)) {
    notes.emplace_back("if its acquires return fencing tokens, --model fenced-mutex checks them");
  }
  return notes;
}

}  // namespace cleave
