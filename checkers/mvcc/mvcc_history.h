// The requests and watches of a versioned key-value store, as the checker needs them. Two readers
// make them: one of the operations in targets/etcd/mvcc.md, and one of the reports of etcd's
// robustness tests. Keys and leases are dense numbers, and an entry that many answers show is
// stored once.
#pragma once

#include <memory>
#include <memory_resource>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/no_index.h"
#include "harness/history/history.h"

namespace cleave {

/// An index into MvccHistory::keys, so keys compare as their texts do.
using MvccKey = uint32_t;
/// An index into MvccHistory::leases; 0 is no lease.
using MvccLease = uint32_t;

inline constexpr MvccLease kUnknownLease = UINT32_MAX;
inline constexpr ValueId kUnknownValue = kNoValue - 1;
inline constexpr int64_t kLaterVersion = -1;  // any but the first

/// A key as one revision left it.
struct MvccEntry {
  MvccKey key = 0;
  ValueId value = kNoValue;  // kNoValue: the revision deleted the key
  int64_t mod = 0;
  int64_t create = 0, version = 0;  // 0: unknown
  MvccLease lease = kUnknownLease;

  bool deleted() const { return value == kNoValue; }
};

/// The keys from `key` on and before `end`.
struct MvccRange {
  MvccKey key = 0, end = 0;
  bool single = true;  // otherwise it may also have keys that the history does not name

  bool Has(MvccKey other) const { return key <= other && other < end; }
};

/// A get, a put or a delete, with its result if it has one.
struct MvccStep {
  enum class Kind : uint8_t { kGet, kPut, kDelete };
  Kind kind = Kind::kGet;
  bool listed = false;  // `entries` says what the range held before the step
  bool keys_only = false;
  MvccRange range = {};
  ValueId value = kNoValue;
  MvccLease lease = 0;
  int64_t limit = 0;
  int64_t at = 0;      // the revision that a get names; 0: the current one
  int64_t count = -1;  // of the keys in the range, whatever the limit; -1: unknown
  std::span<const uint32_t> entries = {};  // indices into MvccHistory::entries

  /// Whether the limit may have left keys out.
  bool cut() const { return limit > 0 && std::ssize(entries) == limit; }
};

/// A field of the key must equal `number`. An absent key has no value, and its other fields are 0.
struct MvccCondition {
  enum class Field : uint8_t { kMod, kCreate, kVersion, kValue };
  MvccKey key = 0;
  Field field = Field::kMod;
  int64_t number = 0;
};

struct MvccRequest {
  /// A get, a put or a delete is a transaction of one step.
  enum class Kind : uint8_t { kTransaction, kGrant, kRevoke, kCompact };
  enum class Refusal : uint8_t { kOther, kFutureRevision, kNoLease };
  Kind kind = Kind::kTransaction;
  Outcome outcome = Outcome::kOk;
  Refusal refusal = Refusal::kOther;
  bool local = false;  // one member answers it alone, and may lag
  bool succeeded = true;
  bool writes = false;     // it is an ok transaction that made its revision
  uint32_t operation = 0;  // index into History::operations()
  Position call = 0, ret = kNever;
  MvccLease lease = 0;
  int64_t ttl = 0;       // seconds; 0: unknown
  int64_t at = 0;        // of a compaction
  int64_t revision = 0;  // of the store, after the request
  std::span<MvccCondition> conditions = {};
  std::span<MvccStep> then = {}, otherwise = {};

  bool ok() const { return outcome == Outcome::kOk; }
  std::span<MvccStep> steps() const { return succeeded ? then : otherwise; }
};

/// Indices into MvccHistory::entries.
struct MvccEvent {
  uint32_t entry = 0, previous = kNone;
};

struct MvccMessage {
  uint32_t operation = 0;  // that received it
  bool asked = false;      // the client asked for this progress notification
  int64_t progress = 0;    // all events up to this revision have been delivered
  std::span<const MvccEvent> events = {};
};

struct MvccWatch {
  uint32_t operation = 0;  // that opened it
  MvccRange range = {};
  int64_t from = 0;       // the first revision that it must deliver; 0: unknown
  int64_t opened_at = 0;  // the member's revision then; 0: unknown
  bool unread = false;    // it has an unknown option, so only the order of its events is judged
  std::vector<MvccMessage> messages = {};
};

struct MvccSpan {
  int64_t first = 0, last = 0;  // revisions
  auto operator<=>(const MvccSpan&) const = default;
};

struct MvccHistory {
  const History* source = nullptr;
  /// In a report, a listed request makes every revision, and leases neither expire nor need a
  /// grant. Otherwise other clients may write other keys.
  bool report = false;
  BigVector<MvccRequest> requests = {};  // in call order
  std::vector<MvccWatch> watches = {};
  Column<MvccEntry> entries = {};
  std::vector<std::string_view> keys = {};  // also the ends of ranges; sorted
  std::vector<std::string> leases = {""};

  /// Revisions in which requests that are not listed may have changed any key.
  std::vector<MvccSpan> foreign = {};
  /// Names the first thing that cost a check because it could not be read.
  std::string unread = {};
  bool unread_writes = false;
  /// The unknown fields of answers whose other fields were enough.
  std::vector<ValueId> left_out = {};
  /// Holds what the spans point to.
  std::unique_ptr<std::pmr::monotonic_buffer_resource> memory = {};

  /// nullptr for an operation of a watch.
  const MvccRequest* RequestOf(uint32_t operation) const;
  /// The last revision before anything that a request shows; INT64_MAX if none shows one.
  int64_t Beginning() const;
  /// The part of its range of which a listed step shows every key.
  MvccRange Shown(const MvccStep& step) const {
    if (!step.cut()) return step.range;
    return {step.range.key, entries[step.entries.back()].key + 1, step.range.single};
  }
  /// For people.
  std::string Name(uint32_t operation) const;
  std::string KeyText(MvccKey key) const;
  std::string ValueText(ValueId value) const;
};

MvccHistory ReadMvccHistory(const History& history);
MvccHistory ReadMvccReport(const History& history);

}  // namespace cleave
