// What the name of each anomaly means. Other code asks for a trait, and compares no names. A new
// anomaly needs a row in anomalies.cc, or the tidy test fails.
#pragma once

#include <cstdint>
#include <string_view>

namespace cleave {

/// The worst first.
enum class Severity : uint8_t { kLostData, kWrongData, kBrokenInvariant, kNoRecovery, kCrash };

struct AnomalyInfo {
  enum Trait : uint32_t {
    // What it shows.
    kLoss = 1 << 0,          // an acknowledged write is missing for good
    kGone = 1 << 1,          // the same, and it cites that write and the last read
    kStale = 1 << 2,         // a read has missed an acknowledged write
    kDivergence = 1 << 3,    // replicas at rest hold different data
    kStandstill = 1 << 4,    // the store has not served in time, as on a busy machine
    kStaysDown = 1 << 5,     // the same, although every fault was healed
    kForeignValue = 1 << 6,  // no write to this key can have stored the value
    kFailedWrite = 1 << 7,   // the same, except one that failed
    kPhenomenon = 1 << 8,    // of isolation, in the sense of Adya
    kNeedsClock = 1 << 9,    // a cycle that needs real time or the order of a session
    kProvenLate = 1 << 10,   // a final read may prove it long after its cause

    // What else can cause it.
    kMayConverge = 1 << 11,   // too short a wait for an eventually consistent store
    kByOldData = 1 << 12,     // data from before the run, whichever keys clients have read
    kByCachedKeys = 1 << 13,  // a server that hands out automatic keys from a cache
    kByStaleRead = 1 << 14,   // a bug that gives old answers, or one that loses writes
    kByLostWrite = 1 << 15,   // a bug that loses writes
    kFollowsLoss = 1 << 16,   // a loss in the same run, which then gives the finding its id
    kFollowsAny = 1 << 17,    // the same for any earlier anomaly of the data
  };

  std::string_view name;
  uint32_t traits = 0;
  /// Bits of AnomalyFamily. Released ids depend on them, so they do not follow from the traits.
  unsigned families = 0;
  Severity severity = Severity::kWrongData;
  /// The field's term, if that is not the name. A finding has the families of its kind's row.
  std::string_view kind = {};
  /// Of a cycle of dependencies: the row of its shape, by which findings are named.
  std::string_view shape = {};

  /// Whether it has one of these traits.
  bool Has(uint32_t any) const { return (traits & any) != 0; }
};

/// The row of a name, or of a kind such as "lost write". A name without a row, such as one of a
/// user's own check, counts as wrong data, and its `name` is empty.
AnomalyInfo AnomalyNamed(std::string_view name);

/// Smaller for a shape that a weaker level of isolation forbids; SIZE_MAX if it is no cycle.
size_t RankOfShape(const AnomalyInfo& anomaly);

inline Severity SeverityOf(std::string_view anomaly) { return AnomalyNamed(anomaly).severity; }
inline bool IsCrash(std::string_view anomaly) { return SeverityOf(anomaly) == Severity::kCrash; }
inline bool IsStandstill(std::string_view anomaly) {
  return AnomalyNamed(anomaly).Has(AnomalyInfo::kStandstill);
}

/// A loss may stand for more writes than it cites. This key of its detail then has the call of the
/// latest one, because a cause must explain that one too.
inline constexpr char kLatestLostWrite[] = "latest-write";

}  // namespace cleave
