// Judges the dependencies between transactions by any consistency model. It considers every order
// of versions that the history and the assumptions about keys leave open.
#pragma once

#include <map>
#include <string>

#include "checkers/budget.h"
#include "checkers/checker.h"
#include "checkers/transactions/consistency_models.h"
#include "checkers/transactions/registers/assumed_orders.h"

namespace cleave {

inline bool AssumesKeys(const CheckOptions& options) {
  return options.wfr_keys || options.sequential_keys || options.linearizable_keys;
}

struct JudgedLevels {
  NameSet holds, violated;                  // by the dependencies alone, whatever single reads show
  std::map<std::string, uint64_t> allowed;  // anomalies that were found and not asked for
  InferenceCoverage coverage;
  std::string undecided;  // why something that was asked for could not be decided, or ""
};

/// Decides the models `asked` (see AskedModels), and adds their violations to `result`. Sets the
/// assumptions of `history` from `options`. For registers it also looks for `options.anomalies`,
/// and if it explains an anomaly, for the models that still hold. Lists have their own search for
/// both.
JudgedLevels JudgeLevels(const TransactionColumns& columns, IsolationHistory* history,
                         const NameSet& asked, const CheckOptions& options, const Budget& budget,
                         CheckResult* result);

}  // namespace cleave
