// Collects records, each of which is one operation with its times, and makes a history of them. The
// readers of JSON and CSV only split a file into named fields. The whole file is held in memory,
// because its records may come in any order.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/history/reading/event_collector.h"
#include "harness/history/records/record_roles.h"
#include "harness/history/records/record_times.h"

namespace cleave {

/// Ends the messages about a missing time. Cleave does not compute that time, because a line is
/// often logged a while after its operation has returned.
inline constexpr char kNeedsTwoTimes[] =
    ". Call and return need a column each: if the file has one time and a duration, add a column "
    "for the other time";

struct Record {
  Record() { cells.fill(kNoValue); }
  ValueId& operator[](RecordRole role) { return cells[static_cast<size_t>(role)]; }
  ValueId operator[](RecordRole role) const { return cells[static_cast<size_t>(role)]; }
  /// Whether the field is there and not null.
  bool Has(RecordRole role) const { return (*this)[role] != kNoValue && (*this)[role] != kNull; }

  RecordTime call, ret;
  std::array<ValueId, static_cast<size_t>(RecordRole::kCall)> cells;  // kNoValue: no such field
  Origin origin;
};

/// A column that has no role.
struct LeftOutColumn {
  std::string name;
  bool numbers_records = false;     // by its name, such as "id"
  std::vector<ValueId> cells = {};  // by record; it may end early
  ValueId operator[](size_t record) const {
    return record < cells.size() ? cells[record] : kNoValue;
  }
};

inline constexpr size_t kMostLeftOutColumns = 64;

/// A file that has been split into records, and not interpreted yet.
struct RecordFile {
  RecordNames names;
  std::vector<Record> records = {};
  std::array<std::string, static_cast<size_t>(RecordRole::kCall)> columns = {};  // names, by role
  std::vector<LeftOutColumn> left_out = {};
  bool structs = false;  // it has Porcupine's Input
  long double unit = 0;  // as for AddTimedOperations
};

/// Reports an error with the line of a record, and with its number if the line has several.
void FailRecord(const Origin& origin, const std::string& reason, EventCollector* collector);
/// The names in quotes, as many as fit into a message.
std::string QuotedNames(const std::set<std::string>& names);
/// Whether Go writes this value for a field that was not set: null, false, 0 or "".
bool IsZeroValue(const ValueTable& values, ValueId value);

class RecordTable {
 public:
  RecordTable(EventCollector* collector, const RecordNames& names)
      : collector_(collector), file_{names} {}

  /// The roles of the fields that the next records have. Ends reading if two have the same.
  std::vector<RecordColumn> Columns(std::span<const std::string> names, size_t line);
  const RecordNames& names() const { return file_.names; }
  RecordClock& clock() { return clock_; }
  /// Takes a field that is about the whole history. Returns whether it is the initial value.
  bool TakeBeside(const std::string& name, ValueId value, size_t line);

  void Begin(Origin origin);
  /// For a column whose role is a time.
  void SetTime(const RecordColumn& column, std::string_view text);
  /// For any other column.
  void Set(const RecordColumn& column, ValueId value);
  void End();

  /// Hands the history to the collector.
  void Finish();

 private:
  void LeaveOut(const std::string& name, bool numbers_records, ValueId value);
  void KeepLeftOut(size_t record);
  void PairEvent();
  void CheckTimes(Record* record);

  EventCollector* collector_;
  RecordFile file_;
  RecordClock clock_;
  Record next_;
  std::vector<std::pair<size_t, ValueId>> next_left_out_;  // the column and the cell
  std::map<std::string, ValueId> next_key_;                // its parts, if it has several
  RecordTime time_;
  bool has_call_ = false, broken_ = false;  // of next_
  bool has_calls_ = false, has_returns_ = false;
  size_t events_ = 0, numbered_events_ = 0;  // the latter have no time
  std::map<ValueId, size_t> open_;  // the record of each call without a return, by id or process
  std::set<std::string> seen_, refused_;
  std::map<std::string, size_t> left_out_;  // places in RecordFile::left_out
  bool compound_key_ = false, has_nemesis_ = false;
};

}  // namespace cleave
