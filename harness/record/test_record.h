// test.json: what a run was asked to do, and on what it ran. RunTest writes it, and everything that
// reads a run directory reads it here.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/history/verdict.h"
#include "harness/record/request/test_options.h"

namespace cleave {

/// What became of the nodes once every fault had been healed.
struct Recovery {
  /// Nanoseconds until every node served again, or until the time was up; -1: this was not judged.
  int64_t waited = -1;
  std::map<std::string, std::string> missing;  // nodes that did not serve again: see DescribeNode
  /// Why the store may not be to blame for them: "partition n1|n2 n3 was not healed".
  std::vector<std::string> excuses;
  std::vector<std::string> silent = {};  // nodes that answered no final read, and need not
  int64_t keys = 0, keys_read = 0;       // that the run used, and that final reads returned
  std::string unreadable = {};           // how many keys no node returned, and why; "": none
  std::string unwritable = {};           // a key in use that no node could write; "": none
  /// Why the final reads could show nothing, although the store may be well; "": they could.
  std::string untested = {};
  bool sees_nodes = true;                // false: a load balancer may hide some of them
  std::vector<Unchecked> left_out = {};  // what else it does not show

  void LeaveOut(const Unchecked& what) { left_out.push_back(what); }
};

/// The values of "error_cause" in test.json.
inline constexpr char kSetupFailed[] = "setup";              // no client has begun
inline constexpr char kMachineLost[] = "lost-machine";       // of --cluster
inline constexpr char kEnvironmentFailed[] = "environment";  // anything else

/// What the check during the run has found, as data.
struct EarlyViolation {
  std::string name;    // of the anomaly
  int64_t event = -1;  // -1: unknown
};

struct TestRecord {
  TestOptions options;
  std::string target;          // its name; options.target may be the file that describes it
  std::string target_version;  // "" if unknown
  Json target_description;     // null for a target that is compiled in
  std::vector<std::string> nodes;
  std::map<std::string, std::vector<std::string>> roles;  // the nodes of each; empty: no roles
  std::string cleave;                                     // its version
  std::string started;                                    // UTC
  std::string kernel;
  uint32_t cores = 0;
  uint64_t memory = 0;           // bytes
  std::string violation;         // what was found during the run; "": nothing
  std::string error;             // why the environment failed; "": it did not
  std::string error_cause = {};  // one of the three above; "" without an error
  bool interrupted = false;
  Recovery recovery;
  Json audit = nullptr;  // see audit/audit_record.h; null: there was none
  std::vector<std::string> warnings;
  /// What the workload called. It leaves out what the target does not offer, e.g. cas.
  std::vector<std::string> functions;
  /// With --cluster: the address, host name, kernel, cores and memory of each node.
  Json machines = Json::object();
  EarlyViolation early = {};  // see `violation`
  int64_t origin = 0;         // of the history's times, in nanoseconds since 1970; 0: unknown
  std::string missing = {};   // if `error` is a StoreMissing, its part
};

/// What is known before anything starts: the options and this machine.
TestRecord NewTestRecord(const TestOptions& options);

/// The content of test.json, and back. A member that is missing gets its default, so that runs of
/// other versions can be read. One of another type throws std::runtime_error. If there is no
/// target, Cleave did not write the file: std::nullopt.
Json ToJson(const TestRecord& record);
std::optional<TestRecord> TestRecordFromJson(const Json& json);

/// Stands in "test_files" for the client's code, and for the target file's keys that judge.
inline constexpr char kClientFiles[] = "client";

}  // namespace cleave
