// What a target declares about its store, for the parts of a run that depend on it.
// Target::Description has the same as JSON, for the record.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace cleave {

/// What is known of the store's leader before a run. A target file declares it with the keys
/// "leader", "groups", "facts", "leader_only", "consensus_terms" and "storm".
struct Leadership {
  /// From whom Target::Leader has its answer.
  enum Source : uint8_t {
    kOwnCode,  // of a compiled target, which need not have a leader
    kProbe,
    kFacts,
    kNobody,  // it never names a node, although the store may have a leader
  };

  Source told_by = kOwnCode;
  std::optional<bool> serves_alone = std::nullopt;  // whether followers refuse all requests
  bool consensus_terms = false;                     // each term that the probe gives has one leader
  bool elected = false;                             // the nodes choose it by themselves
  bool none = false;                                // the store has no leader, so none is guessed

  /// false: the store has no leader, or does not say.
  bool Declared() const {
    return told_by == kProbe || told_by == kFacts || serves_alone == true || elected;
  }
};

struct TargetTraits {
  Leadership leader = {};
  bool stops_by_kill = false;                  // its server has no clean stop
  std::chrono::nanoseconds stop_timeout = {};  // 0: whoever stops the server decides
  std::vector<uint16_t> ports = {};

  bool users_client = false;           // unlike a built-in client, it may not find the leader
  bool client_chooses_node = false;    // so nobody knows which node gets a request
  bool process_per_operation = false;  // so the load must be light
  bool writes_replace = true;          // false: the store refuses a second write of a register
  /// The data types whose clients write registers, and open without a process or a login.
  std::set<std::string> types_for_bursts = {};
  /// The data types whose consistency model the user has named.
  std::set<std::string> promised_types = {};

  bool adds_one = false;  // its request for a counter's add has no number

  /// For each function, the pattern of the lines by which a node's log shows it.
  std::map<std::string, std::string> effects = {};
  /// Nanoseconds, or 0: how long a lock or a job stays with a silent owner, and how stale a read
  /// may be.
  int64_t lease = 0, max_lag = 0;

  /// These are known once a node is ready: the functions that the server refuses, and the model of
  /// the isolation level that it gives instead of the requested one.
  std::vector<std::string> refused_functions = {};
  std::string weaker_promise = {};
};

}  // namespace cleave
