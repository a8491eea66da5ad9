// Everything that the command line can say about a run. test_record.h writes it whole into
// test.json, from which the run can be repeated.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace cleave {

struct TestOptions {
  std::string target;
  std::string workload = "register";
  std::string setup, run, check;           // shell lines of a workload that is a user's commands
  std::filesystem::path folder;            // where they run
  bool once = false, endless = false;      // `run` starts only once; it may be stopped at any time
  std::string dump;                        // of the target `directory`: replaces `check`
  int sector_size = 512;                   // there: the bytes that the disk writes as a whole
  std::vector<std::string> known;          // there: the findings that are accepted
  std::string beside;                      // "api" or a file: requests beside the workload
  std::filesystem::path requests;          // a list that the workload api sends
  std::vector<std::string> skip_requests;  // kinds that it never sends
  std::string consistency;  // the level that the store promises; "": the target says it
  /// Faults with an optional shape each: "partition", "partition:halves", "kill", "pause".
  std::vector<std::string> nemesis;
  std::vector<std::string> packages;         // that --nemesis named: `nemesis` has their faults
  std::string nemesis_overlap = "minority";  // of different faults: none, minority or any
  std::string during;  // faults start only during this step of the target; "": at any time
  /// The order in which the faults of `nemesis` strike: see nemesis/sequences. Empty: at random.
  std::vector<std::string> sequences;
  int rounds = 0;  // the main phase ends when each sequence was played so often; 0: no limit
  std::vector<std::string> storm_without;      // ingredients: see docs/storms.md
  std::vector<std::string> avoid;              // RequireTarget adds it to TargetInfo::avoid
  int failovers = 0;                           // see nemesis/failovers/failover_schedule.h
  int64_t failover_timeout = 120'000'000'000;  // nanoseconds for each of its waits
  int64_t max_rto = 0;                         // nanoseconds; 0: no limit
  int64_t max_lag = 0;                         // nanoseconds; 0: no limit
  std::string max_rpo;                         // "100" writes or "5s"; "": none may be lost
  bool keep_asking = false;                    // see spare_clients.h
  std::string bug;
  std::map<std::string, std::string> target_flags;
  std::map<std::string, std::string> upgrade_flags;  // of nodes that the fault upgrade has struck
  bool small_thresholds = false;                     // ToTestOptions turns it into `target_flags`
  /// The shell commands of the fault `command`, and the nanoseconds that each may take.
  std::string fault_inject, fault_heal, fault_prove;
  int64_t fault_timeout = 15'000'000'000;
  uint64_t seed = 1;
  int nodes = 5;
  int concurrency = 10;
  double rate = 1000;            // operations a second over all clients; 0: as fast as they answer
  int64_t time_limit = 0;        // nanoseconds of the main phase; 0: until `ops` are done
  int time_rate = 1;             // how many times as fast the nodes' time runs
  int64_t ops = 0;               // 0: no limit
  int64_t ballast = 0;           // operations at full speed before the main phase
  int64_t burst = 0;             // operations that ignore `rate`, every few seconds
  int64_t nemesis_interval = 0;  // nanoseconds between a fault's starts and stops, on average
  int64_t calm = 0;              // nanoseconds without faults, now and then; 0: never
  int64_t op_timeout = 5'000'000'000;       // nanoseconds per operation
  int64_t recovery_time = 120'000'000'000;  // nanoseconds until every healed node must serve again
  int64_t key_count = 0;
  int64_t ops_per_key = 0;
  int64_t max_txn_length = 4;     // micro-operations of a transaction
  double key_skew = 0.8;          // of the Zipf distribution by which transactions choose keys
  int64_t value_size = 0;         // bytes of each value in the store; 0: the workload's own values
  std::filesystem::path cluster;  // the file that names the machines; "": local namespaces
  std::filesystem::path store = "store";
  std::filesystem::path schedule;  // replay this schedule.json in place of --nemesis
  bool online = true;              // judge while the run goes on, if the workload's checker can
  bool audit = false;              // every step of the audit, also where the store promises none
  bool no_audit = false;
  bool facts = false, no_facts = false;  // watch the replicas of a running store, or of none
  bool keep_going = false;               // do not stop at the first violation
  bool capture = false;                  // write every packet of the nodes into files
  bool quiet = false;
  std::string on_failure = "heal";  // or "hold": faults and servers stay until the user has looked
  int64_t save_data = 256;          // MiB for all copies of data directories; 0: no copies
  bool keep_data = false;           // also of a valid run
  std::vector<std::string> share;   // paths of the machine that a local run may use as they are
  bool backtraces = true, core_files = false;  // of servers that crash
  std::string connect;   // URLs of a running store, with commas between its nodes
  bool running = false;  // the store is neither set up nor stopped: --connect, or adopted nodes
  std::string scope;     // if `running`: the run's own schema or key prefix; MakePlan chooses it
  bool yes = false;      // do not ask before touching other machines; never part of `command`
  std::vector<std::string> command;   // argv, to repeat the run
  std::vector<std::string> warnings;  // what the options ask for and this machine cannot do
};

}  // namespace cleave
