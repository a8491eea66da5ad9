// See rw_register.h.
#include "checkers/transactions/registers/rw_register.h"

#include <algorithm>

#include "checkers/transactions/consistency_models.h"
#include "checkers/transactions/level_judge.h"
#include "checkers/transactions/level_methods.h"
#include "checkers/transactions/outcome_lint.h"
#include "checkers/transactions/registers/order_witness.h"
#include "checkers/words.h"

namespace cleave {
namespace {

struct RwFigures {
  size_t ok = 0, happened = 0, ambiguous = 0, reads = 0;
};

RwFigures Count(const RegisterHistory& registers) {
  RwFigures figures;
  for (uint32_t t = 0; t < registers.transactions.size(); ++t) {
    figures.ok += registers.transactions[t].outcome == Outcome::kOk;
    figures.happened += registers.Happened(t);
  }
  for (const bool key : registers.ambiguous()) figures.ambiguous += key;
  for (const MicroOp& m : registers.mops) figures.reads += !m.write;
  return figures;
}

std::string CoverageWords(const InferenceCoverage& coverage) {
  if (coverage.pairs == 0) return "";
  return "; evidence orders " + std::to_string(coverage.ordered) + " of " +
         std::to_string(coverage.pairs) + " pairs of consecutive versions" +
         (coverage.ordered < coverage.pairs ? ", the others were tried both ways" : "");
}

/// What was asked for, and what was decided.
struct RwOutcome {
  NameSet asked, holds, violated;
  bool refuted = true;  // what was found rules out the models; false: only anomalies were asked for
  std::string undecided;
  std::string advice;  // on what else to ask for; ""
  InferenceCoverage coverage;
};

/// A model holds if the dependencies allow it and no anomaly of a single read rules it out.
void Combine(const NameSet& observed, const JudgedLevels& judged, RwOutcome* outcome) {
  outcome->undecided = judged.undecided;
  outcome->coverage = judged.coverage;
  outcome->violated = RuledOutModels(observed);
  for (const std::string& model : judged.holds) {
    const bool spoilt = !observed.empty() && (outcome->violated.contains(model) ||
                                              !ImpliedModels({model}).contains("read-uncommitted"));
    if (!spoilt) outcome->holds.insert(model);
  }
  outcome->violated.insert(judged.violated.begin(), judged.violated.end());
  outcome->refuted = std::ranges::any_of(
      outcome->asked, [&](const std::string& model) { return outcome->violated.contains(model); });
}

/// If a history has the order of sessions but no real time, the user may want models that keep this
/// order. Names them if only others were asked for.
std::string SessionAdvice(const NameSet& asked) {
  if (asked.contains("read-committed") || asked.contains("strong-session-read-committed")) {
    return "; the read committed of AWDIT, Plume and dbcop is "
           "strong-session-biswas-enea-read-committed";
  }
  NameSet with_sessions;
  for (const std::string& name : asked) {
    const ConsistencyModel* const model = FindConsistencyModel("strong-session-" + name);
    if (model != nullptr) with_sessions.insert(model->name);
  }
  if (with_sessions.empty()) return "";
  return "; the order of sessions, which was not asked for, is part of " + ListNames(with_sessions);
}

std::string InvalidReason(const RwOutcome& outcome, const CheckResult& result) {
  NameSet names;
  for (const Anomaly& anomaly : result.anomalies) names.insert(anomaly.name);
  const NameSet holds = StrongestModels(outcome.holds);
  std::string reason =
      outcome.refuted ? "not " + ListNames(outcome.asked) : "found: " + ListNames(names);
  if (!holds.empty()) reason += "; " + HoldWords(holds);
  return reason + CoverageWords(outcome.coverage);
}

/// Sets the verdict and its reason.
void Conclude(const RegisterHistory& registers, const RwFigures& figures, const RwOutcome& outcome,
              CheckResult* result) {
  if (result->anomaly_count > 0) {
    result->verdict = Verdict::kInvalid;
    result->reason = InvalidReason(outcome, *result);
    return;
  }
  if (outcome.undecided.empty() && figures.ambiguous == 0 && figures.reads > 0) {
    result->reason = "the " + std::to_string(figures.happened) + " " + registers.noun() +
                     " that happened can be put in an order that is " + ListNames(outcome.asked) +
                     CoverageWords(outcome.coverage) + outcome.advice;
    return;
  }
  result->verdict = Verdict::kUnknown;
  result->reason = !outcome.undecided.empty() ? "undecided: " + outcome.undecided
                   : figures.ambiguous > 0
                       ? registers.Ambiguity()
                       : "no read of a register completed, so nothing can be said of the writes";
}

}  // namespace

CheckResult CheckRwRegister(const History& history, const CheckOptions& options) {
  CheckResult result;
  result.checker = "rw-register";
  const Budget budget(options);
  const RegisterHistory registers(history, budget, options.initial);
  const RwFigures figures = Count(registers);
  result.data = {{"transactions", registers.transactions.size()},
                 {"ok", figures.ok},
                 {"happened", figures.happened},
                 {"keys", registers.names.size()},
                 {"writes", registers.writes()},
                 {"reads", figures.reads},
                 {"ambiguous-keys", figures.ambiguous}};
  RwOutcome outcome;
  outcome.asked = AskedModels(options);
  if (!history.real_time()) outcome.advice = SessionAdvice(outcome.asked);
  ObservedAnomalies observed;
  observed.forbidden = ForbiddenAnomalies(outcome.asked, options.anomalies);
  observed.compare_reads = std::ranges::count(options.anomalies, "internal") > 0;
  IsolationHistory dependencies;
  JudgedLevels judged;
  try {
    if (CheckObservations(registers, options, &result, &observed)) {
      dependencies = MakeIsolationHistory(registers);
      judged = JudgeLevels(registers, &dependencies, outcome.asked, options, budget, &result);
    }
  } catch (const OverBudget& late) {
    judged.undecided = late.what();
  }
  Combine(observed.found, judged, &outcome);
  judged.allowed.merge(observed.allowed);
  result.data["allowed-anomalies"] = judged.allowed;
  result.data["holds"] = StrongestModels(outcome.holds);
  result.data["not"] = WeakestModels(outcome.violated);
  result.data["inference-coverage"] = {{"ordered", outcome.coverage.ordered},
                                       {"pairs", outcome.coverage.pairs}};
  Conclude(registers, figures, outcome, &result);
  if (options.witnesses != nullptr && result.verdict == Verdict::kValid)
    AddOrderWitnesses(registers, dependencies, "rw-register", options, &result);
  if (figures.ambiguous > 0 || result.anomaly_count > 0) LintOutcomes(registers, &result);
  return result;
}

}  // namespace cleave
