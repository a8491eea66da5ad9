// The unanswered transactions that may have made a gap. Most of them never happen, so a long
// history has many. Each gets the revisions that it can have made, which keeps a gap's choices few.
#pragma once

#include "checkers/mvcc/mvcc_gaps.h"

namespace cleave {

class MvccCauses {
 public:
  /// Every cause has this effect.
  static constexpr MvccEffect kAny = {kNone, kUnknownValue};

  /// Twins are requests that no answer can tell apart. The latest one that has been called stands
  /// for all, so it may happen `twins` times.
  struct Cause {
    MvccEffect effect = kAny;
    MvccSpan span = {};
    const MvccRequest* request = nullptr;
    uint32_t family = 0, twins = 0;
    uint32_t longer = kNone;  // the last cause before this one whose span ends later
  };

  /// The store is empty at revision `empty`.
  MvccCauses(const MvccLog& log, int64_t empty);

  const Cause& operator[](uint32_t i) const { return causes_[i]; }
  size_t families() const { return families_; }
  /// The causes with an effect that can have made a revision, the latest first; kNone at the end.
  uint32_t First(MvccEffect effect, int64_t revision) const;
  uint32_t Next(uint32_t cause, int64_t revision) const;

 private:
  uint32_t From(uint32_t cause, MvccEffect effect, int64_t revision) const;

  std::vector<Cause> causes_;  // by effect and by their first revision
  size_t families_ = 0;
};

}  // namespace cleave
