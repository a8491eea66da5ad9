// The kinds of run that a search makes. Each looks in one place where real stores have had bugs.
// kinds.cc has all preferences of a search, with their reasons.
#pragma once

#include <string>
#include <vector>

#include "harness/run/workload.h"

namespace cleave {

/// The first runs take these values in their order. Later runs combine them at random, and a value
/// that is listed twice comes twice as often.
template <typename T>
using InTurn = std::vector<T>;

/// The values of the dimensions "order" and "load". Stored searches have these names.
inline constexpr char kWrittenKind[] = "sequences", kRandomKind[] = "random",
                      kPointsKind[] = "points", kMaintenanceKind[] = "maintenance",
                      kCalmKind[] = "calm", kRequestsKind[] = "requests",
                      kRecoveryKind[] = "recovery", kLargeValuesKind[] = "large-values",
                      kMovesKind[] = "moves";
inline constexpr char kAimedWritesKind[] = "aimed-writes", kOneFaultKind[] = "one-fault";
inline constexpr char kRolesKind[] = "roles";
/// Each plays the sequence of its name, on a store with logs.
inline constexpr char kLastReplicaKind[] = "last-replica", kLateRequestsKind[] = "late-requests";
/// Each is also the selector of its storm.
inline constexpr char kLeadersKind[] = "leaders", kSnapshotsKind[] = "snapshots",
                      kStrikesKind[] = "strikes";
inline constexpr char kSteadyLoad[] = "steady", kBallastLoad[] = "ballast", kBurstLoad[] = "bursts",
                      kIdleLoad[] = "idle";

/// Refused operations count too, so a key needs so many to outlast the absence of a node.
inline constexpr char kOpsOfLastingKey[] = "200";
inline constexpr char kSequenceOfRecovery[] = "torn-writes";

/// A run with one of these choices comes between the listed kinds, and takes no turn of theirs. It
/// has a fault of --survives, or it follows a run that has covered kSignOfLateSync.
inline constexpr char kAimAtNamedFault[] = "aim=named", kAimAtLateSync[] = "aim=late-sync";
/// So does a run of kStrikesKind that a store without a leader gets for its share of the time.
inline constexpr char kAimAtRequests[] = "aim=requests";
/// A run has named or guessed a leader, or its nodes have worked without showing one.
inline constexpr char kSignOfLeader[] = "sign=leader", kSignOfNoLeader[] = "sign=no-leader";
/// A write was acknowledged before a majority had synced it.
inline constexpr char kSignOfLateSync[] = "sign=late-sync";

/// The workloads that suit a run: see WorkloadTraits.
enum class WorkloadClass {
  kKeepsWrites,
  kTransactions,
  kQuick,
  kIsolation,
  kContended,
  kAnyModel,
  kApi
};
/// The small ones are those of --small-thresholds.
enum class Thresholds { kSmall, kVaried };

struct RunKind {
  std::string name;
  std::vector<WorkloadClass> workloads;  // These two lists repeat in their order.
  std::vector<Thresholds> thresholds;
  InTurn<int> nodes, rates, clients;
  InTurn<std::string> timeouts;
  InTurn<std::string> loads = {kSteadyLoad};
  InTurn<std::string> faults = {};     // of which each run has one
  double slow_disk = 0;                // the chance that a run has this fault too
  std::vector<bool> stalls = {false};  // at log lines; the list repeats in its order
  InTurn<int> value_sizes = {};        // bytes; empty: the workload's own values
  InTurn<int> keys = {};               // of a workload with keys
  /// If there are any, transactions get these in place of `keys` and `clients`, and no hot key.
  InTurn<int> keys_of_transactions = {}, clients_of_transactions = {};
  std::string workload = "register";  // the preferred one, if `workloads` is empty
  std::string patience = {};          // a timeout that takes the place of `timeouts`
  /// The faults beside the first storms of this kind. Later storms draw theirs.
  InTurn<std::vector<std::string>> companions = {};

  bool SendsOwnRequests() const { return name == kLeadersKind || name == kSnapshotsKind; }
};

/// Any other name is taken for a run whose faults do not vary.
const RunKind& RunKindNamed(const std::string& name);

struct RunLength {
  double seconds, seconds_at_points;  // of the main phase, at least
  double most_seconds;                // of faults that may end at any time, on a quick store
  double work_per_overhead;           // Starting, stopping and judging are the overhead.
  size_t sequences;                   // in one run, at least
  double seconds_of_strikes;
  double share_of_strikes;  // of the time, on a store without a leader
  int rounds;               // of a storm of leaders
};

struct SearchPreferences {
  InTurn<std::string> kinds;  // Later they share the time, and not the runs.
  std::vector<std::string> first_sequences;
  int early_runs;
  double early_seconds;  // of all runs together; it may end the early runs sooner
  RunLength early, late;
  std::vector<std::string> companions;  // of storms that send their own requests
  std::vector<std::string> sequences_of_late_sync;
  InTurn<std::string> rhythms, beside;
  double declared_weight, unsuited_weight;  // All other values have 1.
  double usual_per_rare_variant;
};

const SearchPreferences& PreferencesOfSearch();

/// A user's file has the usual traits.
WorkloadTraits TraitsOfWorkload(const std::string& name);

}  // namespace cleave
