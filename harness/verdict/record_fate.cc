// Follows a record that a log has lost, from its send to the first sign that it was gone.
#include "checkers/shapes/forms.h"
#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/verdict/write_fate.h"

namespace cleave {
namespace {

struct MentionedRecord {
  bool sent;
  ValueId value;
  std::optional<int64_t> offset = {};
};

/// JSON spells the log 7 as "7" where it is the key of an object.
std::string NameOfLog(const ValueTable& values, ValueId log) {
  return values.kind(log) == ValueKind::kString ? std::string(values.AsText(log))
                                                : values.ToText(log);
}

/// What an operation has sent to this log or polled from it, in Cleave's form or in Jepsen's.
std::vector<MentionedRecord> RecordsOfLog(const History& history, const Operation& op,
                                          const std::string& log) {
  const ValueTable& values = history.values();
  const auto parts = [&](ValueId v) {
    return values.IsList(v) ? values.Elements(v) : std::span<const ValueId>();
  };
  std::vector<MentionedRecord> records;
  const auto add = [&](bool sent, ValueId record) {
    const auto pair = parts(record);
    records.push_back({sent, pair.size() == 2 ? pair[1] : record});
    if (pair.size() == 2 && values.IsInt(pair[0])) records.back().offset = values.AsInt(pair[0]);
  };
  const ValueId told = op.outcome == Outcome::kOk && op.output != kNoValue ? op.output : op.input;
  if (values.IsInt(op.input)) {
    if (op.key == kNoKey || NameOfLog(values, history.keys()[op.key]) != log) return {};
    if (history.FunctionName(op.function) == "send") add(true, told);
    if (history.FunctionName(op.function) != "poll") return records;
    for (const ValueId record : parts(told)) add(false, record);
    return records;
  }
  for (const ValueId one : parts(told)) {
    const auto step = parts(one);
    if (step.size() == 3 && WordOf(values, step[0]) == "send" && NameOfLog(values, step[1]) == log)
      add(true, step[2]);
    if (step.size() != 2 || values.kind(step[1]) != ValueKind::kMap) continue;
    const auto logs = values.Elements(step[1]);
    for (size_t at = 0; at < logs.size(); at += 2) {
      if (NameOfLog(values, logs[at]) != log) continue;
      for (const ValueId record : parts(logs[at + 1])) add(false, record);
    }
  }
  return records;
}

/// Has only the send and its record.
std::optional<WriteFate> SendOfRecord(const History& history, const std::string& log,
                                      const Json& value) {
  const auto ops = history.operations();
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (ops[i].outcome == Outcome::kFail) continue;
    for (const MentionedRecord& one : RecordsOfLog(history, ops[i], log)) {
      if (!one.sent || history.values().ToShortJson(one.value) != value) continue;
      return WriteFate{
          .write = i,
          .record = WriteFate::Record{log, history.values().ToShortText(one.value), one.offset}};
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<WriteFate> FateOfLostRecord(const History& history, const Anomaly& anomaly) {
  const Json &log = At(anomaly.detail, "log"), &value = At(anomaly.detail, "value");
  if (!AnomalyNamed(anomaly.name).Has(AnomalyInfo::kLoss) || anomaly.operations.empty())
    return std::nullopt;
  if (value.is_null() || (log.is_null() && anomaly.key == kNoKey)) return std::nullopt;
  const ValueTable& values = history.values();
  const std::string name = log.is_null()     ? NameOfLog(values, history.keys()[anomaly.key])
                           : log.is_string() ? log.get<std::string>()
                                             : DumpJson(log);
  std::optional<WriteFate> fate = SendOfRecord(history, name, value);
  if (!fate || !fate->record || fate->write >= anomaly.operations.back()) return std::nullopt;
  WriteFate::Record& record = *fate->record;
  fate->miss = fate->last_miss = anomaly.operations.back();
  const auto ops = history.operations();
  std::optional<int64_t> offset = record.offset;
  for (uint32_t i = 0; i <= fate->last_miss && ops[i].call < ops[fate->miss].ret; ++i) {
    if (ops[i].outcome != Outcome::kOk || ops[i].ret < ops[fate->write].call) continue;
    for (const MentionedRecord& one : RecordsOfLog(history, ops[i], name)) {
      if (offset && one.offset != offset) continue;
      if (values.ToShortText(one.value) == record.value) {
        offset = one.offset;
        if (!one.sent) fate->seen_before = i;
      } else if (offset && ops[i].ret <= ops[fate->miss].ret) {
        fate->miss = i;
        record.successor = values.ToShortText(one.value);
      }
    }
  }
  return fate;
}

}  // namespace cleave
