// The checker `sql`: transactions with predicates, deletes and savepoints. See README.md.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.h"

namespace cleave {

CheckResult CheckSql(const History& history, const CheckOptions& options);

/// The consistency levels that it judges.
std::vector<std::string> LevelsOfSql();

/// A table of a run with --script.
struct PlayedScript {
  int table = 0;
  std::optional<Anomaly> anomaly = {};
  /// Each transaction ran to its end or to a conflict, the statements kept their order, and the
  /// table was read afterwards.
  bool finished = false;
  std::string schema = {}, sql = {};  // see transcript.h
};

/// Judges each table by a level of its own. Throws std::invalid_argument.
std::vector<PlayedScript> JudgeScripts(const History& history,
                                       const std::function<std::string(int table)>& level);

}  // namespace cleave
