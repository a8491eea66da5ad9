// All operations of one run as columns, in the order of their invocations. Every verdict and every
// report can be rebuilt from this alone. Invariant: each completion is paired with its invocation;
// a process has at most one open operation; positions are the line order of the file.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/columns/column.h"
#include "harness/history/operation.h"

namespace cleave {

/// When an operation was called and when its completion was recorded, in nanoseconds since the run
/// began. For people and plots only: checkers use positions. `ret` is kNoTime if no completion was
/// recorded.
struct Times {
  int64_t call;
  int64_t ret;
};
inline constexpr int64_t kNoTime = INT64_MIN;

/// A fault starting or ending. An invocation says what was asked for; its completion's value is the
/// evidence.
struct FaultEvent {
  Position position;
  int64_t time;
  EventType type;
  FunctionId function;  // "start-partition", "stop-partition", "start-kill", …
  ValueId value;
};

/// One event as a reader found it, with its parts interned in the builder's tables.
struct RawEvent {
  EventType type = EventType::kInvoke;
  int32_t process = 0;
  FunctionId function = kRead;
  bool has_function =
      true;  // a completion may leave it out; a transaction history may have none at all
  ValueId key = kNoValue;  // kNoValue or kNull: none
  ValueId value = kNoValue;
  ValueId error = kNoValue;
  ValueId observed = kNoValue;
  ValueId node = kNoValue;  // a string value
  int64_t time = kNoTime;
  bool final = false;
};

/// Where a file has an operation, if it has one record for each and no events to count.
struct Origin {
  uint32_t line = 0;
  uint32_t record = 0;  // from 1, if several records share a line; otherwise 0
  uint32_t file = 0;    // from 1, if the history is a folder; otherwise 0
};

/// Signs that a file can be read in more than one way (see readings.h).
struct Irregularities {
  bool early_call = false;        // by its time, an invocation precedes a completion above it
  bool early_return = false;      // by its time, a completion precedes an invocation above it
  bool no_invocations = false;    // the reader put one before each completion
  std::vector<uint32_t> changed;  // ok updates whose completion does not repeat the invocation
};

struct RunCourse;

class History {
 public:
  const ValueTable& values() const { return values_; }
  std::span<const Operation> operations() const { return operations_; }
  std::span<const Times> times() const { return times_; }
  std::span<const FaultEvent> faults() const { return faults_; }
  /// What those events mean: see run_course.h. They are read at the first call. Thread-safe.
  const RunCourse& course() const;
  /// The node an operation talked to, an index into node_names(); 0 is "" (none recorded).
  std::span<const uint16_t> nodes() const { return nodes_; }
  std::span<const std::string> node_names() const { return node_names_; }
  /// The error of a fail or info, kNoValue if there is none.
  std::span<const ValueId> errors() const { return errors_; }
  /// The independent keys by KeyId; empty if the workload has none.
  std::span<const ValueId> keys() const { return keys_; }
  std::span<const std::string> functions() const { return functions_; }
  const std::string& FunctionName(FunctionId f) const { return functions_[f]; }
  /// False if the file does not say which events of different processes came first (see
  /// session_transactions.h). Positions then order only the operations of each process.
  bool real_time() const { return real_time_; }
  /// The number of events read; positions are below it.
  Position event_count() const { return event_count_; }
  /// What people should know about the file, e.g. that a torn last line was left out.
  std::span<const std::string> warnings() const { return warnings_; }
  /// The bytes in use by columns and values. Spare capacity does not count, because it is not
  /// resident.
  size_t MemoryUse() const;

