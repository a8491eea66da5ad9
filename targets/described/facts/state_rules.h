// The keys "always", "durable" and "raft" of a source of facts: rules for the state of one node.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/base/json_reader.h"
#include "targets/described/facts/fact_rule.h"

namespace cleave {

struct StateRule {
  FactRule comparison;
  /// A crash may leave it broken. So after a restart, it counts only once it has held again.
  bool after_recovery = false;
};

struct StateRules {
  std::vector<StateRule> always;
  std::vector<std::string> durable;

  /// The values that the rules refer to.
  std::set<std::string> Names() const;
  /// The names for which an answer has no number.
  std::vector<std::string> MissingAmong(const Json& values) const;
  /// Whether a value that is 0 or missing could break a rule. A server tells such a state until it
  /// has read its disk.
  bool MayBeUnloaded(const Json& state) const;

  /// Those values of an answer, as numbers. An answer may mix two moments, so a value that breaks a
  /// rule is left out unless the next answer, `again`, has it too.
  Json StateAmong(const Json& values, const Json& again) const;
};

/// Reads the keys of one source. Throws UsageError.
StateRules ReadStateRules(const JsonReader& in);

}  // namespace cleave
