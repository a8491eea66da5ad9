// What the name of each check means for those who show or weigh its result. A check of a run does
// not compile without a row here. A checker needs one only if it does not simply judge the data.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/history/anomalies.h"

namespace cleave {

struct CheckInfo {
  enum Trait : uint64_t {
    // What its result is.
    kCountsOnly = 1 << 0,    // it counts operations and faults, and judges no data
    kFigures = 1 << 1,       // its reason has only figures
    kVacuity = 1 << 2,       // it says whether the run has tested anything
    kRecovery = 1 << 3,      // it says whether the store served again at the end
    kReadsBack = 1 << 4,     // it counts the acknowledged writes that the final reads miss
    kComparesRows = 1 << 5,  // its reason counts the rows that a migration has damaged
    kPerKey = 1 << 6,        // it decides linearizability, and counts the keys that lack it
    kCitesHints = 1 << 7,    // it sees only the end, and its operations may all be innocent
    kUnfair = 1 << 8,        // if it is unknown, the run was no fair test

    kListsUnread = 1 << 14,  // what it leaves out is the data of nodes or groups
    kOptional = 1 << 15,     // a target file or an option decides whether a run has it
    kAborts = 1 << 16,       // it is there only if the run could not go on
    kAudits = 1 << 17,       // it compares the dumps that the key "audit" describes
    kTestsRules = 1 << 18,   // it tests the rules of "always"
    // What it judges.
    kRegisters = 1 << 19,      // single registers, at every level that a promise names
    kVersions = 1 << 20,       // registers with versions, which can contradict without a read
    kManyRegisters = 1 << 21,  // one write or read has several registers
    kListings = 1 << 22,       // listings of folders, for which there is no weaker model
    kMutex = 1 << 23,          // a lock with one holder, and without its fencing tokens
    kTokens = 1 << 24,         // a lock by its fencing tokens
    kIgnoresLoss = 1 << 25,    // a queue, in which it looks for no lost element
    kLocks = 1 << 26,          // a lock of any sort
    kCollection = 1 << 27,     // elements in a set, a queue or a list
    // The options that it takes.
    kInitialValue = 1 << 28,  // --initial, for a register
    kInitialCount = 1 << 29,
    kInitialText = 1 << 30,
    kPermits = 1ULL << 31,
    kBalances = 1ULL << 32,  // --bank-total and --negative-balances
    kGroupSize = 1ULL << 33,
    kElleOptions = 1ULL << 34,  // those for transactions, such as --anomalies
    kLeases = 1ULL << 35,       // --lease and --owner-field
    // How it is shown.
    kLeads = 1 << 9,          // it explains the results of the checkers, so it stands before them
    kAlwaysShown = 1 << 10,   // a screen has its reason, also if it has passed
    kLimitsAll = 1 << 11,     // its notes and its warning limit what any verdict means
    kHasFailovers = 1 << 12,  // its data has the table of failovers
    kMeasures = 1 << 13,      // without a "limit-ms" in its data it passes whatever it measures
  };

  std::string_view name;
  uint64_t traits = 0;
  /// What its failure means, as the end of a sentence on the store. May be empty.
  std::string_view consequence = {};
  /// The checker that judges the same data if its reads may lag. May be empty.
  std::string_view eventual = {};

