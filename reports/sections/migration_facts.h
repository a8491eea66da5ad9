// What the history says about the procedure of a migration: its steps, their progress, and where
// clients worked.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// One attempt of a step. Times are nanoseconds since the run began.
struct StepSpan {
  std::string name;
  uint64_t attempt = 1;
  int64_t begun = 0;
  int64_t ended = kNoTime;  // kNoTime: it had not ended when the run did
  std::string ending;       // "exited with 0"; "" if nobody saw the end, e.g. after a kill
  bool failed = false;
  std::vector<std::pair<int64_t, double>> progress;  // time and rows
};

/// Where clients worked from a time on: "source", "nowhere" or "destination".
struct ClientsMove {
  int64_t time;
  std::string place;
};

struct MigrationFacts {
  std::vector<StepSpan> steps;
  std::vector<ClientsMove> clients;
};
/// Empty if the run was no migration. O(events of the nemesis).
MigrationFacts FactsOfMigration(const History& history);

/// Gives the steps that did not report their progress the rows that clients saw arrive meanwhile.
/// `series` has points [ms, rows, …].
void CountProgress(const Json& series, std::vector<StepSpan>* steps);

/// How long a step takes by the model T = t0 + n·(d + overhead)/b, in nanoseconds. The start t0 and
/// the time for each row come from the first half of its progress. 0 if it reported too little.
int64_t TimeByModel(const StepSpan& step);

}  // namespace cleave
