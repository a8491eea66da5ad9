// The options of `cleave test`. A new one needs a row here, and its member of TestOptions. Keep the
// order of the rows: a stored search is recognised by its options in this order.
#include "harness/record/request/test_request.h"

namespace cleave {

const std::vector<TestOption>& TestOptionTable() {
  using O = TestOptions;
  using enum TestOption::Trait;
  // Group, name, member, default, traits, place, help, kind of value, key.
  static const std::vector<TestOption> table = {
      {"", "target", &O::target, "", kPath | kSecret, -1,
       "the store to test: see `cleave list targets`; or a target file (JSON) for your own store"},
      {"Run", "time-limit", &O::time_limit, "60s", kTime | kEachRun | kAlways, 24,
       "length of the main phase, such as 30s or 5m"},
      {"Run", "ops", &O::ops, "0", kEachRun, 25,
       "end the main phase after this many operations; 0: no limit"},
      {"Run", "time-rate", &O::time_rate, "1", 0, 104,
       "the clocks and timers of the nodes and of the clients' programs run this many times as "
       "fast, up to 1000; all other options stay in real time"},
      {"Run", "nodes", &O::nodes, "", kEachRun | kAlways, 21,
       "nodes of the cluster (default: 5, or the only number that the target runs on)"},
      {"Run", "share", &O::share, "", 0, 103,
       "Unix sockets of this machine that a local run may reach, and files or folders that it may "
       "change despite private files",
       "PATH,…"},
      {"Run", "seed", &O::seed, "1", kEachRun | kAlways, 19,
       "decides every random choice of the run"},
      {"Run", "store", &O::store, "store", kEachRun, 36, "directory for the runs"},
      {"Run", "capture", &O::capture, "", 0, 35,
       "write every packet of a node into nodes/NODE/packets.pcap, for Wireshark"},
      {"Run", "connect", &O::connect, "", kSecret, 1,
       "test a store that is running, in a schema or under a key prefix of the run's own; commas "
       "separate its nodes; no faults unless --nemesis names some",
       "URL"},
      {"Run", "cluster", &O::cluster, "", kPath, 20,
       "run on the ssh hosts or containers that this file names; --nodes takes the first ones",
       "FILE"},
      {"Run", "yes", &O::yes, "", kEachRun | kUnstored, 0,
       "do not ask before using a running store or other machines"},
      {"Run", "quiet", &O::quiet, "", kEachRun, 0, "no progress line"},

      {"Workload", "workload", &O::workload, "", kAlways | kPath, 2,
       "what the clients do: one of `cleave list workloads`, or a file of your own (default: "
       "register, or the first that the target offers)"},
      {"Workload", "run", &O::run, "", kSecret, 41,
       "your own test or load as the workload: a shell line that finds the store by $STORE_URL, "
       "and starts again until the time limit; without --check, its failure is the anomaly. The "
       "target directory records it once, with its files in {data}",
       "LINE"},
      {"Workload", "setup", &O::setup, "", kSecret, 40,
       "shell line that runs once before --run, to make its tables or data", "LINE"},
      {"Workload", "check", &O::check, "", kSecret, 42,
       "shell line that judges the data before the faults, after them, and after the audit's "
       "restart: 0 passes, 75 asks for another try, and any other code is a failure. The target "
       "directory runs it after each crash, on {data} and the printed {lines}",
       "LINE"},
      {"Workload", "dump", &O::dump, "", kSecret, 46,
       "for the target directory, in place of --check: shell line that prints what the store in "
       "{data} holds; after a crash, it must print what it does at the last line or at the next",
       "LINE"},
      {"Workload", "sector-size", &O::sector_size, "512", 0, 47,
       "for the target directory: the bytes that your disk writes as a whole", "BYTES"},
      {"Workload", "folder", &O::folder, "", kPath, 43,
       "where these lines run (default: the working directory)", "DIR"},
      {"Workload", "once", &O::once, "", 0, 44,
       "start --run only once, as for a test that expects an empty store; the faults end with it"},
      {"Workload", "endless", &O::endless, "", 0, 45,
       "--run is a load that may be stopped at any moment, so do not wait for its end"},
      {"Workload", "concurrency", &O::concurrency, "10", kEachRun | kAlways, 22,
       "concurrent clients"},
      {"Workload", "rate", &O::rate, "1000", kEachRun | kAlways, 23,
       "operations per second over all clients; 0: no limit"},
      {"Workload", "ballast", &O::ballast, "0", 0, 60,
       "operations at full speed before the first fault and before the time limit begins"},
      {"Workload", "burst", &O::burst, "0", 0, 61,
       "every few seconds, this many operations go at full speed"},
      {"Workload", "op-timeout", &O::op_timeout, "2s", kTime | kEachRun | kAlways, 26,
       "how long a client waits for a response"},
      {"Workload", "keep-asking", &O::keep_asking, "", kHasNo | kEachRun, 32,
       "one client of a node that is cut off or paused keeps reading (the default with sequences)"},
      {"Workload", "key-count", &O::key_count, "0", 0, 28,
       "independent keys at once; 0: the workload's default"},
      {"Workload", "ops-per-key", &O::ops_per_key, "0", 0, 29,
       "operations before a key retires; 0: the workload's default"},
      {"Workload", "max-txn-length", &O::max_txn_length, "4", 0, 30,
       "the most micro-operations in a transaction"},
      {"Workload", "key-skew", &O::key_skew, "0.8", 0, 31,
       "Zipf exponent for the keys of transactions; 0: uniform"},
      {"Workload", "value-size", &O::value_size, "0", 0, 70,
       "bytes of each value of a register or list; a torn value is an anomaly; 0: small numbers"},
      {"Workload", "beside", &O::beside, "", kPath, 71,
       "api, or a file of your own: random requests on other keys, while the workload runs", "api"},
      {"Workload", "skip-requests", &O::skip_requests, "", 0, 72,
       "kinds of request, or their features, that the workload api leaves out"},
      {"Workload", "requests", &O::requests, "", kPath, 73,
       "the workload api sends only the requests in this file, which `cleave shrink` writes",
       "FILE"},

      {"Faults", "nemesis", &O::nemesis, "", kOfNemesis | kEachRun | kAlways, 4,
       "faults, each with an optional selector: partition:halves,kill,pause; fault groups: "
       "{packages}; or none (default: partition,kill,pause; on a single node kill,pause; for a "
       "migration none)"},
      {"Faults", "sequences", &O::sequences, "", kOfNemesis | kEachRun, 8,
       "the order of the faults: names from `cleave list sequences`, usual, all, or none for a "
       "random order (default: usual, if no other option chooses faults)"},
      {"Faults", "rounds", &O::rounds, "", kOfNemesis | kEachRun, 9,
       "end the main phase when each sequence has run this many times, or after this many rounds "
       "of storm:leaders or storm:snapshots"},
      {"Faults", "storm-without", &O::storm_without, "", kOfNemesis | kEachRun, 99,
       "ingredients that storm:leaders, snapshots or strikes leave out: kill, power-loss, pause, "
       "tail, …"},
      {"Faults", "avoid", &O::avoid, "", 0, 98,
       "faults, selectors, sequences and workloads that the store need not survive, beside those "
       "of its target file: clock,kill:all",
       "LIST"},
      {"Faults", "failovers", &O::failovers, "", kOfNemesis | kEachRun, 90,
       "cause this many failovers: by a crash, isolation, a switchover and a freeze, with and "
       "without lagging replicas; --nemesis chooses among kill, pause and partition (defaults "
       "then: --workload set, --rate 50, as much time as it takes)"},
      {"Faults", "failover-timeout", &O::failover_timeout, "2m", kTime | kOfNemesis | kEachRun, 91,
       "how long --failovers waits for a new leader, and then for the old one to follow it"},
      {"Faults", "nemesis-interval", &O::nemesis_interval, "",
       kTime | kOfNemesis | kEachRun | kAlways, 5,
       "mean time between a fault's start and stop (default: 5s, less in short runs; for a "
       "migration 3s)"},
      {"Faults", "nemesis-overlap", &O::nemesis_overlap, "minority", kOfNemesis | kEachRun, 6,
       "how far different faults overlap: none: one fault at a time; minority: as long as a "
       "majority of the nodes is left (fewer than 5 nodes: one at a time); any: without a limit"},
      {"Faults", "calm", &O::calm, "0s", kTime | kOfNemesis | kEachRun, 7,
       "after each fault had its turn, end all of them, and start none for this time; 0: never"},
      // It has no member, because it becomes a shape of the fault.
      {"Faults", "beyond-quorum", std::monostate(), "", kEachRun | kUnstored, 0,
       "the fault damage may corrupt files on every node, not only on a minority"},
      {"Faults", "schedule", &O::schedule, "", kPath | kEachRun, 10,
       "replay the faults of this schedule.json instead of --nemesis; a relative path is also "
       "looked for among the files of the target"},
      {"Faults", "during", &O::during, "", 0, 11,
       "faults start only during this step of a migration: see `cleave list targets NAME`", "STEP"},
      {"Faults", "upgrade", &O::upgrade_flags, "", kSecret, 14,
       "the options with which the fault upgrade starts nodes again, e.g. "
       "\"--bin /opt/etcd-3.5/bin\" or \"--set quorum=2\"",
       "OPTIONS", "upgrade_flags"},
      {"Faults", "fault-inject", &O::fault_inject, "", kOfCommand | kSecret, 15,
       "shell line that starts the fault command"},
      {"Faults", "fault-heal", &O::fault_heal, "", kOfCommand | kSecret, 16,
       "shell line that ends it"},
      {"Faults", "fault-prove", &O::fault_prove, "", kOfCommand | kSecret, 17,
       "shell line that succeeds only while the fault is in force"},
      {"Faults", "fault-timeout", &O::fault_timeout, "15s", kTime | kOfCommand | kAlways, 18,
       "time for each of these"},

      {"Verdict", "consistency", &O::consistency, "", 0, 3,
       "the consistency model to check: linearizable, sequential, causal, snapshot-isolation, "
       "read-committed, eventual, … (default: see `cleave list targets NAME`)",
       "LEVEL"},
      {"Verdict", "recovery-time", &O::recovery_time, "2m", kTime | kAlways, 27,
       "how long the nodes may take until all are available again after the last fault, or the "
       "run is invalid; on a slow machine at least ten times as long as they took to start; 0: do "
       "not wait, and do not check"},
      {"Verdict", "audit", &O::audit, "", 0, 80,
       "at the end, also compare the store with its backup and with itself after a restart, even "
       "if it is not known to survive one; an audit that cannot be made gives the verdict unknown"},
      {"Verdict", "no-audit", &O::no_audit, "", 0, 81,
       "at the end, neither compare the replicas nor restart the nodes"},
      {"Verdict", "facts", &O::facts, "", 0, 82,
       "ask also a running store for the positions and terms of its nodes, all through the run"},
      {"Verdict", "no-facts", &O::no_facts, "", 0, 83,
       "do not watch the positions and terms that the nodes report"},
      {"Verdict", "max-rto", &O::max_rto, "0s", kTime, 92,
       "the run is invalid if no write is acknowledged for longer after a fault; 0: no limit"},
      {"Verdict", "max-rpo", &O::max_rpo, "", 0, 93,
       "accept that each failover loses N acknowledged writes (100), or those of less than "
       "this time (5s)",
       "LOSS"},
      {"Verdict", "max-lag", &O::max_lag, "0s", kTime, 94,
       "the run is invalid if a node misses an acknowledged write for longer while no fault is "
       "active; 0: no limit"},
      {"Verdict", "online", &O::online, "", kHasNo, 33,
       "check the history about once a second during the run (the default)"},
      {"Verdict", "keep-going", &O::keep_going, "", kEachRun, 34,
       "do not stop at the first violation"},
      {"Verdict", "known", &O::known, "", 0, 48,
       "for the target directory: findings to accept, as the output prints them, anomalies, or a "
       ".txt file with one on each line",
       "LIST"},

      {"Evidence", "on-failure", &O::on_failure, "heal", kEachRun | kUnstored, 0,
       "hold: at the first violation, keep faults and servers as they are until Enter is pressed, "
       "and print commands for a shell, a client and a debugger on each node",
       "heal|hold"},
      {"Evidence", "keep-data", &O::keep_data, "", kUnstored, 0,
       "keep the servers' data of a valid run too; `cleave clean` frees it"},
      {"Evidence", "save-data", &O::save_data, "256", 0, 100,
       "room for copies of the data directories at the first violation and after power losses, "
       "for `cleave restart`; only invalid runs keep them; 0: no copies",
       "MIB"},
      {"Evidence", "backtraces", &O::backtraces, "", kHasNo, 101,
       "load a small library into local servers, which writes the backtrace of a crash (the "
       "default)"},
      {"Evidence", "core-files", &O::core_files, "", 0, 102,
       "keep the first core file of each local node; it holds the server's memory, with secrets"},

      {"Target", "bug", &O::bug, "", 0, 12,
       "switch on a seeded bug of the target: see `cleave list targets NAME`"},
      {"Target", "small-thresholds", &O::small_thresholds, "", kEachRun | kUnstored, 0,
       "choose the settings with which snapshots, log rotation and compaction happen in seconds"},
      {"Target", "set", &O::target_flags, "", kSecret, 13,
       "a setting of the target: see `cleave list targets NAME`; may be repeated", "NAME=VALUE",
       "target_flags"}};
  return table;
}

}  // namespace cleave
