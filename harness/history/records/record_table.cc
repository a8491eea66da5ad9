// See record_table.h.
#include "harness/history/records/record_table.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/records/record_meaning.h"

namespace cleave {
namespace {

bool IsFieldOfInput(const RecordColumn& column) {
  return column.name.size() > 6 && column.name[5] == '.' &&
         PlainName(column.name.substr(0, 5)) == "input";
}

std::string NoCallTime() {
  return Format("no field has the time of the call: give --columns call=NAME{}", kNeedsTwoTimes);
}

}  // namespace

std::string QuotedNames(const std::set<std::string>& names) {
  std::string text;
  for (const std::string& name : names) {
    if (text.size() > 160) return text + ", …";
    text += Format("{}{}\"", text.empty() ? "\"" : ", \"", Excerpt(name));
  }
  return text;
}

void FailRecord(const Origin& origin, const std::string& reason, EventCollector* collector) {
  const std::string record = Format("record {}: ", origin.record);
  collector->Fail(origin.line, origin.record == 0 ? reason : record + reason);
}

bool IsZeroValue(const ValueTable& values, ValueId value) {
  if (value == kNoValue || value == kNull || values.kind(value) == ValueKind::kFalse) return true;
  if (values.IsInt(value)) return values.AsInt(value) == 0;
  return values.kind(value) == ValueKind::kString && values.AsText(value).empty();
}

std::vector<RecordColumn> RecordTable::Columns(std::span<const std::string> names, size_t line) {
  std::vector<RecordColumn> columns = RecordColumns(names, file_.names);
  if (std::string rivals = RivalColumns(columns); !rivals.empty()) collector_->Abort(line, rivals);
  seen_.insert(names.begin(), names.end());
  file_.structs = file_.structs || std::ranges::any_of(columns, IsFieldOfInput);
  for (const RecordColumn& column : columns) {
    if (column.role >= RecordRole::kCall) continue;
    file_.columns[static_cast<size_t>(column.role)] = column.name;
  }
  compound_key_ = std::ranges::count(file_.names.columns, "key",
                                     [](const auto& column) { return column.first; }) > 1;
  has_calls_ = has_calls_ || HasRole(columns, RecordRole::kCall);
  has_returns_ = has_returns_ || HasRole(columns, RecordRole::kReturn);
  return columns;
}

bool RecordTable::TakeBeside(const std::string& name, ValueId value, size_t line) {
  const ValueTable& values = collector_->values();
  RecordNames& names = file_.names;
  // A list or a map may have a value for each key.
  if (NamesInitialValue(name) && !names.has_initial && values.kind(value) < ValueKind::kList) {
    names.has_initial = true;
    names.initial = collector_->guesses().initial = values.ToText(value);
    collector_->Warn(line,
                     Format("the field \"{}\" is taken for the initial value", Excerpt(name)));
    return true;
  }
  collector_->guesses().beside.push_back({Excerpt(name), value});
  return false;
}

void RecordTable::Begin(Origin origin) {
  next_ = {};
  next_.origin = origin;
  next_left_out_.clear();
  next_key_.clear();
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
    FailRecord(next_.origin, Format("{} {}", Excerpt(column.name), *problem), collector_);
    broken_ = true;
  }
}

void RecordTable::Set(const RecordColumn& column, ValueId value) {
  if (column.role < RecordRole::kCall) next_[column.role] = value;
  if (column.role == RecordRole::kKey && compound_key_) next_key_[column.name] = value;
  if (column.role != RecordRole::kUnrecognised) return;
  LeaveOut(column.name, column.displaced && PlainName(column.name).ends_with("id"), value);
  if (column.displaced || !IsFieldOfInput(column) || IsZeroValue(collector_->values(), value) ||
      !refused_.insert(column.name).second) {
    return;
  }
  FailRecord(next_.origin,
             Format("the field {} may change what the operation does: say what it is, as in "
                    "--columns key={}, or give --columns ignore={}",
                    Excerpt(column.name), Excerpt(column.name), Excerpt(column.name)),
             collector_);
}

void RecordTable::LeaveOut(const std::string& name, bool numbers_records, ValueId value) {
  const auto [place, fresh] = left_out_.try_emplace(name, file_.left_out.size());
  if (fresh) file_.left_out.push_back({name, numbers_records});
  next_left_out_.emplace_back(place->second, value);
}

void RecordTable::KeepLeftOut(size_t record) {
  for (const auto& [column, value] : next_left_out_) {
    // Only the first columns are kept, so that a file whose records all differ needs little room.
    if (column >= kMostLeftOutColumns) continue;
    std::vector<ValueId>& cells = file_.left_out[column].cells;
    if (record >= cells.size()) cells.resize(record + 1, kNoValue);
    if (cells[record] == kNoValue || !IsZeroValue(collector_->values(), value))
      cells[record] = value;
  }
}

