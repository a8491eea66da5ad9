// Finds a cause for the changes of each gap: an unanswered request, or the end of a lease. A
// request happens at most once, so gaps and requests are matched by augmenting paths (Kuhn 1955).
#pragma once

#include "checkers/mvcc/mvcc_keys.h"

namespace cleave {

class MvccGaps {
 public:
  MvccGaps(const MvccLog& log, const MvccLeases& leases, MvccKeys* keys);

  /// Call it while the keys are as the revision found them. If only one request fits, its other
  /// changes are added to `gap`.
  void Explain(int64_t revision, MvccRevision* gap);

 private:
  struct Branch {
    const MvccRequest* request = nullptr;
    const std::vector<MvccStep>* steps = nullptr;
  };

  bool Fits(const Branch& branch, int64_t revision, const MvccRevision& gap);
  bool LeaseFits(int64_t revision, const MvccRevision& gap);
  /// Whether the gap has, or may have, the deletion of a key that exists.
  bool Deletes(std::string_view key, int64_t revision, const MvccRevision& gap);
  bool Match(size_t gap, std::set<const MvccRequest*>* tried);
  void Complete(const Branch& branch, int64_t revision, MvccRevision* gap);

  const MvccLog& log_;
  const MvccLeases& leases_;
  MvccKeys& keys_;
  /// By key and value, in call order. Deletes have kNoValue, and those of ranges the key "".
  std::map<std::pair<std::string_view, uint32_t>, std::vector<Branch>> unanswered_;
  std::vector<std::vector<Branch>> causes_;  // the possible ones of each gap
  std::vector<MvccChange> examples_;         // a change of each gap
  std::map<const MvccRequest*, size_t> made_;
};

}  // namespace cleave
