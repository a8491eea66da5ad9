// See stronger_proof.h.
#include "checkers/stronger_proof.h"

#include <algorithm>

#include "checkers/sessions/consistency.h"
#include "checkers/shapes/forms.h"
#include "harness/history/checks.h"

namespace cleave {

const char* LinearizabilityChecker(const History& history) {
  const auto is_transaction = [&](const Operation& op) {
    return IsTransaction(history.values(), op);
  };
  return std::ranges::any_of(history.operations(), is_transaction) ? "multi-register"
                                                                   : "linearizable";
}

void TryStrongerProof(std::string_view checker, const History& history, CheckOptions options,
                      std::chrono::milliseconds timeout, CheckResult* result) {
  if (result->verdict != Verdict::kUnknown || !history.real_time()) return;
  const auto is_level = [&](const ConsistencyLevelInfo& level) { return checker == level.checker; };
  const CheckInfo info = CheckNamed(checker);
  const bool transactions = info.Has(CheckInfo::kRegisters) && !info.Has(CheckInfo::kPerKey);
  if (!transactions && std::ranges::none_of(ConsistencyLevels(), is_level)) return;
  // Writes alone are always linearizable, which proves nothing about the store.
  if (result->data.contains("reads") && result->data["reads"] == 0) return;

  options.timeout = timeout;
  options.max_anomalies = 1;
  const CheckResult proof =
      RunChecker(*FindChecker(LinearizabilityChecker(history)), history, options);
  if (proof.verdict != Verdict::kValid) return;
  const std::string level = transactions ? "strict-serializable" : "linearizable";
  result->verdict = Verdict::kValid;
  result->reason = "it is " + level + ", which implies every weaker level: " + proof.reason;
  result->data["holds"] = Json::array({level});
  result->data.erase("lint");  // It advises on values that repeat.
}

}  // namespace cleave
