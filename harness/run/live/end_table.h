// The table of a run's end while the run goes on: what must be in each key, and which reads have
// missed that or have differed. It tells the run what to wait for. The judge fills the same rows
// from the history: see checkers/run/final_table.h.
#pragma once

#include <map>
#include <unordered_map>

#include "harness/history/event.h"
#include "harness/run/operation_spec.h"
#include "workloads/types/key_end.h"

namespace cleave {

/// Tells reads apart.
std::string NameOfCall(const std::string& f, const Json& key, const Json& value);

class EndTable {
 public:
  EndTable(DataForm form, LaterWrites later) : form_(form), later_(later) {}
  DataForm form() const { return form_; }

  /// Takes every event of a client. `final`: the main phase is over.
  void Take(const Event& event, bool final);
  /// Whether an ok answer to a read lacks an acknowledged write.
  bool Misses(const Op& read, const Json& answer) const;
  /// Equal for answers that show the same data.
  int64_t DigestOf(const Op& read, const Json& answer) const;
  /// The final reads that have missed a write or have differed since the last call, each once. With
  /// `all`, also the others.
  std::vector<Op> TakeOpenReads(bool all = false);
  /// When a final read first missed a write; 0 if none has.
  int64_t first_miss() const { return first_miss_; }

  /// From now on, only later writes count as missed, and TakeReadsOfWrites has their reads.
  void BeginLastWrites(int64_t now, LaterWrites later);
  /// Takes a completed operation. `called` is a time of the run, like that of `done`.
  void Take(const Op& op, const Event& done, int64_t called);
  /// The numbers in this answer are at rest: see KeyEnd::RestsAt.
  void Rest(const Op& read, const Json& answer);
  /// The reads that show the writes which were acknowledged since the last call, each once.
  std::vector<Op> TakeReadsOfWrites();
  bool has_read() const { return has_read_; }

 private:
  struct FinalRead {
    Op op;
    int64_t digest;
    bool open = false;
  };

  KeyEnd& Row(int64_t key);
  void TakeFinalRead(const Op& op, const Event& done);
  void ForgetOldChanges(int64_t now);

  DataForm form_;
  LaterWrites later_;
  std::unordered_map<int32_t, std::pair<Op, int64_t>> open_;  // by process, with their times
  std::unordered_map<int64_t, KeyEnd> keys_;
  std::map<std::string, FinalRead> final_reads_;
  std::map<std::string, Op> reads_of_writes_;
  std::optional<int64_t> last_writes_;  // when they began
  size_t changes_ = 0;                  // since old ones were last forgotten
  int64_t first_miss_ = 0, forgotten_until_ = 0;
  bool has_read_ = false;
};

}  // namespace cleave
