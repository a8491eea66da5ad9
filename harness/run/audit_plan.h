// What the audit may do with a store. targets/described/audit makes it from the target's files.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

struct AuditAnswer {
  enum Kind { kDone, kNotReady, kNotOffered, kDamaged, kFailed };

  Kind kind = kFailed;
  std::string output;
  std::string words;  // why it is not done
};

/// Asks one node. It throws nothing, and ends soon after `stop` has returned true.
using AuditCommand =
    std::function<asio::awaitable<AuditAnswer>(Node& node, const std::function<bool()>& stop)>;

struct AuditPlan {
  enum Restart { kUnknown, kNever, kKill, kStop };
  /// The fault by which a leader is made to give way: see leader_tour.h.
  enum class Handover { kNone, kPartition, kPause, kKill, kShutdown };

  AuditCommand dump, integrity;  // may be empty
  std::map<std::string, AuditCommand> backups;
  std::vector<std::string> local, not_kept;  // patterns: "local" and "volatile" of the file
  Restart restart = kUnknown;                // what the store promises to survive
  bool rolling = false, position_restarts = false;
  int64_t patience = 20'000'000'000;  // nanoseconds for which copies may differ without progress
  bool reads_may_lag = false;         // the store's promise allows stale reads
  bool only_check = false;            // no model judges the answers, as in the workload api
  bool reads_replicas = false;        // final reads stand in for the dump: see leader_tour.h
  Handover handover = Handover::kNone;
};

}  // namespace cleave
