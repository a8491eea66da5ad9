// See etcd_report.h.
#include "harness/history/records/etcd_report.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/reading/decoded_text.h"
#include "harness/history/records/go_json.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {
namespace {

/// A third of the size of a TimedOperation, which matters while millions are gathered and sorted.
struct EtcdRecord {
  int64_t call = 0, ret = 0;  // `ret` is 0 if there is none
  ValueId input = kNull, output = kNull, error = kNoValue, client = kNoValue;
  uint32_t line = 0, file = 0;
  EventType type = EventType::kOk;
};

void AddEtcdRecords(Column<EtcdRecord> records, EventCollector* collector) {
  BigVector<std::pair<int64_t, size_t>> order;
  order.reserve(records.size());
  for (const EtcdRecord& record : records) order.emplace_back(record.call, order.size());
  std::ranges::sort(order);
  const FunctionId function = collector->builder().Function("etcd");
  const auto named = [](const EtcdRecord& record) { return record.client != kNoValue; };
  const ValueId unnamed =
      std::ranges::any_of(records, named) ? collector->values().String("unnamed") : kNoValue;
  const auto operation = [&](size_t i) {
    if (i + 8 < order.size()) __builtin_prefetch(&records[order[i + 8].second]);
    const EtcdRecord& record = records[order[i].second];
    TimedOperation op = {.completion = {.type = record.type,
                                        .function = function,
                                        .value = record.output,
                                        .error = record.error},
                         .input = record.input,
                         .client = record.client == kNoValue ? unnamed : record.client,
                         .call = static_cast<long double>(record.call),
                         .origin = {.line = record.line, .file = record.file}};
    if (record.ret != 0) op.ret = static_cast<long double>(record.ret);
    return op;
  };
  AddTimedOperations(order.size(), operation, 1, collector);
}

class EtcdFileReader {
 public:
  /// The first releases wrote Go's error itself as "Err", which becomes {}. A false "IsCreate"
  /// shows that the report has that field.
  EtcdFileReader(TextSource* source, size_t lines, uint32_t file, EventCollector* collector,
                 Column<EtcdRecord>* operations)
      : json_(source, lines, {"Err", "IsCreate"}, "KVs", collector),
        collector_(*collector),
        values_(collector->values()),
        operations_(*operations),
        file_(file) {}

  void Requests() {
    while (json_.NextRecord()) Request();
  }

  /// Each response of a watch becomes an operation that takes no time. One without a time comes
  /// after `end`.
  void Watches(const std::string& client, int64_t* end) {
    for (int n = 1; json_.NextRecord(); ++n) Watch(Format("{}/watch-{}", client, n), end);
  }

 private:
  static int64_t After(int64_t time) { return time == INT64_MAX ? time : time + 1; }
  bool IsMap(ValueId value) const { return values_.kind(value) == ValueKind::kMap; }

  void Request() {
    EtcdRecord op = {.line = static_cast<uint32_t>(json_.line()), .file = file_};
    ValueId output = kNull;
    std::optional<int64_t> call, ret = -1;
    bool others = false;
    int found = 0;  // of Output and Return
    json_.Object([&](ValueId field) {
      const std::string_view name = values_.AsText(field);
      found += name == "Output" || name == "Return";
      if (name == "Input") {
        op.input = json_.Value();
      } else if (name == "Output") {
        output = json_.Value();
      } else if (name == "ClientId" || name == "ClientID") {
        op.client = json_.Value();
      } else if (name == "Call") {
        if (call = json_.Integer(); !call) json_.Value();
      } else if (name == "Return") {
        if (ret = json_.Integer(); !ret && json_.Value() == kNull) ret = -1;
      } else {
        others = !json_.IsEmpty(json_.Value()) || others;
      }
    });
    if (others && found < 2) {
      return collector_.Fail(op.line,
                             "the operation has an unknown field in place of Output or Return");
    }
    if (!IsMap(op.input) || !call || !ret) {
      return collector_.Fail(op.line,
                             "an operation of etcd has an Input, and the integers Call and Return");
    }
    op.call = *call;
    // A request without an answer returns at -1, at 0 or at the end of time.
    if (*ret > 0 && *ret != INT64_MAX) op.ret = *ret;
    if (op.ret != 0 && op.ret < op.call) {
      return collector_.Fail(op.line, "the operation returns before it is called");
    }
    SetOutcome(output, &op);
    operations_.push_back(op);
  }