  /// Describes an operation in a few words: "write 3", "cas 1→2 (mismatch)", "read = 7", "add k4
  /// 3". Each value is Shortened. The origin follows if there is one: "write 3 [line 7]".
  std::string Describe(size_t operation) const;
  /// A process as the file has it. Operation::process differs from that for a name, and for a
  /// number outside of 0 to 2^31 - 1.
  std::string ProcessName(int32_t process) const;
  Json ProcessJson(int32_t process) const;
  const std::map<int32_t, std::string>& process_names() const { return process_names_; }
  const Irregularities& irregularities() const { return irregularities_; }
  /// Whether the file has records with times, from which the reader made the events.
  bool has_origins() const { return !origins_.empty(); }
  /// "line 7", "record 7" or "client-2/operations.json:7"; "" without origins.
  std::string OriginOf(size_t operation) const;
  /// Whether the reader knows that no client of the store is missing from the history.
  bool has_all_clients() const { return has_all_clients_; }

 private:
  friend class HistoryBuilder;
  friend class HistoryEditor;
  struct CourseOnce;
  void ForgetCourse();  // after a change of `faults_`

  std::shared_ptr<CourseOnce> course_;  // Copies share it. Null if there are no such events.
  ValueTable values_;
  Column<Operation> operations_;
  Column<Times> times_;
  Column<uint16_t> nodes_;
  Column<ValueId> errors_;
  std::vector<FaultEvent> faults_;
  std::vector<ValueId> keys_;
  std::vector<std::string> node_names_{""};
  std::vector<std::string> functions_;
  std::vector<std::string> warnings_;
  Position event_count_ = 0;
  bool real_time_ = true;
  std::map<int32_t, std::string> process_names_;
  Irregularities irregularities_;
  std::vector<Origin> origins_;  // by operation, or empty
  std::vector<std::string> files_;
  bool has_all_clients_ = false;
};

/// Pairs events into operations. Amortised O(1) and allocation-free per event once warm.
class HistoryBuilder {
 public:
  HistoryBuilder();
  void Reserve(size_t events);

  ValueTable& values() { return history_.values_; }
  FunctionId Function(std::string_view name);
  /// The number of a function, if the history knows it already.
  std::optional<FunctionId> FindFunction(std::string_view name) const;
  /// The number of functions: the well-known ones and all that Function has added. At most 65,535.
  size_t function_count() const { return history_.functions_.size(); }

  /// Takes the next event in order. Returns nothing, or why the event is impossible: a completion
  /// without an invocation, a second open operation of one process, or a completion whose function
  /// or key differs from its invocation.
  std::optional<std::string> Add(const RawEvent& event);
  /// See History::real_time.
  void SetNoRealTime() { history_.real_time_ = false; }
  void SetNoInvocations() { history_.irregularities_.no_invocations = true; }
  void NameProcess(int32_t process, std::string_view name) {
    history_.process_names_.emplace(process, name);
  }
  /// Call it after each invocation, or never.
  void AddOrigin(Origin origin) { history_.origins_.push_back(origin); }
  /// Returns the number for Origin::file.
  uint32_t AddFile(std::string name) {
    history_.files_.push_back(std::move(name));
    return static_cast<uint32_t>(history_.files_.size());
  }
  void SetAllClients() { history_.has_all_clients_ = true; }
  void Warn(std::string warning) { history_.warnings_.push_back(std::move(warning)); }

  /// Operations still open become kInfo. The builder is empty afterwards.
  History Finish();

 private:
  bool Invoke(const RawEvent& event, uint32_t& open);
  bool Complete(const RawEvent& event, uint32_t& open);
  std::string WhyImpossible(const RawEvent& event, uint32_t open) const;
  KeyId NewKey(ValueId value);
  KeyId Key(ValueId value);
  uint16_t NodeOf(ValueId name);

  History history_;
  boost::unordered_flat_map<int32_t, uint32_t> open_;  // process → operation; kClosed when idle
  std::map<std::string, FunctionId, std::less<>> other_functions_;  // all but the well-known ones
  std::vector<KeyId> key_of_value_;                                 // dense: ValueId → KeyId
  std::vector<uint16_t> node_of_value_;
  ValueId mismatch_;
  int64_t latest_call_ = kNoTime, latest_return_ = kNoTime;
};

}  // namespace cleave
