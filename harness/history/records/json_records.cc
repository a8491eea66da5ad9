// See json_records.h. The fields of a struct get names like "Input.Key".
#include "harness/history/records/json_records.h"

#include <simdjson.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <unordered_map>

#include "harness/base/format.h"
#include "harness/history/json/json_array.h"
#include "harness/history/json/json_event.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/numbers/json_numbers.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/records/record_table.h"

namespace cleave {
namespace {

bool NamesOperations(std::string_view name) {
  const std::string plain = PlainName(name);
  return plain == "operations" || plain == "ops" || plain == "history" || plain == "events" ||
         plain == "records";
}

/// The names in the first object, each with the text from its value on. It checks nothing.
std::map<std::string, std::string_view> FirstFields(std::string_view text) {
  std::map<std::string, std::string_view> fields;
  int depth = 0;
  for (size_t at = text.find('{'); at < text.size() && fields.size() < 256; ++at) {
    if (text[at] == '{' || text[at] == '[') ++depth;
    if ((text[at] == '}' || text[at] == ']') && --depth == 0) break;
    if (text[at] != '"') continue;
    const size_t begin = ++at;
    while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    const size_t colon = text.find_first_not_of(" \t\r\n", at + 1);
    if (depth != 1 || colon == text.npos || text[colon] != ':') continue;
    const size_t value = std::min(text.find_first_not_of(" \t\r\n", colon + 1), text.size());
    fields.emplace(text.substr(begin, at - begin), text.substr(value));
  }
  return fields;
}

HistoryFormat FormatOfFields(const std::map<std::string, std::string_view>& fields) {
  const bool event = fields.contains("type") && fields.contains("f");
  if (!event && fields.contains("logger_name") && fields.contains("message")) {
    return HistoryFormat::kJepsenLog;
  }
  if (fields.contains("Input") && fields.at("Input").starts_with('{')) {
    const auto input = FirstFields(fields.at("Input"));
    const auto has = [&](const char* name) { return input.contains(name); };
    if (has("Type") && (has("Txn") || has("Range") || has("LeaseGrant") || has("LeaseRevoke") ||
                        has("Compact") || has("Defragment"))) {
      return HistoryFormat::kEtcdReport;
    }
  }
  std::vector<std::string> names;
  for (const auto& field : fields) names.push_back(field.first);
  const std::vector<RecordColumn> columns = RecordColumns(names, {});
  const auto has = [&](RecordRole role) { return HasRole(columns, role); };
  bool records = has(RecordRole::kCall) || has(RecordRole::kReturn) ||
                 (has(RecordRole::kType) && has(RecordRole::kId));
  if (fields.contains("type") && fields.contains("process")) {
    // Events may have further fields with any name.
    const std::string type = PlainName(fields.at("type").substr(0, 8));
    records = has(RecordRole::kCall) && !type.starts_with("invoke") && !fields.contains("index") &&
              !fields.at("process").starts_with("\"nemesis");
  }
  return records ? HistoryFormat::kRecords : HistoryFormat::kDetect;
}

class JsonRecordReader {
  using Element = simdjson::dom::element;

 public:
  JsonRecordReader(const RecordNames& names, EventCollector* collector)
      : given_(names), collector_(collector), table_(collector, names) {}

  void Take(std::string_view text, size_t line) {
    Element root;
    if (const auto code = Parse(text, &root)) {
      if (code == simdjson::MEMALLOC) throw std::bad_alloc();
      RawEvent event;
      std::optional<int64_t> index;
      const auto problem = JsonEventParser(collector_).Parse(text, &event, &index);
      return collector_->Fail(line, problem.value_or("malformed JSON"));
    }
    for (const auto field : simdjson::dom::object(root)) {
      if (count_ > 0 || !field.value.is_array() || !NamesOperations(field.key)) continue;
      const simdjson::dom::array list(field.value);
      if (list.size() == 0 || !(*list.begin()).is_object()) continue;
      numbered_ = true;
      TakeBeside(root, field.key, line);
      for (const Element record : list) Add(record, line);
      return;
    }
    if (count_ == 0 && !has_header_ && !IsOperation(RolesOf(root))) {
      has_header_ = true;
      return TakeBeside(root, "", line);
    }
    Add(root, line);
  }

  /// Whether records are named by their number, because several share a line.
  void NumberRecords(bool numbered) { numbered_ = numbered; }
  void Finish() { table_.Finish(); }

 private:
  /// simdjson rounds fractions and refuses long integers, so these are taken out first.
  simdjson::error_code Parse(std::string_view text, Element* root) {
    literals_.clear();
    if (!text.contains('.') && !parser_.parse(text.data(), text.size(), false).get(*root)) {
      return simdjson::SUCCESS;
    }
    WithoutLongNumbers rest = TakeOutLongNumbers(text);
    literals_ = std::move(rest.literals);
    return parser_.parse(rest.text).get(*root);
  }