  void SetOutcome(ValueId output, EtcdRecord* op) const {
    bool unknown = output == kNull || op->ret == 0;
    ValueId error = kNoValue, refusal = kNoValue;
    const auto parts = IsMap(output) ? values_.Elements(output) : std::span<const ValueId>();
    for (size_t i = 0; i < parts.size(); i += 2) {
      const std::string_view name = values_.AsText(parts[i]);
      if (name == "Error") error = parts[i + 1];
      if (name == "ClientError") refusal = parts[i + 1];
      unknown = unknown || name == "Error" || name == "Err" || name == "ResultUnknown" ||
                name == "PartialResponse" || name == "Persisted";
    }
    op->type = unknown ? EventType::kInfo : refusal != kNoValue ? EventType::kFail : EventType::kOk;
    op->output = op->type == EventType::kOk ? output : op->input;
    op->error = unknown ? error : refusal;
  }

  void Watch(const std::string& name, int64_t* end) {
    EtcdRecord op = {.line = static_cast<uint32_t>(json_.line()), .file = file_};
    op.client = values_.String(name);
    const size_t first = operations_.size();
    ValueId request = kNull;
    bool listed = false, others = false;
    json_.Object([&](ValueId field) {
      if (values_.AsText(field) == "Request") {
        request = json_.Value();
      } else if (values_.AsText(field) != "Responses") {
        others = !json_.IsEmpty(json_.Value()) || others;
      } else if (json_.Peek() == '[') {
        json_.Array([&] { Response(&op, end); });
        listed = true;
      } else {
        listed = json_.Value() == kNull;
        others = true;
      }
    });
    if (!IsMap(request) || (!listed && others)) {
      operations_.truncate(first);
      return collector_.Fail(op.line, "a watch of etcd has a Request and a list of Responses");
    }
    const ValueId input[] = {values_.String("Type"),  values_.String("watch"),
                             values_.String("ID"),    op.client,
                             values_.String("Watch"), request};
    const ValueId same = values_.Map(input);
    for (size_t i = first; i < operations_.size(); ++i) operations_[i].input = same;
  }

  void Response(EtcdRecord* op, int64_t* end) {
    std::optional<int64_t> time;
    fields_.clear();
    json_.Object([&](ValueId field) {
      if (values_.AsText(field) == "Time" && (time = json_.Integer())) return;
      const ValueId value = json_.Value();
      if (!json_.IsEmpty(value)) fields_.insert(fields_.end(), {field, value});
    });
    // The responses keep their order, also if a coarse clock gives several the same time.
    op->call = std::max(After(op->call), time > 0 ? * time : * end = After(*end));
    op->ret = op->call;
    op->output = values_.LooseMap(fields_);
    operations_.push_back(*op);
  }

  GoJsonReader json_;
  EventCollector& collector_;
  ValueTable& values_;
  Column<EtcdRecord>& operations_;
  const uint32_t file_;
  std::vector<ValueId> fields_;
};

/// The files of this name in the clients' folders, in the order of their paths.
std::vector<std::filesystem::path> FilesOfClients(const std::filesystem::path& folder,
                                                  const char* name) {
  std::vector<std::filesystem::path> files;
  std::error_code error;  // then it is no report
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::filesystem::path file = entry.path().filename() / name;
    if (file.string().starts_with("client-") && std::filesystem::exists(folder / file, error)) {
      files.push_back(file);
    }
  }
  std::ranges::sort(files);
  return files;
}

TextSource TextOfReport(const std::filesystem::path& file) {
  return AsUtf8(WithoutZstd(TextSource::OpenFile(file), file), file);
}

}  // namespace

bool IsEtcdReport(const std::filesystem::path& folder) {
  return !FilesOfClients(folder, "operations.json").empty();
}

History ReadEtcdReport(const std::filesystem::path& folder) {
  EventCollector collector(folder.string());
  Column<EtcdRecord> operations;
  for (const std::filesystem::path& file : FilesOfClients(folder, "operations.json")) {
    collector.Rename((folder / file).string());
    TextSource source = TextOfReport(folder / file);
    if (source.pending().empty()) continue;
    const uint32_t number = collector.builder().AddFile(file.string());
    EtcdFileReader(&source, 0, number, &collector, &operations).Requests();
  }
  int64_t end = 0;
  for (const EtcdRecord& op : operations) end = std::max({end, op.call, op.ret});
  for (const std::filesystem::path& file : FilesOfClients(folder, "watch.json")) {
    collector.Rename((folder / file).string());
    TextSource source = TextOfReport(folder / file);
    if (source.pending().empty()) continue;
    const uint32_t number = collector.builder().AddFile(file.string());
    EtcdFileReader(&source, 0, number, &collector, &operations)
        .Watches(file.parent_path().string(), &end);
  }
  collector.Rename(folder.string());
  collector.builder().SetAllClients();
  AddEtcdRecords(std::move(operations), &collector);
  return collector.Finish();
}

void ReadEtcdOperations(TextSource* source, size_t lines, EventCollector* collector) {
  Column<EtcdRecord> operations;
  EtcdFileReader(source, lines, 0, collector, &operations).Requests();
  AddEtcdRecords(std::move(operations), collector);
}

}  // namespace cleave
