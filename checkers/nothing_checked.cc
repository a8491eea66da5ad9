// See nothing_checked.h.
#include "checkers/nothing_checked.h"

#include <algorithm>

#include "checkers/function_named.h"
#include "checkers/object/fast_path.h"
#include "checkers/register/delete_answer.h"
#include "checkers/run/commonest_error.h"
#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/checks.h"

namespace cleave {
namespace {

std::string WhyNothingWasChecked(const History& history) {
  const FunctionId pop = FunctionNamed(history, "pop"), poll = FunctionNamed(history, "poll"),
                   generate = FunctionNamed(history, "generate");
  bool answered = false;
  uint64_t dropped = 0;
  for (const Operation& op : history.operations()) {
    if (op.has_observed) return "";  // as good as a read
    if (op.outcome != Outcome::kOk) continue;
    answered = true;
    const FunctionId f = op.function;
    const bool reads = f == kRead || f == kGet || f == kTxn || f == kDequeue || f == kDrain ||
                       f == pop || f == poll || f == generate;
    if (reads && op.output != kNoValue) return "";
    dropped += reads;
  }
  if (!answered) {
    return Format("no operation was ok{}, so nothing was checked", QuoteCommonestError(history));
  }
  if (dropped == 0) return "";
  return Format(
      "no read was checked, because the value is nil or missing in {}; give --nil-is-value if they "
      "saw nil, or --value-field NAME if another field has their result",
      NumberOf("ok read", dropped));
}

/// Whether the object accepts this update in every state, and the answer tells nothing about it.
bool IsBlindUpdate(const History& history, const Operation& op, const CheckInfo& info) {
  const ValueTable& values = history.values();
  const FunctionId f = op.function;
  if (f == kDelete) return !DeleteFoundKey(values, op.output).has_value();
  // A write of several registers may have reads among its parts.
  if (f == kWrite || f == kPut) {
    return !info.Has(CheckInfo::kManyRegisters) ||
           PlainAnswer(values, {f, false, op.input, op.output});
  }
  const std::string& name = history.FunctionName(f);
  const bool adds = f == kAppend || f == kAdd || f == kEnqueue || name == "push" ||
                    name == "insert" || name == "inc" || name == "increment" || name == "dec" ||
                    name == "decrement";
  return adds && (PlainAnswer(values, {f, false, op.input, op.output}) ||
                  values.kind(op.output) == ValueKind::kString);
}

std::string WhyNothingWasObserved(const History& history, std::string_view checker) {
  // Versions can contradict each other without a read, and so can the updates of other checkers.
  const auto levels = ConsistencyLevels();
  const CheckInfo info = CheckNamed(checker);
  const bool needs_reads =
      info.Has(CheckInfo::kPerKey) ||
      (FindModel(checker) != nullptr && !info.Has(CheckInfo::kVersions)) ||
      std::ranges::any_of(levels, [&](const auto& level) { return checker == level.checker; });
  const auto observes = [&](const Operation& op) {
    return op.has_observed || op.mismatch ||
           (op.outcome == Outcome::kOk && !IsBlindUpdate(history, op, info));
  };
  if (!needs_reads || std::ranges::any_of(history.operations(), observes)) return "";
  return Format("only writes were ok{}, so nothing observed the store",
                QuoteCommonestError(history));
}

std::string WhyNoTokenWasChecked(const History& history) {
  const bool any = std::ranges::any_of(history.operations(), [&](const Operation& op) {
    return op.function == kAcquire && op.outcome == Outcome::kOk &&
           FencingToken(history.values(), op.output) != kNoValue;
  });
  return any ? ""
             : "no acquire returned a fencing token; give --value-field NAME if another field has "
               "it, or --model owner-mutex if the lock has none";
}

}  // namespace

void DoubtIfNothingWasChecked(const History& history, CheckResult* result) {
  const std::string& name = result->checker;
  if (CheckNamed(name).Has(CheckInfo::kCountsOnly)) return;
  const bool valid = result->verdict == Verdict::kValid;
  if (!valid && result->verdict != Verdict::kUnknown) return;
  std::string why = WhyNothingWasChecked(history);
  if (why.empty() && valid && CheckNamed(name).Has(CheckInfo::kTokens))
    why = WhyNoTokenWasChecked(history);
  if (why.empty() && valid) why = WhyNothingWasObserved(history, name);
  if (why.empty()) return;
  result->verdict = Verdict::kUnknown;
  result->reason = valid ? why : Format("{}; {}", result->reason, why);
  if (result->data.contains("holds")) result->data["holds"] = Json::array();
}

}  // namespace cleave
