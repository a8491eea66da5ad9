// The logs and transactions of the simulated broker. They share no code with the checker.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/history/operation.h"

namespace cleave::simulated {

enum class Bug : uint8_t {
  kNone,
  kCommitsAborted,
  kCommitsUnansweredAbort,
  kTears,
  kTearsUnanswered,
  kLoses,
  kInvents,
  kForesees,
  kReadsOwn,
  kReadsOpen,
  kLiesToAborted,
  kRetryAppends,
  kWrongOffset,
  kSkipsFirst,
  kSkipsInside,
  kGoesBack,
  kSwapsPolled,
  kOvertakesOthers,
  kOvertakesItself,
  kSwapsSent,
  kRebalanceSkips,
  kAbortKeepsOffsets,
  kNoFence,
  kForgetsOffsets,
  kPollsAgain,
  kHangs,
  kOffsetsStayPending,
};

enum class State : uint8_t { kOpen, kCommitted, kAborted };

struct Record;

/// Every call is a transaction, even a single send or poll.
struct Transaction {
  int32_t process = 0;
  int64_t began = 0, acknowledged = INT64_MAX;  // nanoseconds
  State state = State::kOpen;
  Outcome told = Outcome::kInfo;
  bool reported = false;  // the history has what it polled
  bool consumes = false, plans_abort = false;
  bool struck = false;  // by the bug
  int generation = 0;   // of the group, at its first poll
  std::vector<Record*> sent = {}, polled = {};
  std::map<std::string, size_t> offsets = {};  // which it commits for the group
};

struct Record {
  int64_t value = 0;
  Transaction* sender = nullptr;  // nullptr: the place is kept free
  State state = State::kOpen;
  bool delivered = false;
};

struct BrokerLog {
  /// The offsets of the next committed records. An open record hides those behind it, unless
  /// `shows` lets it through.
  template <class Shows>
  std::vector<size_t> Read(size_t from, Shows shows) const {
    constexpr size_t kBatch = 20;
    std::vector<size_t> offsets;
    for (size_t at = from; at < records.size() && offsets.size() < kBatch; ++at) {
      if (records[at].state == State::kOpen && !shows(records[at])) break;
      if (records[at].state != State::kAborted) offsets.push_back(at);
    }
    return offsets;
  }
  std::vector<size_t> Read(size_t from) const {
    return Read(from, [](const Record&) { return false; });
  }

  std::deque<Record> records;
  size_t consumed = 0;                   // the group's offset
  std::set<const Transaction*> pending;  // The group waits until these have ended.
};

}  // namespace cleave::simulated
