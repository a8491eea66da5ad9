// See nothing_checked.h.
#include "checkers/nothing_checked.h"

#include <algorithm>

#include "checkers/function_named.h"
#include "checkers/run/commonest_error.h"
#include "checkers/shapes/forms.h"
#include "checkers/words.h"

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
    return "no operation was ok" + QuoteCommonestError(history) + ", so nothing was checked";
  }
  if (dropped == 0) return "";
  return "no read was checked, because the value is nil or missing in " +
         NumberOf("ok read", dropped) +
         "; give --nil-is-value if they saw nil, or --value-field NAME if another field has their "
         "result";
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
  if (name == "stats" || name == "availability" || name == "vacuous") return;
  const bool valid = result->verdict == Verdict::kValid;
  if (!valid && result->verdict != Verdict::kUnknown) return;
  std::string why = WhyNothingWasChecked(history);
  if (why.empty() && valid && name == "fenced-mutex") why = WhyNoTokenWasChecked(history);
  if (why.empty()) return;
  result->verdict = Verdict::kUnknown;
  result->reason = valid ? why : result->reason + "; " + why;
  if (result->data.contains("holds")) result->data["holds"] = Json::array();
}

}  // namespace cleave