  /// Whether it has one of these traits.
  constexpr bool Has(uint64_t any) const { return (traits & any) != 0; }
  /// Whether another checker judges the same data by a promise of convergence.
  constexpr bool HasEventualTwin() const { return !eventual.empty() && eventual != name; }
};

inline constexpr CheckInfo kCheckInfos[] = {
    // Checkers.
    {"linearizable", CheckInfo::kPerKey | CheckInfo::kRegisters | CheckInfo::kInitialValue, "",
     "eventual-register"},
    {"rw-register", CheckInfo::kElleOptions | CheckInfo::kRegisters | CheckInfo::kInitialValue},
    {"cas-register", CheckInfo::kInitialValue},
    {"eventual-register", CheckInfo::kInitialValue, "", "eventual-register"},
    {"versioned-register", CheckInfo::kVersions | CheckInfo::kInitialValue},
    {"multi-register", CheckInfo::kManyRegisters | CheckInfo::kInitialValue},
    {"causal", CheckInfo::kInitialValue},
    {"long-fork", CheckInfo::kGroupSize | CheckInfo::kInitialValue},
    {"kv-append", CheckInfo::kInitialText},
    {"counter", CheckInfo::kInitialCount, "", "eventual-counter"},
    {"eventual-counter", CheckInfo::kInitialCount, "", "eventual-counter"},
    {"linearizable-counter", CheckInfo::kInitialCount},
    {"set", CheckInfo::kCollection, "", "eventual-set"},
    {"eventual-set", CheckInfo::kCollection, "", "eventual-set"},
    {"listing", CheckInfo::kListings},
    {"queue", CheckInfo::kCollection | CheckInfo::kIgnoresLoss},
    {"total-queue", CheckInfo::kCollection},
    {"fifo-queue", CheckInfo::kCollection},
    {"priority-queue", CheckInfo::kCollection},
    {"unordered-queue", CheckInfo::kCollection},
    {"linearizable-set", CheckInfo::kCollection},
    {"list", CheckInfo::kCollection},
    {"stack", CheckInfo::kCollection},
    {"append", CheckInfo::kCollection | CheckInfo::kElleOptions},
    {"bank", CheckInfo::kBalances},
    {"semaphore", CheckInfo::kPermits},
    {"mutex", CheckInfo::kLocks | CheckInfo::kMutex},
    {"owner-mutex", CheckInfo::kLocks | CheckInfo::kMutex},
    {"reentrant-mutex", CheckInfo::kLocks | CheckInfo::kMutex},
    {"fenced-mutex", CheckInfo::kLocks | CheckInfo::kTokens},
    {"lock", CheckInfo::kLocks | CheckInfo::kLeases},
    {"migration", CheckInfo::kComparesRows},
    {"stats", CheckInfo::kCountsOnly | CheckInfo::kFigures},
    {"availability", CheckInfo::kCountsOnly | CheckInfo::kFigures | CheckInfo::kMeasures},
    {"vacuous", CheckInfo::kCountsOnly | CheckInfo::kVacuity},

    // Checks of a run.
    {"recovery", CheckInfo::kRecovery, "did not recover"},
    {"majorities", 0, "stopped serving"},
    {"crashes", 0, "crashed"},
    {"assertions"},
    {"audit",
     CheckInfo::kAudits | CheckInfo::kCitesHints | CheckInfo::kListsUnread | CheckInfo::kOptional,
     "failed the audit of its data"},
    {"read-back", CheckInfo::kReadsBack, "lost writes that it had acknowledged"},
    {"whole-values", CheckInfo::kLeads},
    {"durability", CheckInfo::kFigures | CheckInfo::kMeasures | CheckInfo::kAlwaysShown},
    {"lag", CheckInfo::kFigures | CheckInfo::kMeasures | CheckInfo::kAlwaysShown},
    {"failovers", CheckInfo::kHasFailovers},
    {"groups", CheckInfo::kAlwaysShown},
    {"repair", CheckInfo::kAlwaysShown},
    {"revived-writes", 0, "applied a write that a read had ruled out"},
    {"responses", CheckInfo::kLimitsAll},
    {"servers", CheckInfo::kLimitsAll},
    {"time", CheckInfo::kUnfair | CheckInfo::kAlwaysShown},
    {"fault-model", CheckInfo::kUnfair},
    {"automatic-keys"},
    {"changed-files"},
    {"convergence"},
    {"damaged-nodes", CheckInfo::kListsUnread},
    {"data"},
    {"environment", CheckInfo::kAborts},
    {"final-operations", CheckInfo::kUnfair},
    {"functions"},
    {"interrupted", CheckInfo::kAborts},
    {"leader-faults"},
    {"log-stalls"},
    {"members"},
    {"missing-faults"},
    {"online"},
    {"points"},
    {"private-files"},
    {"replicas", CheckInfo::kOptional},
    {"requests"},
    {"rules", CheckInfo::kTestsRules | CheckInfo::kOptional},
    {"schedule"},
    {"schedule-steps"},
    {"sequences"},
    {"snapshots"},
    {"stops"},
    {"terms", CheckInfo::kOptional},
    {"unread-nodes"},
    {"workload"},
};

/// For a check without a row, such as a user's own, `name` is empty.
constexpr CheckInfo CheckNamed(std::string_view name) {
  for (const CheckInfo& row : kCheckInfos) {
    if (row.name == name) return row;
  }
  return {};
}

inline bool IsVacuityCheck(std::string_view check) {
  return CheckNamed(check).Has(CheckInfo::kVacuity);
}

/// A write that the final reads miss comes first, even if only one replica lacks it.
inline Severity SeverityOf(std::string_view check, std::string_view anomaly) {
  return CheckNamed(check).Has(CheckInfo::kReadsBack) ? Severity::kLostData : SeverityOf(anomaly);
}

}  // namespace cleave
