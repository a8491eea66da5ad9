// LogHistory reads the sends and polls of Kafka-style logs. It collects the messages, their offsets
// and the messages of each operation in order; log.cc and the functions below judge them.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <span>
#include <string>
#include <vector>

#include "checkers/findings.h"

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
  bool lost = false;        // it was reported as a lost-write
};

/// A message that an operation sent or polled.
struct LogMop {
  uint32_t message;
  bool poll;
};

struct LogOperation {
  uint32_t operation;
  uint32_t begin, end;  // into LogHistory::mops
};

/// A log has a name and belongs to an independent key.
struct LogKey {
  KeyId independent;
  ValueId name;
};

/// An offset that certainly holds a message, because an ok send or a poll says so.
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
  /// Throws std::invalid_argument if an operation is malformed, and OutOfTime. `findings` must
  /// outlive this object.
  explicit LogHistory(Findings* findings);

  std::vector<LogKey> keys;
  std::vector<LogMessage> messages;
  std::vector<LogMop> mops;
  /// Sends, polls, txns, assigns, subscribes and crashes that did not fail, in call order.
  std::vector<LogOperation> operations;
  /// Sorted by key, then offset. The same message at the same offset may occur more than once.
  std::vector<LogPlace> places;
  /// In call order. They are not among `operations`, because their process keeps no position.
  std::vector<LogSeek> seeks;
  uint64_t polls = 0;  // messages of ok polls

  FunctionId assign, subscribe, crash;
  /// The index of the log with that name, or kNone.
  uint32_t FindKey(KeyId independent, ValueId name) const;
  /// "7 of log 0", and the same for the details of an anomaly.
  std::string Text(const LogMessage& m) const;
  Json Detail(const LogMessage& m) const;

 private:
  void Take(uint32_t operation);
  void Send(uint32_t operation, std::span<const ValueId> asked, std::span<const ValueId> answer);
  void Poll(uint32_t operation, ValueId logs);
  void TakePlain(uint32_t operation);
  uint32_t Polled(uint32_t operation, uint32_t key, ValueId entry);
  uint32_t Key(KeyId independent, ValueId name);
  uint32_t Message(uint32_t key, ValueId value);
  void Place(uint32_t operation, uint32_t message, ValueId offset);
  [[noreturn]] void Bad(uint32_t operation, ValueId value) const;
  bool Is(ValueId word, std::string_view name) const;

  Findings& findings_;
  const ValueTable& values_;
  mutable SameNumbers same_;  // a cache
  const FunctionId send_, poll_, debug_;
  boost::unordered_flat_map<uint64_t, uint32_t> key_of_name_;  // (independent key, name)
  boost::unordered_flat_map<uint64_t, uint32_t> message_of_;   // (key, value)
  std::vector<int64_t> placed_;                                // by message: its last known offset
};

/// Such a poll must return every record from its offset up to its last one, in order. A record
/// that a final poll lacks has `diverged` if another one has it, and is a `lost-write` otherwise.
/// Returns why a history without anomalies is undecided, or "". O(polled records · log records),
/// plus the records that polls lack.
std::string JudgeSeeks(const LogHistory& log, Findings* findings);

/// Reports each message that was polled before its send was called (`future-read`). If the log is
/// promised to be linearizable, it also reports each message that lies before one that was known
/// when its send was called (`reordered-send`). The messages must have their `index`. O(messages
/// log messages).
void JudgeRealTime(const LogHistory& log, Findings* findings);

/// Reports acknowledged messages at the end of a log that consumers waited for in vain
/// (`lost-write`). It judges polls that name no offset; log_seeks.cc judges the others. Returns why
/// a history without anomalies is undecided, or "". O(operations + messages + assigned logs).
std::string JudgeFinalPolls(const LogHistory& log, Findings* findings);

/// Returns why the history is undecided if no poll has returned an acknowledged message, or "". A
/// run's last writes come after its final polls, and do not count. Polls that name their offset may
/// read only a part of a log, so they are asked for every message only if some are marked as final.
/// O(operations + messages).
std::string WhyUnseen(const LogHistory& log, const Findings& findings);

}  // namespace cleave
