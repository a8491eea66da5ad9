// Guesses which values the crashed pops of a stack have taken. A value that no completed pop took
// may have a deadline, by which it must have left. The pop that was called first gets the most
// urgent value, and so on. If that guess fails somewhere, further values get deadlines.
#pragma once

#include <vector>

#include "checkers/queue/passages.h"

namespace cleave {

/// After some event from `from` on and before `until`, none of these values may be inside.
struct NeededGap {
  Position from, until;
  std::vector<Passage> values = {};  // in the order of put_ret
};

class CrashedPops {
 public:
  /// Changes the `take_call` of values in `passages`, which must outlive it. O(n log n).
  CrashedPops(const ObjectHistory& object, Passages* passages);

  /// Gives out the crashed pops by the present deadlines.
  void Assign();
  /// Sets the deadlines that open a gap. Of the places where the crashed pops are enough for that,
  /// it takes the first, which needs the fewest. Returns false if there is none.
  bool Open(const NeededGap& gap);

 private:
  struct Leftover {
    uint32_t put;       // Passage::put, by which they are sorted
    uint32_t value;     // in Passages::values
    Position deadline;  // the last event that may be the call of its pop; kNever: it may stay
  };
  bool MeetsDeadlines(const std::vector<Leftover>& leftovers) const;

  Passages& passages_;
  std::vector<Position> calls_;  // of the crashed pops
  std::vector<Leftover> leftovers_;
};

}  // namespace cleave
