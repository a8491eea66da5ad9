// The requests of the workload mvcc, apart from watches. They name revisions and leases that
// answers have shown, so that conditions often hold and old revisions often exist.
#pragma once

#include <map>
#include <set>

#include "harness/run/workload.h"

namespace cleave {

/// What the answers of a run have shown.
struct MvccKnowledge {
  int64_t newest = 0;       // the highest revision
  int64_t last_delete = 0;  // the highest revision that deleted a key
  int64_t compacted = 0;    // the highest revision at which a compaction was asked for, or seen
  std::map<std::string, Json> entries = {};  // the newest of each key
  struct Lease {
    int64_t id = 0, granted = 0, ttl = 0;  // a time, and seconds
  };
  std::vector<Lease> leases = {};
  std::set<std::string> served = {};  // the functions that were ok

  void TakeEntry(const Json& entry);
  void TakeAnswer(const Op& op, const Json& answer, int64_t time);
  void TakeCall(const Op& op, int64_t time);
};

class MvccRequests {
 public:
  /// The seed chooses the number of keys, and how often each kind of request is made.
  MvccRequests(const WorkloadOptions& options, bool compacts, bool old_reads);

  /// `n` differs from call to call, and makes the values unique.
  Op Any(const MvccKnowledge& known, int64_t n, Random& random) const;
  Op Read(const MvccKnowledge& known, bool local, Random& random) const;
  /// Each has the field "key", and a range also "end".
  Json Key(Random& random) const;
  Json Range(Random& random) const;
  static Json AllKeys() { return {{"key", "k"}, {"end", "l"}}; }
  /// A put's value: the `step`th of operation `n`.
  static int64_t Value(int64_t n, int64_t step = 0) { return 10 * n + step; }

 private:
  enum Kind { kPut, kDelete, kDeleteRange, kGet, kLocalGet, kTransact, kLease, kCompact, kKinds };

  static Json Put(Json key, int64_t value, const MvccKnowledge& known, Random& random);
  Op Transaction(const MvccKnowledge& known, int64_t n, Random& random) const;
  Json Branch(const MvccKnowledge& known, int64_t first_value, Random& random) const;

  std::vector<std::string> keys_;  // in order
  int64_t weights_[kKinds] = {};
  const int64_t most_steps_;
  const bool old_reads_;
};

}  // namespace cleave
