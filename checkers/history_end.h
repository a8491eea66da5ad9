// What the eventual checkers share: the reads by which a key must have converged, the keys that
// lack such reads, and the keys that converged only after another write.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "checkers/findings.h"

namespace cleave {

class HistoryEnd {
 public:
  HistoryEnd(const History& history, const CheckOptions& options);

  /// The final reads among the operations of one key, in call order. They are those of FinalReads,
  /// and each other result that a replica has returned after kOverdueMark. Call it once for each
  /// key. A prefix has none. O(operations).
  std::vector<uint32_t> ReadsOf(std::span<const uint32_t> operations);
  /// Lists the written keys for which ReadsOf found nothing as not checked. If their final reads
  /// have failed, a valid result becomes unknown.
  void NoteUnreadKeys(CheckResult* result) const;

  /// Whether the key is in kCaughtUpMark.
  bool CaughtUp(KeyId key) const;
  /// Reports such a key, in place of its loss or divergence. The last of the `operations` is a
  /// final read that was behind.
  static void ReportStall(std::initializer_list<uint32_t> operations, Findings* findings);

  /// Whether the history has the final phase of a run.
  bool has_phase() const { return phase_ != kNever; }

 private:
  const History& history_;
  const bool prefix_, marks_;
  const Position phase_;
  Position overdue_ = kNever;
  std::set<Json> caught_up_;
  uint64_t written_ = 0, unreadable_ = 0, unasked_ = 0;  // keys
};

}  // namespace cleave
