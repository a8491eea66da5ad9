// When each lease can have ended. A lease ends once, by a revocation or when it expires, and that
// deletes all of its keys in one revision. In a report, only revocations end a lease, and each
// may do so, because a report does not say whether a lease exists.
#pragma once

#include "checkers/mvcc/mvcc_log.h"

namespace cleave {

struct MvccLeaseEnd {
  const MvccRequest* request = nullptr;  // it revoked the lease, or did not find it
  int64_t revision = INT64_MAX;          // the keys of the lease are gone from here on
};

class MvccLeases {
 public:
  /// Reports leases that were lost, or that came back after their end.
  explicit MvccLeases(const MvccLog& log);

  /// Whether the end of the lease can have made one of these revisions, if it has had so many
  /// `ends` without an answer before.
  bool MayEnd(MvccLease lease, int64_t first, int64_t last, size_t ends = 0) const;
  /// An ok revocation that can have made one of these revisions, or nullptr.
  const MvccRequest* RevocationIn(MvccLease lease, int64_t first, int64_t last) const;
  /// When the lease had ended for good, if an answer shows that.
  MvccLeaseEnd End(MvccLease lease) const {
    return lease == kUnknownLease ? MvccLeaseEnd() : leases_[lease].end;
  }

 private:
  struct Lease {
    const MvccRequest* grant = nullptr;           // an ok one
    std::vector<const MvccRequest*> revocations;  // the ok ones
    std::vector<Position> unanswered;             // the calls of the revocations without an answer
    const MvccRequest* denial = nullptr;          // the first to return that did not find the lease
    const MvccRequest* use = nullptr;             // the last to be called that found it
    MvccLeaseEnd end;
    Position first_revoke = kNever;  // the first call of one that may have happened
    int64_t used_until = 0;          // the last revision that attached a key
  };

  void Take(const MvccRequest& request, MvccLease id);
  void FindEnds();
  /// Whether it can have ended before this operation returned.
  bool MayEndBefore(const Lease& lease, uint32_t operation) const;
  void Revived(MvccLease id, const MvccRequest& end, const MvccRequest& use) const;

  const MvccLog& log_;
  std::vector<Lease> leases_;
  std::vector<std::pair<Position, Position>> wrong_clocks_;  // from when until when
};

}  // namespace cleave
