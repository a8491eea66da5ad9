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

struct Record {
  Record() { cells.fill(kNoValue); }
  ValueId& operator[](RecordRole role) { return cells[static_cast<size_t>(role)]; }
  ValueId operator[](RecordRole role) const { return cells[static_cast<size_t>(role)]; }
  /// Whether the field is there and not null.
  bool Has(RecordRole role) const { return (*this)[role] != kNoValue && (*this)[role] != kNull; }

  RecordTime call, ret;
  std::array<ValueId, static_cast<size_t>(RecordRole::kCall)> cells;  // kNoValue: no such field
  Origin origin;
  ValueId stray = kNoValue;  // the name of an unrecognised field that is not empty
};

/// Reports an error with the line of a record, and with its number if the line has several.
void FailRecord(const Origin& origin, const std::string& reason, EventCollector* collector);
/// Whether Go writes this value for a field that was not set: null, false, 0 or "".
bool IsZeroValue(const ValueTable& values, ValueId value);

class RecordTable {
 public:
  RecordTable(EventCollector* collector, const RecordNames& names)
      : collector_(collector), names_(names) {}

  /// The roles of the fields that the next records have. Ends reading if two have the same.
  std::vector<RecordColumn> Columns(std::span<const std::string> names, size_t line);
  RecordClock& clock() { return clock_; }

  void Begin(Origin origin);
  /// For a column whose role is a time.
  void SetTime(const RecordColumn& column, std::string_view text);
  /// For any other column.
  void Set(const RecordColumn& column, ValueId value);
  void End();

  /// Hands the history to the collector.
  void Finish();

 private:
  void PairEvent();
  void CheckTimes(Record* record);

  EventCollector* collector_;
  const RecordNames& names_;
  RecordClock clock_;
  std::vector<Record> records_;
  Record next_;
  RecordTime time_;
  bool has_call_ = false, broken_ = false;  // of next_
  bool structs_ = false;                    // the file has Porcupine's Input
  bool has_returns_ = false;
  size_t events_ = 0, numbered_events_ = 0;  // the latter have no time
  std::map<ValueId, size_t> open_;  // the record of each call without a return, by id or process
  std::set<std::string> seen_, unrecognised_;
};

}  // namespace cleave
