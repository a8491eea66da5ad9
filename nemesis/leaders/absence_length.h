// How many writes an absent node misses. Stores take snapshots after a number of entries, and a
// storm of snapshots learns that number, so that its absences are no longer than they must be.
#pragma once

#include <algorithm>

namespace cleave {

class AbsenceLength {
 public:
  /// The longest passes the usual thresholds of 8,192 and 10,000 entries.
  static constexpr int kShortest = 300, kLongest = 19'200;

  /// A marker shows a snapshot only after the node's return. The disks show one at once.
  AbsenceLength(bool learns, bool by_marker) : learns_(learns), by_marker_(by_marker) {}

  /// Whether an absence is over after so many writes. `shown`: it has led to a snapshot.
  bool Suffices(int written, bool shown) const {
    if (written < usual_) return false;
    // The first snapshot may have been due early in its absence.
    return shown || by_marker_ || !learns_ || written >= (known_ ? 2 * usual_ : kLongest);
  }

  /// Takes the outcome of an absence, once it is known. `timed_out`: the store was too slow for it.
  void Learn(int written, bool shown, bool timed_out) {
    if (known_ || !learns_) return;
    if (shown) {
      known_ = true;
      if (!by_marker_) usual_ = std::max(usual_, written);
    } else if (timed_out || written >= kLongest) {
      learns_ = false;
      usual_ = kShortest;
    } else if (by_marker_) {
      usual_ = std::min(2 * usual_, kLongest);
    }
  }

 private:
  bool learns_;
  const bool by_marker_;
  bool known_ = false;
  int usual_ = kShortest;
};

}  // namespace cleave
