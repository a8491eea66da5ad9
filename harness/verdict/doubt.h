// A reason why the store may not be to blame for some anomalies. It has a beginning and a scope, so
// it never excuses what was proven before it, or what happened on nodes that it does not concern.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

struct Doubt {
  std::string cause;
  /// Whether the cause can have such an effect at all.
  std::function<bool(const CheckResult& result, const Anomaly& anomaly)> covers;
  /// The nodes that it concerns, each with the time in the history at which it began there, or with
  /// kNoTime if that is unknown. Empty: it concerns the whole store from the start.
  std::map<std::string, int64_t> since = {};
};

/// A result stays invalid while one anomaly is uncovered, and then shows only the uncovered ones.
/// Returns whether the doubt has covered anything.
bool ApplyDoubt(const Doubt& doubt, const History& history, CheckResult* result);

/// Whether none of the `listed` anomalies has the same nodes in its detail. A check must then list
/// this one too, however many it has, or a doubt about the other nodes would hide it.
bool ConcernsOtherNodes(const Anomaly& anomaly, const std::vector<Anomaly>& listed);

}  // namespace cleave
