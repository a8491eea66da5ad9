// See anomalies.h.
#include "harness/history/anomalies.h"

#include <algorithm>
#include <string>
#include <unordered_map>

#include "harness/history/verdict.h"

namespace cleave {
namespace anomaly_table {
namespace {

using enum AnomalyInfo::Trait;
using enum Severity;

constexpr unsigned kLoses = kLosesWrites, kWrong = kAnswersWrongly, kIsolation = kBreaksIsolation;
/// What all have in common that miss something at the end of a run.
constexpr uint32_t kMissing = kProvenLate | kMayConverge | kByLostWrite;

/// A name that ends with a hyphen stands for all that begin with it.
constexpr AnomalyInfo kRows[] = {
    // Losses. A torn value explains those that come with it.
    {"lost", kLoss | kGone | kMissing, 0, kLostData, "lost write"},
    {"lost-write", kLoss | kMissing, kLoses, kLostData, "lost write"},
    {"lost-append", kLoss | kMissing, kLoses, kLostData},
    {"rpo-exceeded", 0, 0, kLostData},
    {"torn-value", 0, 0, kLostData},
    {"lost-lease", kMissing},
    {"wrong-final-read", kMayConverge | kByLostWrite, kLoses},
    {"resurrected", kProvenLate | kMayConverge},
    {"stalled", kProvenLate, kLoses},
    {"max-lag"},

    // Replicas and the audit.
    {"diverged", kDivergence | kMissing | kByOldData | kFollowsAny, kLoses},
    {"stuck-replica", kDivergence | kFollowsAny, kLoses},
    {"changed-by-restart", kByLostWrite | kFollowsAny, kLoses},
    {"backup-differs"},
    {"corrupt"},
    {"state-differs", kByOldData, 0, kBrokenInvariant},
    {"position-went-back", 0, 0, kBrokenInvariant},
    {"term-went-back", 0, 0, kBrokenInvariant},
    {"two-leaders", 0, 0, kBrokenInvariant},
    {"rule-broken", 0, 0, kBrokenInvariant},
    {"assertion-failed", 0, 0, kBrokenInvariant},

    // A user's commands.
    {"check-failed", 0, 0, kBrokenInvariant},
    {"command-failed", 0, 0, kBrokenInvariant},
    {"missing-sync", 0, 0, kBrokenInvariant},
    {"torn-write", 0, 0, kBrokenInvariant},
    {"not-atomic", 0, 0, kBrokenInvariant},
    {"ignored-sync-error", 0, 0, kBrokenInvariant},
    {"mishandled-error", 0, 0, kBrokenInvariant},
    {"bad-recovery", 0, 0, kBrokenInvariant},

    // Liveness.
    {"did-not-recover", kStandstill | kStaysDown, 0, kNoRecovery},
    {"majority-unavailable", kStandstill, 0, kNoRecovery},
    {"rto-exceeded", 0, 0, kNoRecovery},
    {"crashed", 0, 0, kCrash},

    // Registers and sessions.
    {"stale-read", kStale | kByStaleRead | kFollowsLoss, kWrong, kWrongData, "stale read"},
    {"non-linearizable", kByStaleRead | kFollowsLoss, kLoses | kWrong},
    {"read-of-unwritten", kForeignValue, kWrong},
    {"read-of-failed-write", kForeignValue | kFailedWrite, kWrong},
    {"revived-write", 0, kWrong},
    {"cas-of-unwritten", 0, kWrong},
    // Two cas succeeded from the same value, so the second overwrote the result of the first.
    {"double-cas", 0, 0, kWrongData, "lost update"},
    {"cas-cycle", 0, kWrong},
    {"shared-etag"},
    {"future-read", 0, kWrong},
    {"cycle", 0, kWrong},
    {"causal-reverse", kByStaleRead, kWrong},
    {"trailing-nil", kByStaleRead, kWrong},
    {"stale-write"},
    {"aborted-read"},
    {"monotonic-reads"},
    {"read-your-writes"},
    {"no-"},

    // Cycles of transactions. The shapes begin with the one that the weakest level forbids.
    {"G0", kPhenomenon, kIsolation, kWrongData, "", "G0"},
    {"G1c", kPhenomenon, kIsolation, kWrongData, "", "G1c"},
    {"lost-update", kPhenomenon | kMissing, kWrong | kIsolation, kWrongData, "lost update",
     "lost-update"},
    {"G-cursor", kPhenomenon, kIsolation, kWrongData, "", "G-cursor"},
    {"fractured-read", 0, kIsolation, kWrongData, "", "fractured-read"},
    {"G-single", kPhenomenon, kIsolation, kWrongData, "", "G-single"},
    {"G-single-item", kPhenomenon, kIsolation, kWrongData, "", "G-single"},
    {"G-nonadjacent", kPhenomenon, kIsolation, kWrongData, "", "G-nonadjacent"},
    {"G-nonadjacent-item", kPhenomenon, kIsolation, kWrongData, "", "G-nonadjacent"},
    {"G2", kPhenomenon, kIsolation, kWrongData, "", "G2"},
    {"G2-item", kPhenomenon, kIsolation, kWrongData, "", "G2"},

    // Other anomalies of transactions, and their kinds.
    {"G1a", kPhenomenon, kWrong | kIsolation},
    {"G1b", kPhenomenon, kIsolation},
    {"OTV", kPhenomenon},
    {"PMP", kPhenomenon},
    {"internal", 0, kWrong | kIsolation},
    {"dirty-update", 0, kIsolation},
    {"long-fork", 0, kIsolation},
    {"phantom", 0, kIsolation},
    {"read-only anomaly", 0, kIsolation},
    {"read-skew", 0, kIsolation},
    {"write-skew", 0, kIsolation},
    {"wrong-total", 0, kIsolation},
    {"negative-value", 0, kIsolation},
    {"nil-balance", 0, kIsolation},
    {"incompatible-order", kByLostWrite, kLoses | kWrong},
    {"cyclic-versions", kByStaleRead, kWrong},
    {"duplicate-elements", 0, kWrong},
    {"unwritten", 0, kWrong},
    {"missed-own-write"},
    {"non-"},
    {"unexpected-key"},
    {"wrong-balance"},

    // SQL.
    {"duplicate-key"},
    {"false-duplicate"},
    {"broken-lock"},
    {"missed-row"},
    {"torn-commit"},
    {"unreadable-row"},
    {"wrong-count"},
    {"wrong-row"},
    {"wrong-values"},

    // Sets, queues, counters and locks.
    {"stale", 0, 0, kWrongData, "stale read"},
    {"unlisted", kStale | kByStaleRead | kByLostWrite, kWrong},
    {"still-listed", kStale | kByStaleRead | kByLostWrite, kWrong},
    {"endless-listing"},
    {"duplicated", 0, 0, kWrongData, "duplicate"},
    {"never-ran", kByLostWrite | kProvenLate, 0, kLostData, "job that never ran"},
    {"ran-twice", kByLostWrite, 0, kWrongData, "job that ran twice"},
    {"duplicates", kByLostWrite, kWrong},
    {"unexpected", 0, kWrong},
    {"incomparable-reads", kByStaleRead, kWrong},
    {"reordered", kByLostWrite, kWrong},
    {"not-empty", 0, kWrong},
    {"revived", 0, kWrong},
    {"order-by-errors", 0, kWrong},
    {"value-reorders", kByCachedKeys | kByLostWrite, kWrong},
    {"value-reorders-perclient", kByCachedKeys},
    {"below-bounds", kByStaleRead, kLoses | kWrong},
    {"above-bounds", 0, kWrong},
    {"two-holders", kByLostWrite, kWrong, kWrongData, "two holders"},
    {"old-token", kByLostWrite, kWrong},
    {"future"},
    {"held-by-too-many"},
    {"not-held"},

    // Logs.
    {"duplicate", kByLostWrite, kWrong},
    {"inconsistent-offsets", kByLostWrite, kLoses | kWrong},
    {"poll-skip"},
    {"int-poll-skip"},
    {"nonmonotonic-poll"},
    {"int-nonmonotonic-poll"},
    {"nonmonotonic-send"},
    {"int-nonmonotonic-send"},
    {"precommitted-read"},
    {"reordered-send"},
    {"torn-transaction", kByLostWrite, kWrong | kIsolation, kLostData},
    {"consumed-twice", kByLostWrite, kWrong},
    {"never-consumed", kByLostWrite, kWrong},

    // Revisions, leases and watches.
    {"applied-twice"},
    {"conflicting-revision"},
    {"duplicate-revision"},
    {"failed-write-visible"},
    {"key-outlived-lease"},
    {"read-of-compacted"},
    {"revision-regressed"},
    {"revived-lease"},
    {"unexplained-change"},
    {"watch-"},
    {"wrong-condition"},
    {"wrong-metadata"},
    {"wrong-range"},

    // Migrations.
    {"half-transaction"},
    {"invented"},
    {"missing-table"},
    {"not-a-snapshot"},
    {"refused-insert"},
    {"source-"},
};

AnomalyInfo RowOf(std::string_view name) {
  // The digest of a night asks for each pair of a run's anomalies.
  static const auto kByName = [] {
    std::unordered_map<std::string_view, const AnomalyInfo*> rows;
    for (const AnomalyInfo& row : kRows) rows.emplace(row.name, &row);
    return rows;
  }();
  if (const auto row = kByName.find(name); row != kByName.end()) return *row->second;
  AnomalyInfo found;
  for (const AnomalyInfo& row : kRows) {
    if (row.name.ends_with('-') && name.starts_with(row.name)) found = row;
  }
  return found;
}

}  // namespace
}  // namespace anomaly_table

AnomalyInfo AnomalyNamed(std::string_view name) {
  std::string word(name);
  std::ranges::replace(word, ' ', '-');
  for (const std::string_view clock : {"-realtime", "-process"}) {
    if (!word.ends_with(clock)) continue;
    // Such a cycle has a read that is too old, whatever its shape.
    const AnomalyInfo cycle = anomaly_table::RowOf(word.substr(0, word.size() - clock.size()));
    return {.name = cycle.name,
            .traits = cycle.traits | AnomalyInfo::kNeedsClock | AnomalyInfo::kByStaleRead,
            .families = kAnswersWrongly,
            .shape = cycle.shape};
  }
  const AnomalyInfo row = anomaly_table::RowOf(word);
  return row.name.empty() ? anomaly_table::RowOf(name) : row;
}

size_t RankOfShape(const AnomalyInfo& anomaly) {
  if (anomaly.shape.empty()) return SIZE_MAX;
  const auto& rows = anomaly_table::kRows;
  return std::ranges::find(rows, anomaly.shape, &AnomalyInfo::name) - std::begin(rows);
}

}  // namespace cleave
