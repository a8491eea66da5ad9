// Notices the final reads that miss an acknowledged write, so that the run can repeat them until
// the store has settled. It knows registers, sets and lists of numbers. It blames no store: the
// checkers judge the repeated reads.
#pragma once

#include <map>
#include <set>
#include <unordered_map>

#include "harness/history/event.h"
#include "harness/run/operation_spec.h"

namespace cleave {

class MissedWrites {
 public:
  /// `fresh_reads`: the store promises that a read shows all earlier writes.
  explicit MissedWrites(bool fresh_reads) : fresh_reads_(fresh_reads) {}
  bool fresh_reads() const { return fresh_reads_; }

  /// Takes every event of a client. `final`: all writes are over.
  void Take(const Event& event, bool final);
  /// Whether the completion of a read lacks an acknowledged write.
  bool Misses(const Event& read) const;
  /// The final reads that have missed a write since the last call, each once.
  std::vector<Op> TakeReads();
  /// When a final read first missed a write; 0 if none has.
  int64_t first_miss() const { return first_miss_; }

 private:
  struct Key {
    /// The acknowledged values that may be the last one, with the times of their completions.
    std::vector<std::pair<int64_t, int64_t>> last;
    std::set<int64_t> unknown;      // values of unknown outcome
    std::vector<int64_t> elements;  // that were acknowledged
    int64_t written_at = 0;

    void Acknowledge(int64_t value, int64_t called, int64_t now);
    void Saw(int64_t value, int64_t called, int64_t now);
    bool IsMissedBy(const Json& result) const;
  };
  void ForgetOldKeys(int64_t now);

  const bool fresh_reads_;
  std::unordered_map<int32_t, std::pair<Op, int64_t>> open_;  // by process, with their times
  std::unordered_map<std::string, Key> keys_;
  std::map<std::string, Op> reads_;
  int64_t forgotten_until_ = 0, first_miss_ = 0;
};

}  // namespace cleave