  std::vector<RecordColumn> RolesOf(Element object) const {
    std::vector<std::string> names;
    for (const auto field : simdjson::dom::object(object)) names.emplace_back(field.key);
    return RecordColumns(names, given_);
  }

  /// Whether the fields are those of an operation or an event, and not those of a header.
  static bool IsOperation(std::span<const RecordColumn> roles) {
    using enum RecordRole;
    const auto has = [&](RecordRole role) { return HasRole(roles, role); };
    const bool happens = has(kCall) || has(kReturn) || has(kType);
    const bool acts = has(kValue) || has(kOutput) || has(kKey) || has(kProcess) || has(kId);
    return has(kFunction) || (happens && acts) || (has(kType) && has(kCall));
  }

  bool HoldsOperations(Element value) const {
    simdjson::dom::element first;
    if (!value.is_array() || value.at(0).get(first) || !first.is_object()) return false;
    const std::vector<RecordColumn> roles = RolesOf(first);
    return HasRole(roles, RecordRole::kValue) || HasRole(roles, RecordRole::kKey);
  }

  /// Takes the fields of an object that describes the history, except for its list of operations.
  void TakeBeside(Element object, std::string_view operations, size_t line) {
    std::set<std::string> left_out;
    for (const auto field : simdjson::dom::object(object)) {
      const std::string name(field.key);
      if (name == operations && field.value.is_array()) continue;
      const RecordColumn column = RecordColumns({&name, 1}, given_)[0];
      if (column.named && column.role == RecordRole::kIgnored) continue;
      if (field.value.is_object() && !PlainName(name).contains("init")) {
        TakeBeside(field.value, "", line);  // such as "config"
        continue;
      }
      if (HoldsOperations(field.value)) {
        collector_->guesses().all.push_back(
            {Format("the field \"{}\" was left out, and may have more operations: put all "
                    "operations into one list, or give --columns ignore={}",
                    Excerpt(name), Excerpt(name))});
      }
      if (!table_.TakeBeside(name, Intern(field.value, RecordRole::kValue), line)) {
        left_out.insert(name);
      }
    }
    if (left_out.empty()) return;
    collector_->Warn(line, Format("left out {} beside the operations", QuotedNames(left_out)));
  }

  /// The digits of an element that is_double().
  std::string Literal(Element value) const {
    return literals_.empty() ? DumpJson(double(value))
                             : std::string(literals_.at(static_cast<size_t>(double(value))));
  }

  /// Whether --columns names this field, or with `part` a field inside it.
  bool IsNamed(std::string_view name, bool part) const {
    return std::ranges::any_of(given_.columns, [&](const auto& column) {
      return part ? column.second.starts_with(Format("{}.", name)) : column.second == name;
    });
  }

  void Field(std::string_view outer, std::string_view name, Element value) {
    if (!given_.columns.empty() && value.is_object()) {
      const std::string whole = std::string(outer) + (outer.empty() ? "" : ".") + std::string(name);
      if (IsNamed(whole, true)) {
        const simdjson::dom::object inner(value);
        for (const auto part : inner) Field(whole, part.key, part.value);
        return;
      }
    }
    names_.append(outer).append(outer.empty() ? "" : ".").append(name).push_back('\0');
    elements_.push_back(value);
  }

  void Flatten(simdjson::dom::object record) {
    names_.clear();
    elements_.clear();
    // The Value of Porcupine's Event is the input of a call (false), or the output of a return.
    std::string_view value_is;
    bool structs = false;
    for (const auto field : record) {
      if (field.key.size() != 4 && field.key.size() != 5) continue;
      const std::string plain = PlainName(field.key);
      structs = structs || (plain == "input" && field.value.is_object());
      if (plain != "kind") continue;
      const std::string kind = PlainName(simdjson::minify(field.value));
      if (kind == "false" || kind == "0" || kind == "call") value_is = "Input";
      if (kind == "true" || kind == "1" || kind == "return") value_is = "Output";
    }
    for (const auto field : record) {
      const bool of_event = !value_is.empty() && PlainName(field.key) == "value";
      const std::string_view name = of_event ? value_is : field.key;
      const std::string plain =
          field.value.is_object() && !IsNamed(name, false) ? PlainName(name) : "";
      if (plain == "input" ||
          (plain == "output" && (structs || of_event || IsOutput(field.value)))) {
        const simdjson::dom::object inner(field.value);
        for (const auto part : inner) Field(name, part.key, part.value);
      } else {
        Field("", name, field.value);
      }
    }
  }

  /// Whether a map is the struct of an output, and not a value that was read.
  static bool IsOutput(Element map) {
    std::vector<std::string> names;
    for (const auto part : simdjson::dom::object(map)) {
      names.push_back(Format("Output.{}", part.key));
    }
    return !HasRole(RecordColumns(names, {}), RecordRole::kUnrecognised);
  }

