// Finds a cause for the changes of each gap: an unanswered request, or the end of a lease. A
// request happens at most once, so gaps and requests are matched by augmenting paths (Kuhn 1955).
#pragma once

#include <map>

#include "checkers/mvcc/mvcc_keys.h"

namespace cleave {

/// A key and its new value, by which unanswered requests are looked up. A put also has the effect
/// with kUnknownValue, and the delete of a range has the key kNone.
using MvccEffect = std::pair<MvccKey, ValueId>;
std::vector<MvccEffect> MvccEffectsOf(std::span<const MvccStep> steps);
/// The change of a gap that leaves the fewest requests to try. Values are mostly unique.
const MvccChange& MostTellingChange(const MvccRevision& gap);

class MvccGaps {
 public:
  MvccGaps(const MvccLog& log, const MvccLeases& leases, MvccKeys* keys);

  /// Call it while the keys are as the revision found them. Returns the changes of the gap. If only
  /// one request fits, they include its other changes.
  std::vector<MvccChange> Explain(const MvccRevision& gap);

 private:
  struct Branch {
    const MvccRequest* request = nullptr;
    bool then = true;

    std::span<MvccStep> steps() const { return then ? request->then : request->otherwise; }
  };

  bool Fits(const Branch& branch, const MvccRevision& gap);
  bool LeaseFits(const MvccRevision& gap);
  /// Whether the gap has, or may have, the deletion of a key that exists.
  bool Deletes(MvccKey key, const MvccRevision& gap);
  bool Match(size_t gap, std::set<const MvccRequest*>* tried);
  void Complete(const Branch& branch, const MvccRevision& gap, std::vector<MvccChange>* changes);
  /// The only request that can have made the gap, if there is just one.
  std::optional<Branch> Cause(const MvccRevision& gap);

  const MvccLog& log_;
  const MvccLeases& leases_;
  MvccKeys& keys_;
  std::map<MvccEffect, std::vector<Branch>> unanswered_;  // in call order
  std::vector<std::vector<Branch>> causes_;               // the possible ones of each gap
  std::vector<MvccChange> examples_;                      // a change of each gap
  std::map<const MvccRequest*, size_t> made_;
};

}  // namespace cleave