void RecordTable::End() {
  if (broken_) return;
  if (!next_key_.empty()) {
    std::vector<ValueId> parts;
    for (const auto& [name, part] : next_key_) parts.push_back(part);
    next_[RecordRole::kKey] = collector_->values().List(parts);
  }
  if (!has_call_ && next_.Has(RecordRole::kType) && !has_returns_) return PairEvent();
  // Go leaves out a call at time 0 if the field has the tag omitempty.
  if (!has_call_ && file_.structs && next_.ret.known) next_.call.known = true;
  if (!next_.call.known) {
    return FailRecord(next_.origin, has_call_ ? "the operation has no call time" : NoCallTime(),
                      collector_);
  }
  if (next_.Has(RecordRole::kType)) {
    const RecordRole role =
        next_.Has(RecordRole::kFunction) ? RecordRole::kStatus : RecordRole::kFunction;
    if (!next_.Has(role)) {
      next_[role] = next_[RecordRole::kType];
    } else {
      LeaveOut(file_.columns[static_cast<size_t>(RecordRole::kType)], false,
               next_[RecordRole::kType]);
    }
  }
  if (const RecordRole id = RecordRole::kId; next_.Has(id)) {
    LeaveOut(file_.columns[static_cast<size_t>(id)], true, next_[id]);
  }
  KeepLeftOut(file_.records.size());
  file_.records.push_back(next_);
}

/// For files with one record for the call and one for the return, like Porcupine's events.
void RecordTable::PairEvent() {
  const ValueTable& values = collector_->values();
  const ValueId process = next_[RecordRole::kProcess];
  if (process != kNoValue && values.kind(process) == ValueKind::kString &&
      PlainName(values.AsText(process)) == "nemesis") {
    if (!has_nemesis_) collector_->Warn(next_.origin.line, "left out the events of the nemesis");
    has_nemesis_ = true;
    return;
  }
  const std::string kind = PlainName(values.ToText(next_[RecordRole::kType]));
  const bool call = kind == "false" || kind == "0" || kind == "call" || kind == "invoke";
  ++events_;
  if (!time_.known) {
    time_ = {static_cast<long double>(events_), true};
    ++numbered_events_;
  }
  const ValueId id = next_[next_.Has(RecordRole::kId) ? RecordRole::kId : RecordRole::kProcess];
  const auto open = open_.find(id);
  if ((id == kNoValue || id == kNull) && call && open != open_.end()) {
    collector_->Abort(next_.origin.line,
                      "calls overlap, and no field says which return belongs to which: give "
                      "--columns process=NAME or --columns id=NAME");
  }
  if (call == (open != open_.end())) {
    return FailRecord(next_.origin,
                      call ? Format("a second call of {} before its return", values.ToShortText(id))
                           : Format("a return ({}) without a call before it; if the record is a "
                                    "whole operation, give --columns call=NAME,return=NAME",
                                    values.ToShortText(next_[RecordRole::kType])),
                      collector_);
  }
  if (call) {
    next_.call = time_;
    next_[RecordRole::kStatus] = next_[RecordRole::kOutput] = kNoValue;
    open_.emplace(id, file_.records.size());
    KeepLeftOut(file_.records.size());
    return file_.records.push_back(next_);
  }
  Record& record = file_.records[open->second];
  for (const RecordRole role : {RecordRole::kFunction, RecordRole::kKey}) {
    // Go writes zeros into the fields that a return does not use.
    if (IsZeroValue(values, next_[role]) || !record.Has(role) || next_[role] == record[role]) {
      continue;
    }
    FailRecord(next_.origin,
               Format("the return has {} where its call has {}", values.ToShortText(next_[role]),
                      values.ToShortText(record[role])),
               collector_);
  }
  KeepLeftOut(open->second);
  open_.erase(open);
  record.ret = time_;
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
  if (collector_->failed() || file_.records.empty()) return;
  const size_t line = file_.records.front().origin.line;
  for (const auto& [role, name] : file_.names.columns) {
    const auto same = [&name](const std::string& s) { return PlainName(s) == PlainName(name); };
    if (role == "ignore" || std::ranges::any_of(seen_, same)) continue;
    collector_->Abort(line, Format("--columns names \"{}\", but the file has only {}",
                                   Excerpt(name), QuotedNames(seen_)));
  }
  if (events_ == 0 && !has_returns_) {
    collector_->Abort(
        line, Format("none of {} is known as the time of the return: give --columns return=NAME{}",
                     QuotedNames(seen_), kNeedsTwoTimes));
  }
  if (events_ == 0 && !has_calls_ && file_.records.size() > 1) {
    collector_->Abort(line, NoCallTime());
  }
  if (numbered_events_ != 0 && numbered_events_ != events_) {
    collector_->Abort(line, "only some events have a time: give a time to all of them, or to none");
  }
  if (const auto doubt = clock_.Undecided(); doubt.line != 0) {
    collector_->Abort(doubt.line, doubt.text);
  }
  for (Record& record : file_.records) CheckTimes(&record);
  const auto call = [](const Record& record) { return record.call.value; };
  if (numbered_events_ == 0)
    file_.unit = clock_.Unit(call(std::ranges::min(file_.records, {}, call)));
  AddRecords(std::move(file_), collector_);
}

}  // namespace cleave
