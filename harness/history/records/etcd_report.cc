// See etcd_report.h.
#include "harness/history/records/etcd_report.h"

#include <algorithm>

#include "harness/history/json/json_array.h"
#include "harness/history/reading/decoded_text.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {
namespace {

bool IsUnsetInGo(const Json& json) {
  return json.is_null() || json == false || json == 0 || json == "" ||
         (json.is_structured() && json.empty());
}

/// Releases differ in which empty fields they write. Elements of lists stay in their places.
Json WithoutUnset(const Json& json) {
  if (!json.is_structured()) return json;
  Json kept = json.is_array() ? Json::array() : Json::object();
  for (auto part = json.begin(); part != json.end(); ++part) {
    Json value = WithoutUnset(*part);
    if (json.is_array()) {
      kept.push_back(std::move(value));
    } else if (!IsUnsetInGo(value)) {
      kept[part.key()] = std::move(value);
    }
  }
  return kept;
}

Json FieldOfOperation(const Json& record, const char* name) {
  return record.is_object() && record.contains(name) ? record[name] : Json();
}

void SetEtcdOutcome(const Json& output, ValueTable* values, TimedOperation* op) {
  const Json response = WithoutUnset(output);
  RawEvent& done = op->completion;
  done.value = op->input;
  const auto has = [&](const char* name) {
    return response.is_object() && response.contains(name);
  };
  // The first releases wrote Go's error itself, which becomes {}.
  if (has("Error") || !FieldOfOperation(output, "Err").is_null() || has("ResultUnknown") ||
      has("PartialResponse") || has("Persisted") || output.is_null() || !op->ret) {
    done.type = EventType::kInfo;
    if (has("Error")) done.error = values->FromJson(response["Error"]);
  } else if (has("ClientError")) {
    done.type = EventType::kFail;
    done.error = values->FromJson(response["ClientError"]);
  } else {
    done.type = EventType::kOk;
    done.value = values->FromJson(response);
  }
}

void TakeEtcdFile(TextSource* source, size_t lines, uint32_t file, EventCollector* collector,
                  std::vector<TimedOperation>* operations) {
  ValueTable& values = collector->values();
  ReadJsonArray(source, lines, collector, [&](std::string_view text, size_t line) {
    const Json record = TryParseJson(text);
    if (record.is_discarded()) return collector->Fail(line, "malformed JSON");
    const Json input = FieldOfOperation(record, "Input"), call = FieldOfOperation(record, "Call"),
               ret = FieldOfOperation(record, "Return");
    if (!input.is_object() || !call.is_number_integer() ||
        !(ret.is_null() || ret.is_number_integer())) {
      return collector->Fail(line,
                             "an operation of etcd has an Input, and the integers Call and "
                             "Return");
    }
    TimedOperation op;
    op.completion.function = collector->builder().Function("etcd");
    op.input = values.FromJson(WithoutUnset(input));
    for (const char* name : {"ClientId", "ClientID"}) {
      if (record.contains(name)) op.client = values.FromJson(record[name]);
    }
    op.call = static_cast<long double>(call.get<int64_t>());
    // A request without an answer returns at -1, at 0 or at the end of time.
    const int64_t returned = ret.is_null() ? -1 : ret.get<int64_t>();
    if (returned > 0 && returned != INT64_MAX) op.ret = static_cast<long double>(returned);
    if (op.ret && *op.ret < op.call) {
      return collector->Fail(line, "the operation returns before it is called");
    }
    op.origin = {.line = static_cast<uint32_t>(line), .file = file};
    SetEtcdOutcome(FieldOfOperation(record, "Output"), &values, &op);
    operations->push_back(op);
  });
}

/// Each response of a watch becomes an operation that takes no time. One without a time comes
/// after `end`.
void TakeEtcdWatches(TextSource* source, const std::string& client, uint32_t file, long double* end,
                     EventCollector* collector, std::vector<TimedOperation>* operations) {
  ValueTable& values = collector->values();
  int watches = 0;
  ReadJsonArray(source, 0, collector, [&](std::string_view text, size_t line) {
    const Json record = TryParseJson(text);
    if (record.is_discarded()) return collector->Fail(line, "malformed JSON");
    const Json request = FieldOfOperation(record, "Request");
    const Json responses = FieldOfOperation(record, "Responses");
    if (!request.is_object() || !(responses.is_array() || responses.is_null())) {
      return collector->Fail(line, "a watch of etcd has a Request and a list of Responses");
    }
    const std::string name = client + "/watch-" + std::to_string(++watches);
    TimedOperation op;
    op.completion.function = collector->builder().Function("etcd");
    op.completion.type = EventType::kOk;
    op.input = values.FromJson({{"Type", "watch"}, {"ID", name}, {"Watch", WithoutUnset(request)}});
    op.client = values.String(name);
    op.origin = {.line = static_cast<uint32_t>(line), .file = file};
    for (const Json& response : responses) {
      const Json time = FieldOfOperation(response, "Time");
      const bool timed = time.is_number_integer() && time > 0;
      // The responses keep their order, also if a coarse clock gives several the same time.
      op.call =
          std::max(op.call + 1, timed ? static_cast<long double>(time.get<int64_t>()) : ++*end);
      op.ret = op.call;
      op.completion.value = values.FromJson(WithoutUnset(response));
      operations->push_back(op);
    }
  });
}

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

}  // namespace

bool IsEtcdReport(const std::filesystem::path& folder) {
  return !FilesOfClients(folder, "operations.json").empty();
}

History ReadEtcdReport(const std::filesystem::path& folder) {
  EventCollector collector(folder.string());
  std::vector<TimedOperation> operations;
  for (const std::filesystem::path& file : FilesOfClients(folder, "operations.json")) {
    collector.Rename((folder / file).string());
    TextSource source = AsUtf8(WithoutZstd(TextSource::OpenFile(folder / file), folder / file));
    if (source.pending().empty()) continue;
    TakeEtcdFile(&source, 0, collector.builder().AddFile(file.string()), &collector, &operations);
  }
  long double end = 0;
  for (const TimedOperation& op : operations) end = std::max(end, op.ret.value_or(op.call));
  for (const std::filesystem::path& file : FilesOfClients(folder, "watch.json")) {
    collector.Rename((folder / file).string());
    TextSource source = AsUtf8(WithoutZstd(TextSource::OpenFile(folder / file), folder / file));
    if (source.pending().empty()) continue;
    TakeEtcdWatches(&source, file.parent_path().string(),
                    collector.builder().AddFile(file.string()), &end, &collector, &operations);
  }
  collector.Rename(folder.string());
  collector.builder().SetAllClients();
  AddTimedOperations(std::move(operations), 1, &collector);
  return collector.Finish();
}

void ReadEtcdOperations(TextSource* source, size_t lines, EventCollector* collector) {
  std::vector<TimedOperation> operations;
  TakeEtcdFile(source, lines, 0, collector, &operations);
  AddTimedOperations(std::move(operations), 1, collector);
}

}  // namespace cleave
