// A workload: which operations to run on a target, and how to judge the results. It does not depend
// on the target.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/generator.h"
#include "workloads/types/data_form.h"

namespace cleave {

class ConvergenceReads;
struct Event;
struct TestSetup;
struct WorkloadFile;

struct WorkloadOptions {
  uint64_t seed = 0;
  int concurrency = 5;
  int nodes = 5;
  /// The number of independent keys in use at once, and of operations on each key before it
  /// retires; 0: the workload's default.
  int64_t key_count = 0;
  int64_t ops_per_key = 0;
  /// For transactions: the most micro-operations in one, and the exponent of the Zipf distribution
  /// that chooses their keys; exponent 0: uniformly.
  int64_t max_txn_length = 4;
  double key_skew = 0.8;
  /// Functions that the target does not offer. A workload does without them if it can.
  std::vector<std::string> missing = {};
  bool revisit = true;  // whether retired keys are read again during the run
  bool reads_may_lag = false;  // whether the store's promise allows stale reads
  /// The flags that were given for this workload: see TargetFlag::workload.
  std::map<std::string, std::string> flags = {};
  bool writes_once = false;  // whether it may add keys that are written only once
  /// The other nodes refuse by design, and the run repeats the final reads until one has answered.
  bool only_leader_serves = false;
  bool writes_replace = true;  // false: the store refuses a second write of a register
  int64_t recovery_time = 0;   // nanoseconds for which reads may lag, if they may
  bool adds_one = false;       // see TargetTraits
  bool Misses(std::string_view function) const {
    return std::find(missing.begin(), missing.end(), function) != missing.end();
  }
};

/// How far the final reads came, in keys.
struct KeyCoverage {
  int64_t used = 0, read = 0;
  int64_t unreadable = 0;  // keys that no node returned, although nodes returned others
  int64_t written_once = 0;  // of the used ones: see workloads/types/written_once.h
};

/// What the store has accepted, and has not delivered yet.
struct Backlog {
  std::string what;         // "no node served the log k1 from offset 7 on (timeout)"; "": nothing
  std::string excuse = {};  // why the store may not be to blame
};

/// A built-in workload and a user's file both make this value, and a run asks nothing else. It
/// serves for one run, because its generators may share what they have seen.
struct Workload {
  std::string interface;               // the data type that clients must speak
  std::vector<std::string> functions;  // what it calls of that type: a target must offer all
  /// For client threads. It never ends by itself: the runner bounds and paces it.
  GeneratorPtr generator;
  /// Runs after healing and recovery, e.g. final reads; may be nullptr. It runs again if the
  /// store did not answer.
  GeneratorPtr final_generator;
  int64_t final_time = 30 * kSecond;  // nanoseconds: nothing of the final phase starts later
  std::vector<std::string> checkers;  // by name; the first judges the data
  /// These two are for workloads whose keys retire, and may be empty.
  std::function<void()> after_fault = nullptr;
  std::function<KeyCoverage()> coverage = nullptr;
  /// Hears the key and the result of each ok operation, before the generators do. May be empty.
  std::function<void(int32_t thread, const std::string& f, const Json& key, const Json& result)>
      on_result = nullptr;
  /// Whether any client may repeat any read at any time, without misleading the checker.
  bool repeatable_reads = false;
  /// One call of each function that changes data, the plainest first. After the final reads, they
  /// show whether the store takes writes again. No checker sees them. `n` is new each time, and
  /// greater than the number of operations so far. May be empty.
  std::function<std::vector<Op>(int64_t n)> write_again = nullptr;
  /// For a workload whose operations are not functions of its data type: the calls that a client
  /// makes for one, in order, and its result from theirs. Both may be empty.
  std::function<std::vector<Op>(const Invocation& op)> calls = nullptr;
  std::function<Json(const Invocation& op, const std::vector<Json>& results)> result = nullptr;

  /// In place of `write_again`, if only the workload's own code knows how to write: it goes on for
  /// a few operations. Its threads change their roles with the round, where that is possible.
  std::function<GeneratorPtr(int round)> go_on = nullptr;
  /// Why it has neither. The verdict quotes this.
  std::string why_no_writes = {};
  /// Functions that read, and that need not work again for the store to count as recovered.
  std::set<std::string> optional_reads = {};
  /// One write to each of at most kMostKeysWrittenAgain keys that the run has used, always in the
  /// same order. They may use the numbers from `n` on, one each. An empty list: those keys cannot
  /// be written again. Not set: there is only one object.
  std::function<std::vector<Op>(int64_t n)> write_used_keys = nullptr;
  /// What a valid verdict shows, if that is less than the store's promise. The plan takes it from
  /// the first checker: see ProvenBy in checkers/promise.h.
  std::string proves = {};

  /// Hears every invocation and completion of a client, also those of `go_on`. May be empty.
  std::function<void(const Event& event)> on_event = nullptr;
  /// Called when the run begins, for what a mere plan must not do, such as starting a program. It
  /// may complete `setup->workload`, and give the run other clients. May be empty.
  std::function<void(TestSetup* setup)> set_up = nullptr;
  /// A file whose clients replace the target's, and make their own tables; "": there is none.
  std::string client_file = {};
  /// The user's file that the first checker comes from; nullptr if there is none.
  std::shared_ptr<const WorkloadFile> file = nullptr;
  /// Whether the first checker judges a consistency level, and not an invariant of its own.
  bool follows_promise = true;
  /// Whether it writes numbers, each only once to a key. Large values need that.
  bool usual_values = true;
  /// The later stages of the final reads, if the store promises only to converge; else nullptr.
  std::shared_ptr<ConvergenceReads> convergence = nullptr;
  /// For requests beside the generator's: a write to a new key, which nothing else writes, and a
  /// way to add that key to the final reads. Both are empty if the workload has no such keys.
  std::function<Op()> write_once = nullptr;
  std::function<void(const std::string& key)> read_at_end = nullptr;
  /// After the final reads, the run repeats `drain` until there is no backlog, or the recovery time
  /// is over. A round gives up after `patience` nanoseconds without progress. Both may be empty.
  std::function<GeneratorPtr(int64_t patience)> drain = nullptr;
  std::function<Backlog()> backlog = nullptr;
  /// It is set if the operations do not mean what the functions of the data type mean.
  std::optional<DataForm> form = std::nullopt;
  /// Its check follows no model, but its target promises that a read shows all earlier writes.
  bool target_reads_fresh = false;
};

DataForm DataFormOf(const Workload& workload);

inline constexpr int64_t kMostKeysWrittenAgain = 100;

/// What `cleave explore` knows of a workload.
struct WorkloadTraits {
  double weight = 1;             // more for those that see most kinds of anomaly
  bool keeps_writes = false;     // every lost write shows; in a register, the next write hides it
  bool quick = false;            // it gets through thousands of operations in seconds
  bool rests = false;            // it has idle phases of its own
  bool keyed = false;            // it follows --key-count and --ops-per-key
  bool needs_no_faults = false;  // it looks for bugs of isolation
};

/// A row of workloads/registry.cc.
struct WorkloadInfo {
  std::string name;
  std::string summary;
  Workload (*make)(const WorkloadOptions& options);
  WorkloadTraits search = {};
  /// Functions that it calls only where a description offers them, and not on a built-in target.
  std::vector<std::string> on_request = {};
  /// Functions that `make` could do without, but that a target must offer all the same.
  std::vector<std::string> insists_on = {};
  /// Its checker reads the history key by key, so that a long history may stay on disk.
  bool spills = false;
};

}  // namespace cleave
