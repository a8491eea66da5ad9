// When each lease can have ended. A lease ends once, by a revocation or when it expires, and that
// deletes all of its keys in one revision.
#pragma once

#include "checkers/mvcc/mvcc_log.h"

namespace cleave {

class MvccLeases {
 public:
  /// Reports leases that were lost, or that came back after their end.
  explicit MvccLeases(const MvccLog& log);

  /// Whether the end of the lease can have made one of these revisions.
  bool MayEnd(int64_t lease, int64_t first, int64_t last) const;
  /// The ok revocation of a lease, or nullptr.
  const MvccRequest* Revocation(int64_t lease) const;

 private:
  struct Lease {
    const MvccRequest *grant = nullptr, *revocation = nullptr;  // ok ones
    const MvccRequest* denial = nullptr;  // the first to return that did not find the lease
    const MvccRequest* use = nullptr;     // the last to be called that found it
    Position first_revoke = kNever;       // the first call of one that may have happened
    int64_t used_until = 0;               // the last revision that attached a key
  };

  void Take(const MvccRequest& request, int64_t id);
  /// Whether it can have ended before this operation returned.
  bool MayEndBefore(const Lease& lease, uint32_t operation) const;
  void Revived(int64_t id, const MvccRequest& end, const MvccRequest& use) const;

  const MvccLog& log_;
  std::map<int64_t, Lease> leases_;
  bool clocks_are_right_ = true;
};

}  // namespace cleave
