// Hands a multi-register to the checker of transactions; see object/guided_searches.h.
#include <utility>
#include <vector>

#include "checkers/object/guided_searches.h"
#include "checkers/transactions/registers/isolation_words.h"

namespace cleave {

GuidedResult SearchAsTransactions(const ObjectHistory& object, ValueId initial,
                                  const Budget& budget) {
  const auto violation = [&](Anomaly anomaly) {
    anomaly.name = "non-linearizable";
    anomaly.key = object.key;
    return GuidedResult{.violation = std::move(anomaly)};
  };
  const RegisterHistory registers(object, initial, budget);
  CheckOptions options;
  options.max_anomalies = 1;
  CheckResult observed;
  if (!CheckObservations(registers, options, &observed)) return violation(observed.anomalies[0]);

  constexpr IsolationLevel kStrict{IsolationLevel::Kind::kSerializable, false, true};
  const IsolationHistory history = MakeIsolationHistory(registers);
  IsolationOrder found = FindIsolationOrder(history, kStrict, budget);
  if (found.decision == IsolationOrder::Decision::kUndecided) throw OverBudget(found.undecided);
  if (found.decision == IsolationOrder::Decision::kViolated) {
    const auto core = SmallerCore(history, kStrict, std::move(found.core), budget.ToExplain());
    return violation(ExplainCore(registers, history, core, kStrict, "linearizability"));
  }
  if (!registers.Ambiguity().empty()) return {};
  for (uint32_t& t : found.order) t = history.transactions[t].transaction;
  return {.order = std::move(found.order)};
}

}  // namespace cleave
