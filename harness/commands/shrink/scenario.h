// A scenario is the part of a test that replay and shrink vary. It is a plain value.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/history/store_shape.h"
#include "harness/record/request/test_request.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {

struct Scenario {
  /// Every operation has its `at`. For one that waits for an event, that is the earliest time.
  Schedule schedule;
  int64_t time = 0;          // nanoseconds of the main phase
  bool ends_itself = false;  // by --ops or with a migration, so `time` is only an estimate
  int clients = 0;
  double rate = 0;
  int64_t ops = 0, op_timeout = 0;
  bool keep_going = false, keep_asking = false;
  std::optional<uint64_t> seed = std::nullopt;  // not set: a fresh one for each run
  std::string change = "";                      // how it came about: "fewer nodes"
  bool one_key = false;                         // at a time; otherwise as many as the run had
  bool own_load = false;                        // --run makes it, whatever `clients` and `rate` say
  bool least_load = false;                      // it comes from LeastLoad, and gets no more clients
  bool after_write = false;                     // its first fault waits until a write has succeeded
};

/// One fault: the places of its two operations in a schedule.
struct Episode {
  size_t start = 0;
  std::optional<size_t> stop = std::nullopt;
};

std::vector<Episode> Episodes(const Schedule& schedule);
inline size_t FaultCount(const Scenario& scenario) { return Episodes(scenario.schedule).size(); }
/// The row of the registry. The operation must come from a schedule that was parsed.
const FaultInfo& InfoOf(const ScheduledFault& operation);
bool WaitsForEvents(const Schedule& schedule);

/// Whether a fault leaves something behind, as damage does. A store survives those only on certain
/// nodes and with time between them, so they are never moved, repeated or aimed anew.
bool IsLasting(const ScheduledFault& operation);
bool HasLastingFault(const Scenario& scenario);

/// The file for --schedule.
std::string ScheduleText(const Scenario& scenario);
/// Its options of `cleave test`, without the seed.
TestRequest OptionsOfScenario(const Scenario& scenario, const std::string& schedule_file);
/// Equal for scenarios that make the same runs.
std::string ScenarioKey(const Scenario& scenario);

/// "2 faults, 3 nodes, 6 clients, 4.5 s".
std::string SizeInWords(const Scenario& scenario);
/// A line for each operation: "at 1 s: partition leader|others". The rounds of a storm depend on
/// the number of its members. `shape` has them if the store has groups.
std::vector<std::string> StepsInWords(const Scenario& scenario, const StoreShape& shape = {});

}  // namespace cleave
