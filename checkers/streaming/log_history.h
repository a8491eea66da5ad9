// LogHistory reads the sends and polls of Kafka-style logs. It collects the messages, their offsets
// and the messages of each operation in order; log.cc and the functions below judge them.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <span>
#include <string>
#include <vector>

#include "checkers/findings.h"
#include "checkers/streaming/log_values.h"

namespace cleave {

/// One message of one log. A message is identified by its value, which should be sent only once.
struct LogMessage {
  uint32_t key;  // the log
  ValueId value;
  uint32_t send = kNone;    // an operation that sent it, if possible one that did not fail
  uint32_t sends = 0;       // how many operations sent it and did not fail
  uint32_t polled = kNone;  // the first operation that polled it
  uint32_t shown = kNone;   // of those that polled it, the first to return
  uint32_t index = kNone;   // its place among the known offsets of all logs
  uint32_t places = 0;      // at how many offsets it is
  uint32_t proof = kNone;   // LogOperation::proof of a send of it
  bool lost = false;        // it was reported as a lost-write
  bool displaced = false;   // another message has its offset too
};

inline constexpr int64_t kNoOffset = INT64_MIN;

/// A message that an operation sent or polled.
struct LogMop {
  uint32_t message;
  bool poll;
  bool first = false;       // of its log in one poll
  bool rebalanced = false;  // the operation says that its log was taken away or handed over
  int64_t offset = kNoOffset;
};

struct LogOperation {
  uint32_t operation;
  uint32_t begin, end;  // into LogHistory::mops
  /// An operation by whose return this one had committed: itself, or one that polled a message
  /// of it. kNone if it has failed, or if nobody knows.
  uint32_t proof = kNone;
  uint32_t blind_polls = 0;  // polls whose results the history lacks
  bool subscribed = false;   // its process is a member of the consumer group
  /// It has failed, or it was to abort. Nobody asks for its commit then, whatever its outcome is.
  bool aborted = false;
  bool committed() const { return proof != kNone; }
};

/// A log has a name and belongs to an independent key.
struct LogKey {
  KeyId independent;
  ValueId name;
  /// The message that was sent last, of those up to which the log has been read without a gap.
  uint32_t newest = kNone;
  bool read_to_end = false;
};

/// An offset that certainly holds a message, because a committed send or any poll says so.
struct LogPlace {
  uint32_t key;
  uint32_t message;
  int64_t offset;
  uint32_t operation;
};

/// An ok poll that names the offset from which it reads.
struct LogSeek {
  uint32_t operation;
  uint32_t key;
  int64_t from;
};

class LogHistory {
 public:
  /// Throws std::invalid_argument if an operation is malformed, and OverBudget. `findings` must
  /// outlive this object.
  explicit LogHistory(Findings* findings);

  std::vector<LogKey> keys;
  Column<LogMessage> messages;
  Column<LogMop> mops;
  /// Sends, polls, txns, assigns, subscribes and crashes in call order, without failed assignments.
  Column<LogOperation> operations;
  /// Sorted by key, then offset. The same message at the same offset may occur more than once.
  Column<LogPlace> places;
  /// In call order. They are not among `operations`, because their process keeps no position.
  std::vector<LogSeek> seeks;
  uint64_t polls = 0;  // polled messages

  FunctionId assign, subscribe, crash;
  /// The index of the log with that name, or kNone.
  uint32_t FindKey(KeyId independent, ValueId name) const;
  /// "7 of log 0", and the same for the details of an anomaly.
  std::string Text(const LogMessage& m) const;
  Json Detail(const LogMessage& m) const;
  /// "process 3's send (event 7) was acknowledged", or how else it is known to have committed.
  std::string Committed(const LogMessage& m) const;
  std::span<const LogMop> Mops(const LogOperation& o) const {
    return std::span(mops).subspan(o.begin, o.end - o.begin);
  }
  /// The place of the message's only send in `operations`; kNone if it has none, or several.
  uint32_t Sender(const LogMessage& m) const {
    return m.send == kNone || m.sends > 1 ? kNone : entry_[m.send];
  }
  /// The messages of one log lie far apart, so a walk along `places` asks for them in advance.
  void PrefetchAround(const LogPlace& place) const {
    constexpr ptrdiff_t kAhead = 24;
    if (&place - places.begin() < kAhead || places.end() - &place <= kAhead) return;
    for (const LogPlace* other : {&place - kAhead, &place + kAhead}) {
      __builtin_prefetch(&messages[other->message].key);
      __builtin_prefetch(&messages[other->message].displaced);
    }
  }
  /// Keeps LogKey::newest up to date.
  void ReadUpTo(uint32_t message);
  /// A message that was in this log before that event has been polled, or is lost. A log that is
  /// not linearizable shows this only if it has been read to its end.
  Position ReadUntil(uint32_t key) const;

