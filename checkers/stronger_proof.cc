// See stronger_proof.h.
#include "checkers/stronger_proof.h"

#include <algorithm>

#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "checkers/shapes/unread.h"
#include "harness/base/format.h"
#include "harness/history/checks.h"

namespace cleave {

const char* LinearizabilityChecker(const History& history) {
  const auto is_transaction = [&](const Operation& op) {
    return IsTransaction(history.values(), op);
  };
  return std::ranges::any_of(history.operations(), is_transaction) ? "multi-register"
                                                                   : "linearizable";
}

CheckResult CheckOrProveStronger(const CheckerInfo& checker, const History& history,
                                 const CheckOptions& options) {
  const std::string_view name = checker.name;
  const auto is_level = [&](const ConsistencyLevelInfo& level) { return name == level.checker; };
  const CheckInfo info = CheckNamed(name);
  const bool transactions = info.Has(CheckInfo::kRegisters) && !info.Has(CheckInfo::kPerKey);
  if (!history.real_time() ||
      (!transactions && std::ranges::none_of(ConsistencyLevels(), is_level))) {
    return CheckIfReadable(checker, history, options);
  }
  CheckOptions part = options;
  part.timeout -= options.timeout / 10;
  CheckResult result = CheckIfReadable(checker, history, part);
  if (result.verdict != Verdict::kUnknown) return result;
  // Writes alone are always linearizable, which proves nothing about the store.
  if (result.data.contains("reads") && result.data["reads"] == 0) return result;

  part.timeout = options.timeout;
  part.max_anomalies = 0;
  const CheckResult proof =
      RunChecker(*FindChecker(LinearizabilityChecker(history)), history, part);
  if (proof.verdict != Verdict::kValid) return result;
  const std::string level = transactions ? "strict-serializable" : "linearizable";
  result.verdict = Verdict::kValid;
  result.reason = Format("it is {}, which implies every weaker level: {}", level, proof.reason);
  result.data["holds"] = Json::array({level});
  result.data.erase("lint");  // It advises on values that repeat.
  return result;
}

}  // namespace cleave
