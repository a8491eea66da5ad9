// An answer counts only when it has the form that the function requires. For example, the answer to
// a read without "value" does not mean that null was read.
#include "targets/described/answer.h"

#include <algorithm>
#include <stdexcept>

#include "harness/run/clients/answers.h"
#include "targets/described/errors.h"
#include "workloads/types/data_types.h"
#include "workloads/types/rows.h"

namespace cleave {
namespace {

constexpr size_t kShown = 200;  // bytes of a wrong line that messages show

/// Thrown when a line is wrong, and caught in ReadAnswer.
class BadAnswer : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

void RequireSense(bool sense, const char* otherwise) {
  if (!sense) throw BadAnswer(otherwise);
}

std::string OptionalText(const Json& answer, const char* field, const char* otherwise) {
  const auto found = answer.find(field);
  if (found == answer.end() || found->is_null()) return "";
  RequireSense(found->is_string(), otherwise);
  return found->get<std::string>();
}

/// The micro-operations that were asked for, with the values that were read.
Json TransactionRead(const Json& asked, const Json& answered, bool lists) {
  RequireSense(answered.is_array() && answered.size() == asked.size(),
               "\"value\" has not as many micro-operations as were asked");
  Json value = asked;
  for (size_t i = 0; i < asked.size(); ++i) {
    const Json& micro = answered[i];
    RequireSense(
        micro.is_array() && micro.size() == 3 && micro[0] == asked[i][0] && micro[1] == asked[i][1],
        "\"value\" has other micro-operations than were asked");
    if (asked[i][0] != "r") continue;
    RequireSense(!lists || micro[2].is_null() || micro[2].is_array(),
                 "what a micro-operation has read is not a list");
    value[i][2] = micro[2];
  }
  return value;
}

/// A table may be missing, because a migration can lose it. But a wrong name must not look like
/// that, and a store that never has a table says null.
void RequireTables(const Json& tables) {
  RequireSense(tables.is_object() || tables.is_null(), "\"value\" is not an object of tables");
  for (const auto& [name, rows] : tables.items()) {
    const RowsTable* table = FindRowsTable(name);
    RequireSense(table != nullptr, "\"value\" has an unknown table");
    if (rows.is_null()) continue;
    RequireSense(
        rows.is_array() && std::all_of(rows.begin(), rows.end(),
                                       [](const Json& n) { return n.is_number_integer(); }),
        "a table is not a list of whole numbers");
    RequireSense(!table->has_versions || rows.size() % 2 == 0,
                 "a table is not a list of ids, each with its version");
  }
}

bool IsLogOffset(const Json& offset) {
  return offset.is_number_integer() && offset.get<uint64_t>() < uint64_t{INT64_MAX};
}

bool IsLogRecord(const Json& record) {
  return record.is_array() && record.size() == 2 && IsLogOffset(record[0]);
}

bool AreLogRecords(const Json& records) {
  return records.is_array() && std::all_of(records.begin(), records.end(), IsLogRecord);
}

/// Sends and polls in the form of jepsen.tests.kafka. The checker reads any further steps.
void RequireLogSteps(const Json& asked, const Json& answered) {
  RequireSense(answered.is_array() && answered.size() >= asked.size(),
               "\"value\" has not as many micro-operations as were asked");
  for (size_t i = 0; i < asked.size(); ++i) {
    const Json &step = asked[i], &done = answered[i];
    RequireSense(
        step.is_array() && !step.empty() && done.is_array() && !done.empty() && done[0] == step[0],
        "\"value\" has other micro-operations than were asked");
    RequireSense(step[0] != "abort", "a transaction that aborts must fail with rolled-back");
    if (step[0] == "poll") {
      RequireSense(done.size() == 2 && done[1].is_object() &&
                       std::all_of(done[1].begin(), done[1].end(), AreLogRecords),
                   "a poll is not [\"poll\", {log: [[offset, value]…]}]");
    } else if (step[0] == "send" && step.size() == 3 && done != step) {
      RequireSense(done.size() == 3 && done[1] == step[1] && done[2].is_array() &&
                       done[2].size() == 2 && done[2][1] == step[2],
                   "a send is not [\"send\", log, [offset, value]]");
    }
  }
}

bool IsStampedRow(const Json& row) {
  return row.is_array() && row.size() == 2 && row[0].is_number_integer() && row[1].is_number();
}

Json ValueOf(const Json& answer, const std::string& interface, const Invocation& invocation) {
  // A user's workload may have functions of its own.
  const AnswerShape shape = AnswerShapeOf(interface, invocation.f).value_or(AnswerShape::kOptional);
  if (shape == AnswerShape::kNothing) return nullptr;
  const auto found = answer.find("value");
  if (shape == AnswerShape::kOptional && found == answer.end()) return nullptr;
  RequireSense(found != answer.end(), "\"value\" is missing");
  const bool steps = shape == AnswerShape::kTransaction ||
                     (invocation.value.is_array() && invocation.key.is_null());
  if (interface == "log" && shape != AnswerShape::kOptional && steps) {
    if (invocation.value.is_array()) RequireLogSteps(invocation.value, *found);
    return *found;
  }
  switch (shape) {
    case AnswerShape::kNumber:
      RequireSense(found->is_number_integer(), "\"value\" is not a whole number");
      break;
    case AnswerShape::kList: RequireSense(found->is_array(), "\"value\" is not a list"); break;
    case AnswerShape::kObject:
      RequireSense(found->is_object(), "\"value\" is not an object");
      break;
    case AnswerShape::kTransaction:
      return TransactionRead(invocation.value, *found, interface == "append");
    case AnswerShape::kTables: RequireTables(*found); break;
    case AnswerShape::kOffset:
      RequireSense(IsLogOffset(*found), "\"value\" is not an offset: a whole number from 0");
      return Json::array({*found, invocation.value});
    case AnswerShape::kRecords:
      RequireSense(AreLogRecords(*found), "\"value\" is not a list of [offset, value]");
      break;
    case AnswerShape::kStampedRow:
      RequireSense(IsStampedRow(*found), "\"value\" is not [value, timestamp], two numbers");
      break;
    case AnswerShape::kStampedRows:
      RequireSense(found->is_array() && std::all_of(found->begin(), found->end(), IsStampedRow),
                   "\"value\" is not a list of [value, timestamp]");
      break;
    case AnswerShape::kIdentifier:
      RequireSense(found->is_number() || found->is_string(), "\"value\" is no number or text");
      break;
    case AnswerShape::kAny:
    case AnswerShape::kOptional:
    case AnswerShape::kNothing: break;
  }
  return *found;
}

Completion CompletionOf(const Json& answer, const std::string& interface,
                        const Invocation& invocation, bool* overruled) {
  const std::string type = OptionalText(answer, "type", "\"type\" is not a text");
  if (type == "ok") return Succeeded(ValueOf(answer, interface, invocation));
  RequireSense(type == "fail" || type == "info", "\"type\" is not ok, fail or info");
  Completion completion = Refused(OptionalText(answer, "error", "\"error\" is not a text"),
                                  OptionalText(answer, "text", "\"text\" is not a text"));
  const bool read = IsRead(invocation.f, invocation.value);
  const UserError* known = FindUserError(completion.error);
  *overruled = type == "fail" && !read && known != nullptr && !known->definite;
  if (type == "info" || *overruled) completion.outcome = Outcome::kInfo;
  completion.served = known != nullptr && known->answered;
  const auto observed = answer.find("observed");
  const bool failed = completion.outcome == Outcome::kFail;
  if (failed && !read && observed != answer.end()) completion.observed = *observed;
  if (completion.error.empty()) completion.error = "error";
  return completion;
}

}  // namespace

std::string RequestLine(int64_t id, const Invocation& invocation) {
  constexpr int64_t kNanosecondsOfMillisecond = 1'000'000;
  Json request;
  request["id"] = id;
  request["f"] = invocation.f;
  request["key"] = invocation.key;
  request["value"] = invocation.value;
  request["timeout_ms"] = (invocation.deadline - invocation.time) / kNanosecondsOfMillisecond;
  return DumpJson(request);
}

UserAnswer ReadAnswer(std::string_view line, int64_t id, const std::string& interface,
                      const Invocation& invocation) {
  UserAnswer answer;
  const Json json = TryParseJson(line);
  try {
    RequireSense(!json.is_discarded(), "not JSON");
    RequireSense(json.is_object(), "not an object");
    const auto named = json.find("id");
    RequireSense(named != json.end() && named->is_number_integer(), "\"id\" is not a number");
    RequireSense(*named >= 1 && *named <= id, "\"id\" is of no operation that was asked");
    if (*named != id) {
      answer.kind = UserAnswer::Kind::kRepeated;
      return answer;
    }
    answer.completion = CompletionOf(json, interface, invocation, &answer.overruled);
    answer.completion.node = OptionalText(json, "host", "\"host\" is not a text");
    RequireSense(!IsNonsense(answer.completion), "nested too deeply to be data");
    answer.reusable = answer.completion.outcome == Outcome::kInfo &&
                      !IsRead(invocation.f, invocation.value) &&
                      json.value("reusable", Json()) == true;
    answer.kind = UserAnswer::Kind::kAnswer;
  } catch (const BadAnswer& error) {
    answer.why = std::string(error.what()) + ": " + std::string(line.substr(0, kShown));
  }
  return answer;
}

}  // namespace cleave
