// See record_table.h.
#include "harness/history/records/record_table.h"

#include <algorithm>

#include "harness/history/reading/event_fields.h"
#include "harness/history/records/record_meaning.h"

namespace cleave {
namespace {

bool IsFieldOfInput(const RecordColumn& column) {
  return column.name.size() > 6 && column.name[5] == '.' &&
         PlainName(column.name.substr(0, 5)) == "input";
}

std::string QuotedNames(const std::set<std::string>& names) {
  std::string text;
  for (const std::string& name : names) {
    if (text.size() > 160) return text + ", …";
    text += (text.empty() ? "\"" : ", \"") + Excerpt(name) + "\"";
  }
  return text;
}

}  // namespace

void FailRecord(const Origin& origin, const std::string& reason, EventCollector* collector) {
  const std::string record = "record " + std::to_string(origin.record) + ": ";
  collector->Fail(origin.line, origin.record == 0 ? reason : record + reason);
}

bool IsZeroValue(const ValueTable& values, ValueId value) {
  if (value == kNoValue || value == kNull || values.kind(value) == ValueKind::kFalse) return true;
  if (values.IsInt(value)) return values.AsInt(value) == 0;
  return values.kind(value) == ValueKind::kString && values.AsText(value).empty();
}

std::vector<RecordColumn> RecordTable::Columns(std::span<const std::string> names, size_t line) {
  std::vector<RecordColumn> columns = RecordColumns(names, names_);
  if (std::string rivals = RivalColumns(columns); !rivals.empty()) collector_->Abort(line, rivals);
  seen_.insert(names.begin(), names.end());
  structs_ = structs_ || std::ranges::any_of(columns, IsFieldOfInput);
  has_returns_ = has_returns_ || HasRole(columns, RecordRole::kReturn);
  return columns;
}

void RecordTable::Begin(Origin origin) {
  next_ = {};
  next_.origin = origin;
  time_ = {};
  has_call_ = broken_ = false;
}

void RecordTable::SetTime(const RecordColumn& column, std::string_view text) {
  has_call_ = has_call_ || column.role == RecordRole::kCall;
  // Records with a call time may have another time too, such as that of their logging.
  if (column.role == RecordRole::kTime && has_returns_) return;
  RecordTime* time = column.role == RecordRole::kCall     ? &next_.call
                     : column.role == RecordRole::kReturn ? &next_.ret
                                                          : &time_;
  if (auto problem = clock_.Parse(text, column.unit, next_.origin.line, time)) {
    FailRecord(next_.origin, Excerpt(column.name) + " " + *problem, collector_);
    broken_ = true;
  }
}

void RecordTable::Set(const RecordColumn& column, ValueId value) {
  if (column.role < RecordRole::kCall) next_[column.role] = value;
  if (column.role != RecordRole::kUnrecognised || IsZeroValue(collector_->values(), value)) return;
  next_.stray = collector_->values().String(column.name);
  if (!unrecognised_.insert(column.name).second || !IsFieldOfInput(column)) return;
  FailRecord(next_.origin,
             "the field " + Excerpt(column.name) +
                 " may change what the operation does: say what " + "it is, as in --columns key=" +
                 Excerpt(column.name) + ", or give --columns ignore=" + Excerpt(column.name),
             collector_);
}

void RecordTable::End() {
  if (broken_) return;
  if (!has_call_ && next_.Has(RecordRole::kType) && !has_returns_) return PairEvent();
  // Go leaves out a call at time 0 if the field has the tag omitempty.
  if (!has_call_ && structs_ && next_.ret.known) next_.call.known = true;
  if (!next_.call.known) {
    return FailRecord(next_.origin,
                      has_call_ ? "the operation has no call time"
                                : "no field has the time of the call: give --columns call=NAME",
                      collector_);
  }
  if (next_.Has(RecordRole::kType)) {
    const RecordRole role =
        next_.Has(RecordRole::kFunction) ? RecordRole::kStatus : RecordRole::kFunction;
    if (!next_.Has(role)) next_[role] = next_[RecordRole::kType];
  }
  records_.push_back(next_);
}

/// For files with one record for the call and one for the return, like Porcupine's events.
void RecordTable::PairEvent() {
  const ValueTable& values = collector_->values();
  const std::string kind = PlainName(values.ToText(next_[RecordRole::kType]));
  const bool call = kind == "false" || kind == "0" || kind == "call" || kind == "invoke";
  ++events_;
  if (!time_.known) {
    time_ = {static_cast<long double>(events_), true};
    ++numbered_events_;
  }
  const ValueId id = next_[next_.Has(RecordRole::kId) ? RecordRole::kId : RecordRole::kProcess];
  const auto open = open_.find(id);
  if (call == (open != open_.end())) {
    return FailRecord(next_.origin,
                      call ? "a second call of " + values.ToShortText(id) + " before its return"
                           : "a return (" + values.ToShortText(next_[RecordRole::kType]) +
                                 ") without a call before it; if the record is a whole " +
                                 "operation, give --columns call=NAME,return=NAME",
                      collector_);
  }
  if (call) {
    next_.call = time_;
    next_[RecordRole::kStatus] = next_[RecordRole::kOutput] = kNoValue;
    open_.emplace(id, records_.size());
    return records_.push_back(next_);
  }
  Record& record = records_[open->second];
  open_.erase(open);
  record.ret = time_;
  record.stray = next_.stray;
  if (!next_.Has(RecordRole::kOutput) && next_[RecordRole::kValue] != kNoValue) {
    next_[RecordRole::kOutput] = next_[RecordRole::kValue];
  }
  if (kind != "true" && kind != "1" && kind != "return" && !next_.Has(RecordRole::kStatus)) {
    next_[RecordRole::kStatus] = next_[RecordRole::kType];
  }
  for (const RecordRole role :
       {RecordRole::kOutput, RecordRole::kSeenVersion, RecordRole::kStatus, RecordRole::kOk,
        RecordRole::kExists, RecordRole::kUnknown, RecordRole::kError}) {
    record[role] = next_[role];
  }
}

void RecordTable::CheckTimes(Record* record) {
  record->call.value = clock_.Settled(record->call);
  record->ret.value = clock_.Settled(record->ret);
  if (!record->ret.known || record->ret.value >= record->call.value) return;
  record->ret.known = false;
  if (record->ret.value == 0 || record->ret.value == -1) return;
  FailRecord(record->origin,
             "the operation returns before it is called: both must be times of one clock, not "
             "durations; leave the return empty if there was none",
             collector_);
}

void RecordTable::Finish() {
  if (collector_->failed() || records_.empty()) return;
  const size_t line = records_.front().origin.line;
  for (const auto& [role, name] : names_.columns) {
    const auto same = [&name](const std::string& s) { return PlainName(s) == PlainName(name); };
    if (role == "ignore" || std::ranges::any_of(seen_, same)) continue;
    collector_->Abort(line, "--columns names \"" + Excerpt(name) + "\", but the file has only " +
                                QuotedNames(seen_));
  }
  if (events_ == 0 && !has_returns_) {
    collector_->Abort(line, "none of " + QuotedNames(seen_) +
                                " is known as the time of the return: give --columns return=NAME");
  }
  if (numbered_events_ != 0 && numbered_events_ != events_) {
    collector_->Abort(line, "only some events have a time: give a time to all of them, or to none");
  }
  if (const auto doubt = clock_.Undecided(); doubt.line != 0) {
    collector_->Abort(doubt.line, doubt.text);
  }
  for (Record& record : records_) CheckTimes(&record);
  if (!unrecognised_.empty()) {
    collector_->Warn(
        line, "left out " + QuotedNames(unrecognised_) + "; --columns can say what a column means");
  }
  std::vector<TimedOperation> operations = OperationsOf(records_, structs_, names_, collector_);
  if (collector_->failed()) return;
  records_ = {};
  if (std::ranges::count(operations, kNoValue, &TimedOperation::client) == std::ssize(operations)) {
    collector_->Warn(line, "no column names the client, so each operation is a process of its own");
  }
  const long double unit =
      clock_.Unit(std::ranges::min(operations, {}, &TimedOperation::call).call);
  AddTimedOperations(std::move(operations), numbered_events_ == 0 ? unit : 0, collector_);
}

}  // namespace cleave
