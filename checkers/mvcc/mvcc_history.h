// The requests and watches of a versioned key-value store, as the checker needs them. Keys point
// into the values of the history. docs/mvcc.md describes the operations.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

inline constexpr int64_t kUnknownLease = -1;

/// A key as one revision left it.
struct MvccEntry {
  std::string_view key = {};
  uint32_t value = kNoValue;  // kNoValue: the revision deleted the key
  int64_t mod = 0;
  int64_t create = 0, version = 0;  // 0: unknown
  int64_t lease = kUnknownLease;    // 0: none

  bool deleted() const { return value == kNoValue; }
};

struct MvccRange {
  std::string_view key = {}, end = {};  // `end` is "" for one key, and "\0" for all from `key` on

  bool Has(std::string_view other) const {
    if (end.empty()) return other == key;
    return other >= key && (other < end || end == std::string_view("\0", 1));
  }
};

/// A get, a put or a delete, with its result if it has one.
struct MvccStep {
  enum class Kind : uint8_t { kGet, kPut, kDelete };
  Kind kind = Kind::kGet;
  MvccRange range = {};
  uint32_t value = kNoValue;
  int64_t lease = 0, limit = 0;
  int64_t at = 0;  // the revision that a get names; 0: the current one

  /// Whether `entries` says what the range held before the step.
  bool listed = false;
  std::vector<MvccEntry> entries = {};
  int64_t count = -1;  // of the keys in the range, whatever the limit; -1: unknown
};

/// A field of the key must equal `number`. An absent key has no value, and its other fields are 0.
struct MvccCondition {
  enum class Field : uint8_t { kMod, kCreate, kVersion, kValue };
  std::string_view key = {};
  Field field = Field::kMod;
  int64_t number = 0;
};

struct MvccRequest {
  /// A get, a put or a delete is a transaction of one step.
  enum class Kind : uint8_t { kTransaction, kGrant, kRevoke, kCompact };
  enum class Refusal : uint8_t { kOther, kFutureRevision, kNoLease };
  Kind kind = Kind::kTransaction;
  uint32_t operation = 0;  // index into History::operations()
  Outcome outcome = Outcome::kOk;
  Refusal refusal = Refusal::kOther;
  Position call = 0, ret = kNever;
  std::vector<MvccCondition> conditions = {};
  std::vector<MvccStep> then = {}, otherwise = {};
  bool local = false;          // one member answers it alone, and may lag
  int64_t lease = 0, ttl = 0;  // seconds; 0: unknown
  int64_t at = 0;              // of a compaction

  int64_t revision = 0;  // of the store, after the request
  bool succeeded = true;

  bool ok() const { return outcome == Outcome::kOk; }
  const std::vector<MvccStep>& steps() const { return succeeded ? then : otherwise; }
  /// Whether this ok request is a transaction that made its revision.
  bool Writes() const;
};

struct MvccEvent {
  MvccEntry entry = {};
  std::optional<MvccEntry> previous = {};
};

struct MvccMessage {
  uint32_t operation = 0;  // that received it
  std::vector<MvccEvent> events = {};
  int64_t progress = 0;  // all events up to this revision have been delivered
  bool asked = false;    // the client asked for this progress notification
};

struct MvccWatch {
  uint32_t operation = 0;  // that opened it
  MvccRange range = {};
  int64_t from = 0;       // the first revision that it must deliver; 0: unknown
  int64_t opened_at = 0;  // the member's revision then; 0: unknown
  std::vector<MvccMessage> messages = {};
};

struct MvccHistory {
  std::vector<MvccRequest> requests = {};  // in call order
  std::vector<MvccWatch> watches = {};
  /// Whether requests that are not listed may have changed the keys.
  bool incomplete = false;
  /// An operation and a value, for people.
  std::function<std::string(uint32_t)> name = {}, text = {};
};

/// Throws std::invalid_argument with the event that it cannot read.
MvccHistory ReadMvccHistory(const History& history);

}  // namespace cleave