  const std::vector<RecordColumn>& Layout(size_t line) {
    const auto [layout, fresh] = layouts_.try_emplace(names_);
    if (!fresh) return layout->second;
    std::vector<std::string> names(1);
    for (const char c : names_) c == '\0' ? void(names.emplace_back()) : names.back().push_back(c);
    names.pop_back();
    if (names.size() != elements_.size()) collector_->Abort(line, "a name contains a NUL byte");
    return layout->second = table_.Columns(names, line);
  }

  void Add(Element record, size_t line) {
    ++count_;
    const Origin origin{.line = static_cast<uint32_t>(line), .record = numbered_ ? count_ : 0};
    if (!record.is_object()) return FailRecord(origin, "it is not a JSON object", collector_);
    Flatten(simdjson::dom::object(record));
    const std::vector<RecordColumn>& columns = Layout(line);
    const bool operation = IsOperation(columns) || HasRole(columns, RecordRole::kReturn);
    if (!operation && has_operations_) {
      return FailRecord(origin, "this object is no operation: remove it", collector_);
    }
    has_operations_ = has_operations_ || operation;
    table_.Begin(origin);
    for (size_t i = 0; i < columns.size(); ++i) {
      const RecordRole role = columns[i].role;
      if (role >= RecordRole::kCall && role <= RecordRole::kTime) {
        Time(columns[i], elements_[i]);
      } else if (role != RecordRole::kIgnored) {
        table_.Set(columns[i], Intern(elements_[i], role));
      }
    }
    table_.End();
  }

  void Time(const RecordColumn& column, Element value) {
    if (value.is_string()) return table_.SetTime(column, std::string_view(value));
    char text[40];
    const char* end = nullptr;
    if (value.is_int64()) {
      end = std::to_chars(text, std::end(text), int64_t(value)).ptr;
    } else if (value.is_uint64()) {
      end = std::to_chars(text, std::end(text), uint64_t(value)).ptr;
    } else if (value.is_double()) {
      // With an exponent, the clock cannot take the point for a separator of thousands.
      std::string time = Literal(value);
      std::ranges::replace(time, 'E', 'e');
      if (!time.contains('e')) time += "e0";
      return table_.SetTime(column, time);
    } else {
      return table_.SetTime(column, simdjson::minify(value));
    }
    table_.SetTime(column, {text, static_cast<size_t>(end - text)});
  }

  ValueId Intern(Element value, RecordRole role) {
    ValueTable& values = collector_->values();
    if (value.is_int64()) return values.Int(int64_t(value));
    if (value.is_string()) return values.String(std::string_view(value));
    if (value.is_null()) return kNull;
    if (value.is_bool()) return values.Bool(bool(value));
    if (value.is_uint64()) return values.Number(std::to_string(uint64_t(value)));
    if (value.is_double()) {
      const ValueId number = InternNumber(Literal(value), &values);
      // pandas writes 3 as 3.0 in a column that has a null.
      const std::string text = values.ToText(number);
      const bool whole = role != RecordRole::kKey && text.ends_with(".0");
      return whole ? InternNumber(text.substr(0, text.size() - 2), &values) : number;
    }
    std::vector<ValueId> parts;  // as exact as a key
    if (value.is_array()) {
      for (const Element part : simdjson::dom::array(value)) {
        parts.push_back(Intern(part, RecordRole::kKey));
      }
      return values.List(parts);
    }
    for (const auto field : simdjson::dom::object(value)) {
      parts.push_back(values.String(field.key));
      parts.push_back(Intern(field.value, RecordRole::kKey));
    }
    return values.Map(parts);
  }

  const RecordNames& given_;
  EventCollector* collector_;
  RecordTable table_;
  simdjson::dom::parser parser_;
  std::vector<std::string_view> literals_;  // the numbers that were taken out of the record
  std::string names_;                       // of the record's fields, each ended by a NUL byte
  std::vector<Element> elements_;
  std::unordered_map<std::string, std::vector<RecordColumn>> layouts_;  // by names_
  uint32_t count_ = 0;
  bool numbered_ = false, has_header_ = false, has_operations_ = false;
};

}  // namespace

HistoryFormat DetectJsonRecords(std::string_view text) {
  const auto fields = FirstFields(text);
  if (fields.contains("type")) return FormatOfFields(fields);
  for (const auto& [name, value] : fields) {
    if (!NamesOperations(name) || !value.starts_with('[')) continue;
    const auto first = FirstFields(value);
    if (first.contains("type") || FormatOfFields(first) == HistoryFormat::kRecords) {
      return HistoryFormat::kRecords;
    }
  }
  return FormatOfFields(fields);
}

void ReadJsonRecords(TextSource* source, size_t lines, const RecordNames& names,
                     EventCollector* collector) {
  JsonRecordReader reader(names, collector);
  // Go's Marshal writes a whole array on one line.
  const std::string_view line = source->pending().substr(0, source->pending().find('\n'));
  reader.NumberRecords(line.starts_with('[') &&
                       (line.contains("},{") || line.contains("}, {")));
  ReadJsonArray(source, lines, collector,
                [&](std::string_view text, size_t at) { reader.Take(text, at); });
  reader.Finish();
}

}  // namespace cleave
