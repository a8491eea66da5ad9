// The requests and responses in a report of etcd's robustness tests, as the checker needs them.
// Texts point into the values of the history.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// A report has only the hash of a long value.
struct EtcdValue {
  std::string_view text = {};
  int64_t hash = 0;
  auto operator<=>(const EtcdValue&) const = default;
};

/// A put, a delete or a range inside a transaction.
struct EtcdStep {
  enum class Kind : uint8_t { kRange, kPut, kDelete };
  Kind kind = Kind::kRange;
  std::string_view key = {}, end = {};  // `end` is "" for one key, and "\0" for all from `key` on
  int64_t limit = 0, lease = 0;
  EtcdValue value = {};

  /// For a key that is not less than `key`.
  bool Reaches(std::string_view other) const {
    return end.empty() ? other == key : other < end || end == std::string_view("\0", 1);
  }
};

/// The version of the key must be `version`. If that is 0, its last change must have `revision`.
struct EtcdCondition {
  std::string_view key = {};
  int64_t revision = 0, version = 0;
};

struct EtcdEntry {
  std::string_view key = {};
  EtcdValue value = {};
  int64_t revision = 0;
  int64_t version = 0;  // 0: older reports do not have it
};

struct EtcdResult {
  std::vector<EtcdEntry> entries = {};
  int64_t count = 0, deleted = 0;
};

struct EtcdOp {
  /// A range is a transaction of one step, and the grant of a lease is one without steps.
  enum class Kind : uint8_t { kTransaction, kRevoke, kCompact };
  Kind kind = Kind::kTransaction;
  const char* name = "transaction";  // for people
  uint32_t operation = 0;            // index into History::operations()
  Position call = 0, ret = kNever;
  std::vector<EtcdCondition> conditions = {};
  std::vector<EtcdStep> then = {}, otherwise = {};
  int64_t at = 0;  // the revision that a range or a compaction names; 0: the current one
  int64_t lease = 0;

  // The response, if the operation is ok.
  int64_t revision = 0;
  bool succeeded = true;
  bool writes = false;  // it made `revision`
  std::vector<EtcdResult> results = {};

  bool ok() const { return ret != kNever; }
  const std::vector<EtcdStep>& steps() const { return succeeded ? then : otherwise; }
};

struct EtcdEvent {
  EtcdEntry entry = {};
  bool deleted = false, created = false;
  std::optional<EtcdEntry> previous = {};
};

struct EtcdWatch {
  std::string_view key = {};
  std::string end = {};
  int64_t from = 0;
  struct Response {
    uint32_t operation = 0;
    std::vector<EtcdEvent> events = {};
    int64_t progress = 0;
  };
  std::vector<Response> responses = {};
};

struct EtcdOps {
  std::map<std::string_view, EtcdWatch> watches = {};  // by the name that the reader gave them
  /// Those that are ok, and those of unknown outcome that may have changed a key. In call order.
  std::vector<EtcdOp> ops = {};
  std::string unread = {};  // names the first operation that was left out as not understood
};

/// Throws std::invalid_argument for a function other than "etcd".
EtcdOps ExtractEtcdOps(const History& history);

/// "client-2/operations.json:7", or "event 12" if the history has no origins.
std::string EtcdPlace(const History& history, const EtcdOp& op);
/// "the put (line 7)".
std::string EtcdName(const History& history, const EtcdOp& op);
/// A key or a value in quotes.
std::string EtcdText(std::string_view text);
std::string EtcdText(const EtcdValue& value);

}  // namespace cleave
