// Runs one test from start to end, with any cluster, target, workload and nemesis: setup, main,
// heal, recovery, final reads, teardown. Invariant: on every way out, faults are healed, nodes are
// stopped and the journal is closed, so that the run can be checked.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/request/test_options.h"
#include "harness/record/run_directory.h"
#include "harness/record/test_record.h"
#include "harness/run/cluster.h"
#include "harness/run/faults/nemesis_driver.h"
#include "harness/run/live/failure_scene.h"
#include "harness/run/run_part.h"
#include "harness/run/runner.h"
#include "harness/run/target.h"
#include "harness/run/workload.h"

namespace cleave {

class NodeClients;
class SpareClients;
class StoreView;

struct VerdictSoFar {
  bool valid = false;
  std::string violation = {};  // "stale-read of key 1 at event 9"; "": none was found
  EarlyViolation early = {};
};

/// What a test is made of. Everything that it refers to must outlive the test.
struct TestSetup {
  TestOptions options;
  std::string version;  // cleave's, for test.json
  RunDirectory& directory;
  Cluster& cluster;
  Target& target;
  Workload workload;
  NemesisDriver* nemesis = nullptr;          // nullptr: no faults
  GeneratorPtr nemesis_generator = nullptr;  // for the main phase; may be endless
  int64_t setup_time = 120 * kSecond;        // nanoseconds until all nodes must be ready
  std::vector<NodeRole> roles = {};          // of each node; empty: clients talk to all nodes
  /// Judges the first `bytes` of the history's file in about `timeout`, beside the event loop. The
  /// test calls it again and again in its main phase, which ends at a violation, unless
  /// options.keep_going. If it is empty, nothing judges during the test.
  std::function<asio::awaitable<VerdictSoFar>(uint64_t bytes, std::chrono::milliseconds timeout)>
      online = nullptr;
  Json machines = Json::object();  // see TestRecord
  std::string excuse = {};  // why the store is not to blame if it does not recover
  std::shared_ptr<SpareClients> spare = nullptr;  // a part must give it the events
  FailureScene* scene = nullptr;  // one of `parts`; nullptr: the test never holds
  /// RunTest sets this. It records an event in the history that is no operation and no fault.
  std::function<void(const std::string& what, Json value)> mark = nullptr;
  /// RunTest sets these two, for operations that no client has made. The first gives a process that
  /// nobody else uses. The second records an event now, and gives it to the parts.
  std::function<int32_t()> new_process = nullptr;
  std::function<void(Event event)> record = nullptr;
  RunParts parts = {};
  /// Set in a run of a search. The main phase ends at this time at the latest, and a run that has
  /// failed waits only briefly for the store.
  std::optional<std::chrono::steady_clock::time_point> search_ends = std::nullopt;
  /// Its failure may be an accepted one, which must not hide a store that stays down.
  bool accepts_failures = false;
  std::optional<int64_t> client_pause = std::nullopt;  // in place of the usual RunnerConfig::pause
  std::function<int64_t()> listen = nullptr;           // RunnerConfig::listen in the main phase
  std::vector<std::string> ends_at = {};  // anomalies that end the run at once, without final reads
  std::shared_ptr<NodeClients> clients = nullptr;  // RunTest sets this
  std::shared_ptr<StoreView> view = nullptr;       // and this, unless the caller has
  bool fresh_reads = false;  // the store promises that a read shows all earlier writes
  bool faults_from_start = false;  // they do not wait for the first ok operation
};

/// The clients and the faults of the main phase, after each part has wrapped them in its turn.
ClientOpener WrappedClients(const TestSetup& setup);
GeneratorPtr WrappedFaults(const TestSetup& setup);

struct TestOutcome {
  /// Why the environment failed; "" when the test ran to its end. The events recorded until then
  /// are on disk in any case.
  std::string error;
  std::string error_cause = {};  // see TestRecord
  bool interrupted = false;  // Ctrl-C, SIGTERM or a closed terminal
  std::string violation;     // what TestSetup::online found; "": nothing
  Recovery recovery;
  std::vector<std::string> warnings;  // e.g. nodes that did not recover, faults that did not heal
  RunnerCounts counts;
  Json audit = nullptr;  // see audit/audit_record.h
  EarlyViolation early = {};  // see TestRecord, also for the next two
  int64_t origin = 0;
  std::string missing = {};
};

/// Runs the test. Never throws because of the environment.
///
/// SIGINT, SIGTERM and SIGHUP end the main phase; healing, recovery and final reads follow. SIGHUP
/// has no effect if it was ignored before, as by nohup. A second SIGINT or SIGTERM skips recovery
/// and final reads: the test only heals and stops. A violation that was found online also ends the
/// main phase, unless options.keep_going; recovery then follows only if the workload has final
/// reads. A signal cuts no healing short, only the wait for a running store's return. A fault that
/// is not healed after two attempts is a warning.
asio::awaitable<TestOutcome> RunTest(TestSetup& setup);

/// Threads are dealt out to these nodes in turn.
std::vector<Node*> NodesWithClients(const TestSetup& setup);

/// The generator of the main phase: the workload's generator, bounded and paced as the options say,
/// together with the nemesis's. It is exhausted when the clients' part is, and with
/// options.rounds also when the nemesis's is. For `overtime`, see RunPart::AtTimeLimit.
GeneratorPtr MainGenerator(const TestOptions& options, GeneratorPtr clients, GeneratorPtr nemesis,
                           SpareClients* spare = nullptr,
                           std::function<GeneratorPtr(int64_t now)> overtime = nullptr);

}  // namespace cleave