 private:
  void Take(uint32_t operation);
  void Send(const LogOperation& o, std::span<const ValueId> asked, std::span<const ValueId> answer);
  void TakeSteps(LogOperation* o);
  bool RecordsProgress(const Operation& op) const;
  void Poll(uint32_t operation, ValueId logs);
  void Rebalanced(const LogOperation& o, ValueId logs);
  void TakeSeek(uint32_t operation, int64_t from);
  bool AsksToAbort(const Operation& op) const;
  void RequireOneNaming() const;
  LogMop Record(uint32_t operation, uint32_t key, ValueId entry);
  int64_t Offset(uint32_t operation, ValueId offset) const;
  void Believe(uint32_t operation, const LogMop& mop);
  void Commit(LogOperation* o, uint32_t proof);
  void InferCommits();
  void SortPlaces();
  uint64_t KeyCode(KeyId independent, ValueId name) const;
  uint32_t Key(KeyId independent, ValueId name);
  uint32_t Message(uint32_t key, ValueId value);
  [[noreturn]] void Bad(uint32_t operation, ValueId value) const;

  Findings& findings_;
  const ValueTable& values_;
  mutable LogNames same_;  // a cache
  const FunctionId send_, poll_, debug_;
  const ValueId send_step_ = values_.FindString("send"), poll_step_ = values_.FindString("poll"),
                rebalance_step_ = values_.FindString("rebalance"),
                abort_step_ = values_.FindString("abort");
  const bool linearizable_;
  boost::unordered_flat_map<uint64_t, uint32_t> key_of_name_;  // (independent key, name)
  Column<uint32_t> first_message_;  // by value; most values are sent to one log only
  boost::unordered_flat_map<uint64_t, uint32_t> other_messages_;  // (key, value)
  Column<int64_t> placed_;       // by message: its last known offset
  std::vector<uint32_t> entry_;  // by operation: its place in `operations`
  boost::unordered_flat_map<ValueId, KeyId> independent_;  // by name
  boost::unordered_flat_map<int32_t, bool> subscribed_;    // by process
};

/// Such a poll must return every record from its offset up to its last one, in order. A record
/// that a final poll lacks has `diverged` if another one has it, and is a `lost-write` otherwise.
/// Returns why a history without anomalies is undecided, or "". O(polled records · log records),
/// plus the records that polls lack.
std::string JudgeSeeks(LogHistory* log, Findings* findings);

/// Reports each message that was polled before its send was called (`future-read`). If the log is
/// promised to be linearizable, it also reports each message that lies before one that was known
/// when its send was called (`reordered-send`). The messages must have their `index`. O(messages).
void JudgeRealTime(const LogHistory& log, Findings* findings);

/// Reports acknowledged messages at the end of a log that consumers waited for in vain
/// (`lost-write`). It judges polls that name no offset; log_seeks.cc judges the others. Returns why
/// a history without anomalies is undecided, or "". O(operations + messages + assigned logs).
std::string JudgeFinalPolls(LogHistory* log, Findings* findings);

/// Returns why the history is undecided if no poll has returned an acknowledged message, or "". A
/// run's last writes come after its final polls, and do not count. Polls that name their offset may
/// read only a part of a log, so they are asked for every message only if some are marked as final.
/// O(operations + messages).
std::string WhyUnseen(const LogHistory& log, const Findings& findings);

/// Reports the transactions of which only some messages are visible (`torn-transaction`). It first
/// reports their lost messages whose offsets nobody was told. O(sends).
void JudgeAtomicity(LogHistory* log, Findings* findings);

/// A message is visible only after its transaction has committed. So transactions cannot poll each
/// other's messages in a circle (`G1c`), nor can such a chain lead back in time (`G1c-realtime`).
/// O(operations + polled messages).
void JudgeCycles(const LogHistory& log, Findings* findings);

struct GroupProgress {
  uint64_t consumed = 0;
  uint64_t left = 0;  // at the ends of the logs, without those of a final phase
};

/// The committed operations of all subscribers must leave no message out (`never-consumed`). With
/// `only_once`, they must poll none twice (`consumed-twice`). O(polled messages), plus a sort of
/// the operations of unknown outcome for each log with a gap.
GroupProgress JudgeGroup(const LogHistory& log, bool only_once, Findings* findings);

/// A loss or a torn transaction breaks several rules at once. This gives each anomaly that it
/// explains the kind of that cause as "follows" among its "needs". O(sent and polled messages).
void MarkConsequences(const LogHistory& log, std::vector<Anomaly>* anomalies);

}  // namespace cleave
