// The table of a recorded run's end. For each key that a final read has returned, it has what must
// be there, and what each replica has shown last. `lost` and `diverged` are queries of it.
#pragma once

#include <map>
#include <optional>

#include "checkers/run/loss_claim.h"
#include "harness/history/final_replicas.h"
#include "harness/history/verdict.h"
#include "workloads/types/key_end.h"

namespace cleave {

struct ReplicaEnd {
  uint32_t read;
  HistoryView value;
  std::string node;  // whose data the read shows; "" if the history names no nodes
  /// Whether it is the last read that the node was asked, and the last one that shows its data.
  /// These may differ, because a follower may pass a read on.
  bool last_asked, last_shown;
};

struct FinalKey {
  KeyEnd must;
  std::vector<ReplicaEnd> ends;  // The last read comes first.
};

/// What the run has promised, and how long it had to wait for that.
struct RulesOfEnd {
  DataForm form = DataForm::kKeys;
  LaterWrites later = LaterWrites::kThatSawIt;
  bool converges = false;  // Any delete may win, and the checker compares the replicas.
  /// Nanoseconds after which a write that all replicas lack is lost, and after which a replica that
  /// lacks one has diverged.
  int64_t until_lost = 0, until_diverged = 0;
};

class FinalTable {
 public:
  /// It refers to its arguments. O(micro-operations).
  FinalTable(const History& history, const FinalReplicas& replicas, const RulesOfEnd& rules);

  /// Keys that each node's last read finds absent. If there are none, registers that have settled
  /// on a value which was there before an acknowledged write began.
  std::optional<CheckResult> LostKeys() const;
  /// All last reads agree on a list that lacks an acknowledged element, or on a value that an
  /// acknowledged cas or transaction has read and replaced.
  std::optional<CheckResult> LostLastWrites() const;
  /// The first register whose last read on each node shows a replaced value: the `initial` one, one
  /// that a cas has replaced, or one that its own session has overwritten. Values must be unique.
  std::optional<Anomaly> ReplacedValue(ValueId initial) const;
  /// Replicas that end without a write that another one shows, or with another value. The result is
  /// unknown if their last reads came too early, and the store may lag.
  std::optional<CheckResult> Divergence() const;

  /// False if the run has a function whose effect is unknown. The table is then empty.
  bool decoded() const { return decoded_; }

 private:
  void AddFinalReads();
  std::vector<KeyChange> Missed(const FinalKey& key, const ReplicaEnd& end,
                                LaterWrites later) const;
  template <class Counts>
  std::vector<MissingWrite> MissingEverywhere(LaterWrites later, const Counts& counts) const;

  const History& history_;
  const FinalReplicas& replicas_;
  const RulesOfEnd& rules_;
  std::map<int64_t, FinalKey> keys_;
  bool decoded_ = true;
};

}  // namespace cleave
