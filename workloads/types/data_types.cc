// See data_types.h. docs/reference/clients.md says what each function does.
#include "workloads/types/data_types.h"

#include <algorithm>

namespace cleave {
namespace {

/// Whether a list like [["r", …], ["w", …]] has a step with one of these names.
bool HasStep(const Json& steps, std::initializer_list<std::string_view> names) {
  return steps.is_array() && std::ranges::any_of(steps, [names](const Json& step) {
           return step.is_array() && !step.empty() && step[0].is_string() &&
                  std::ranges::contains(names, step[0].get_ref<const std::string&>());
         });
}

bool TxnWrites(const Json& value) {
  return !value.is_array() || HasStep(value, {"w", "append", "send"});
}

bool SqlWrites(const Json& value) {
  return value.contains("do") && HasStep(value["do"], {"update", "assign", "delete", "insert",
                                                       "ignore", "catch", "upsert", "merge"});
}

DataFunction Reading(const char* name, AnswerShape answer) { return {name, answer, true}; }

std::vector<DataType> AllDataTypes() {
  using enum AnswerShape;
  return {
      {.name = "register",
       .functions = {Reading("read", kAny),
                     {.name = "write", .repeatable = true},
                     {"cas"},
                     {"delete"},
                     {"create"}},
       .keyed = true,
       .takes_prefix = true,
       .large_values = true,
       .one_statement = true,
       .trials = {{"write", "1"}, {"read", "null"}, {"cas", "[1, 2]"}, {"delete", "null"}},
       .form = DataForm::kKeys},
      {.name = "set",
       .functions = {{"add"}, Reading("read", kList)},
       .one_statement = true,
       .counts_losses = true,
       .trials = {{"add", "1"}, {"read", "null"}},
       .form = DataForm::kKeys},
      {.name = "folder",
       .functions = {{"add"}, {"remove"}, Reading("read", kList)},
       .keyed = true,
       .takes_prefix = true,
       .form = DataForm::kKeys},
      {.name = "append",
       .functions = {{.name = "txn", .answer = kTransaction, .writes = TxnWrites}},
       .takes_prefix = true,
       .large_values = true,
       .trials = {{"txn", R"([["append", "trial", 1], ["append", "trial", 2]])"},
                  {"txn", R"([["r", "trial", null]])"}},
       .form = DataForm::kKeys},
      {.name = "wr",
       .functions = {{"txn", kTransaction, false, TxnWrites, true}},
       .takes_prefix = true,
       .large_values = true,
       .trials = {{"txn", R"([["w", "trial", 1], ["w", "trial", 2]])"},
                  {"txn", R"([["r", "trial", null]])"}},
       .form = DataForm::kKeys},
      {.name = "bank",
       .functions = {{"transfer"}, Reading("read", kObject)},
       .form = DataForm::kBank},
      {.name = "g2", .functions = {{"insert"}}, .keyed = true, .takes_prefix = true},
      {.name = "counter",
       .functions = {{"add"}, Reading("read", kNumber)},
       .one_statement = true,
       .trials = {{"add", "1"}, {"read", "null"}},
       .form = DataForm::kCounter},
      {.name = "queue",
       .functions = {{"enqueue"}, {"dequeue", kAny}, {"drain", kList}},
       .trials = {{"enqueue", "1"}, {"dequeue", "null"}, {"drain", "null"}},
       .form = DataForm::kQueue},
      {.name = "lock",
       .functions = {{"acquire", kOptional}, {"release", kOptional}, {"commit", kOptional}},
       .keyed = true,
       .takes_prefix = true,
       .clients_keep_state = true},
      {.name = "rows",
       .functions =
           {{"write"}, {"insert"}, Reading("scan", kTables), Reading("watch", kTables), {"alter"}},
       .keyed = true},
      {.name = "log",
       .functions = {{"send", kOffset},
                     Reading("poll", kRecords),
                     {.name = "txn", .answer = kTransaction, .writes = TxnWrites},
                     {.name = "subscribe", .writes = [](const Json&) { return false; }}},
       .keyed = true,
       .clients_keep_state = true,
       .form = DataForm::kLog},
      {.name = "monotonic",
       .functions = {{"add", kStampedRow}, Reading("read", kStampedRows)},
       .keyed = true,
       .takes_prefix = true,
       .trials = {{"add", "null"}, {"read", "null"}},
       .form = DataForm::kStampedRows},
      {.name = "ids",
       .functions = {{"generate", kIdentifier}},
       .one_statement = true,
       .trials = {{"generate", "null"}}},
      {.name = "mvcc",
       .functions = {Reading("get", kAny),
                     {"put", kAny},
                     {"delete", kAny},
                     {"transact", kAny},
                     {"grant", kAny},
                     {"revoke", kAny},
                     Reading("watch", kAny),
                     Reading("poll", kAny),
                     {.name = "compact",
                      .answer = kAny,
                      .harm = "it compacts all keys, and can make the members diverge"}},
       .described = false,
       .form = DataForm::kVersions},
      {.name = "sql",
       .functions = {{"create", kAny},
                     {.name = "sql", .answer = kAny, .writes = SqlWrites},
                     {.name = "dump", .answer = kAny, .writes = [](const Json&) { return false; }}},
       .described = false,
       .form = DataForm::kTable},
  };
}

/// Functions of one name agree in whether they write.
const DataFunction* FirstFunctionNamed(std::string_view name) {
  for (const DataType& type : DataTypes()) {
    if (const DataFunction* function = type.Find(name)) return function;
  }
  return nullptr;
}

}  // namespace

const DataFunction* DataType::Find(std::string_view function) const {
  const auto found = std::ranges::find(functions, function, &DataFunction::name);
  return found == functions.end() ? nullptr : &*found;
}

std::span<const DataType> DataTypes() {
  static const std::vector<DataType> types = AllDataTypes();
  return types;
}

const DataType& DataTypeNamed(std::string_view name) {
  static const DataType unknown = {.name = "", .functions = {}, .described = false};
  const auto found = std::ranges::find(DataTypes(), name, &DataType::name);
  return found == DataTypes().end() ? unknown : *found;
}

bool IsReadFunction(std::string_view function) {
  const DataFunction* found = FirstFunctionNamed(function);
  return found != nullptr && found->reads;
}

bool ChangesData(std::string_view function, const Json& value) {
  const DataFunction* found = FirstFunctionNamed(function);
  return found == nullptr || (found->writes != nullptr ? found->writes(value) : !found->reads);
}

bool OnlySomeCallsWrite(std::string_view function) {
  const DataFunction* found = FirstFunctionNamed(function);
  return found != nullptr && found->writes != nullptr;
}

std::vector<std::string> UserInterfaces() {
  std::vector<std::string> names;
  for (const DataType& type : DataTypes()) {
    if (type.described) names.push_back(type.name);
  }
  return names;
}

std::vector<std::string> UserFunctions(std::string_view interface) {
  std::vector<std::string> names;
  const DataType& type = DataTypeNamed(interface);
  for (const DataFunction& function : type.functions) {
    if (type.described) names.push_back(function.name);
  }
  return names;
}

std::optional<AnswerShape> AnswerShapeOf(std::string_view interface, std::string_view function) {
  const DataType& type = DataTypeNamed(interface);
  const DataFunction* found = type.described ? type.Find(function) : nullptr;
  return found == nullptr ? std::nullopt : std::optional(found->answer);
}

}  // namespace cleave
