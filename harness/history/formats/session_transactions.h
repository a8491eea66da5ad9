// Builds histories from formats that record transactions over registers by session, without times:
// Plume, AWDIT, dbcop, Cobra. Each session becomes a process. A history is a sequence, so the
// sessions take turns, transaction by transaction. This order means nothing, and therefore
// History::real_time() is false.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

class SessionTransactions {
 public:
  explicit SessionTransactions(EventCollector* collector) : collector_(collector) {}

  /// Returns the number of a new session, from 0. The transactions of a session follow each other
  /// in the order of their Begin.
  uint32_t NewSession() { return sessions_++; }
  /// Begins a transaction and returns its number. `line` is where it begins, for messages.
  uint32_t Begin(uint32_t session, size_t line);
  void Abort(uint32_t transaction) { transactions_[transaction].committed = false; }
  /// Micro-operations of several transactions may be interleaved. Reading kNull means that the key
  /// had no value.
  void Read(uint32_t transaction, ValueId key, ValueId value) {
    accesses_.push_back({transaction, key, value, false});
  }
  void Write(uint32_t transaction, ValueId key, ValueId value) {
    accesses_.push_back({transaction, key, value, true});
  }
  size_t transactions() const { return transactions_.size(); }

  /// Call this after all reads and writes: a read of 0 from a key to which nobody writes 0 becomes
  /// a read of the initial value.
  void ZeroIsInitial();
  /// Hands the history to the collector. These formats do not record invocations, so the input of
  /// an operation is its output.
  void Finish();

 private:
  struct Transaction {
    uint32_t session;
    bool committed;
    size_t line;
  };
  struct Access {
    uint32_t transaction;
    ValueId key, value;
    bool write;
  };
  std::vector<uint32_t> TurnByTurn() const;

  EventCollector* collector_;
  uint32_t sessions_ = 0;
  std::vector<Transaction> transactions_;
  std::vector<Access> accesses_;
};

/// Calls visit(text, line) for each line, also for a last line without a newline. `lines` is the
/// number of lines before the pending text.
template <class Visit>
void ForEachLine(TextSource* source, size_t lines, Visit visit) {
  do {
    for (;;) {
      const std::string_view text = source->pending();
      const size_t end = text.find('\n');
      if (end == std::string_view::npos) break;
      visit(text.substr(0, end), ++lines);
      source->Consume(end + 1);
    }
  } while (source->Load());
  if (!source->pending().empty()) visit(source->pending(), lines + 1);
}

}  // namespace cleave
