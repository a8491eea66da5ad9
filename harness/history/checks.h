// What the name of each check means for those who show or weigh its result. A check of a run does
// not compile without a row here. A checker needs one only if it does not simply judge the data.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/history/anomalies.h"

namespace cleave {

struct CheckInfo {
  enum Trait : uint32_t {
    // What its result is.
    kCountsOnly = 1 << 0,    // it counts operations and faults, and judges no data
    kFigures = 1 << 1,       // its reason has only figures
    kVacuity = 1 << 2,       // it says whether the run has tested anything
    kRecovery = 1 << 3,      // it says whether the store served again at the end
    kReadsBack = 1 << 4,     // it counts the acknowledged writes that the final reads miss
    kComparesRows = 1 << 5,  // its reason counts the rows that a migration has damaged
    kPerKey = 1 << 6,        // its data counts the keys that are not linearizable
    kCitesHints = 1 << 7,    // it sees only the end, and its operations may all be innocent
    kUnfair = 1 << 8,        // if it is unknown, the run was no fair test

    kListsUnread = 1 << 14,  // what it leaves out is the data of nodes or groups
    kOptional = 1 << 15,     // a target file or an option decides whether a run has it
    // How it is shown.
    kLeads = 1 << 9,          // it explains the results of the checkers, so it stands before them
    kAlwaysShown = 1 << 10,   // a screen has its reason, also if it has passed
    kLimitsAll = 1 << 11,     // its notes and its warning limit what any verdict means
    kHasFailovers = 1 << 12,  // its data has the table of failovers
    kMeasures = 1 << 13,      // without a "limit-ms" in its data it passes whatever it measures
  };

  std::string_view name;
  uint32_t traits = 0;
  /// What its failure means, as the end of a sentence on the store. May be empty.
  std::string_view consequence = {};

  /// Whether it has one of these traits.
  constexpr bool Has(uint32_t any) const { return (traits & any) != 0; }
};

inline constexpr CheckInfo kCheckInfos[] = {
    // Checkers.
    {"linearizable", CheckInfo::kPerKey},
    {"migration", CheckInfo::kComparesRows},
    {"stats", CheckInfo::kCountsOnly | CheckInfo::kFigures},
    {"availability", CheckInfo::kCountsOnly | CheckInfo::kFigures | CheckInfo::kMeasures},
    {"vacuous", CheckInfo::kCountsOnly | CheckInfo::kVacuity},

    // Checks of a run.
    {"recovery", CheckInfo::kRecovery, "did not recover"},
    {"majorities", 0, "stopped serving"},
    {"crashes", 0, "crashed"},
    {"audit", CheckInfo::kCitesHints | CheckInfo::kListsUnread | CheckInfo::kOptional,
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
    {"fault-model", CheckInfo::kUnfair},
    {"automatic-keys"},
    {"changed-files"},
    {"convergence"},
    {"damaged-nodes", CheckInfo::kListsUnread},
    {"data"},
    {"environment"},
    {"final-operations", CheckInfo::kUnfair},
    {"functions"},
    {"interrupted"},
    {"leader-faults"},
    {"log-stalls"},
    {"members"},
    {"missing-faults"},
    {"online"},
    {"points"},
    {"private-files"},
    {"replicas", CheckInfo::kOptional},
    {"requests"},
    {"rules", CheckInfo::kOptional},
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

/// A write that the final reads miss comes first, even if only one replica lacks it.
inline Severity SeverityOf(std::string_view check, std::string_view anomaly) {
  return CheckNamed(check).Has(CheckInfo::kReadsBack) ? Severity::kLostData : SeverityOf(anomaly);
}

}  // namespace cleave
