// See record_roles.h.
#include "harness/history/records/record_roles.h"

#include <algorithm>
#include <cctype>
#include <unordered_map>

#include "harness/base/format.h"
#include "harness/history/reading/event_fields.h"

namespace cleave {
namespace {

struct RoleRow {
  RecordRole role;
  const char* option;      // its name in --columns
  std::string_view names;  // the usual ones, each between blanks
};

constexpr RoleRow kRoleRows[] = {
    {RecordRole::kProcess, "process",
     " process processid proc pid client clientid cid thread threadid tid worker workerid session "
     "sessionid goroutine actor "},
    {RecordRole::kFunction, "f",
     " f op operation optype operationtype opname opkind opcode function func fn method action "
     "command cmd verb "},
    {RecordRole::kKey, "key", " key k keyname register object obj item variable var "},
    {RecordRole::kValue, "value",
     " value val v input in arg args argument request inputvalue writevalue valuewritten "
     "writtenvalue written "},
    {RecordRole::kOutput, "output",
     " output out result res reply outputvalue resultvalue returnvalue retval readvalue valueread "
     "observed got "},
    {RecordRole::kExpected, "expected",
     " expected expect expectedvalue old oldvalue oldval from compare arg1 "},
    {RecordRole::kNew, "new", " new newvalue newval to arg2 "},
    {RecordRole::kStatus, "status", " status outcome state "},
    {RecordRole::kOk, "ok", " ok success succeeded successful swapped applied "},
    {RecordRole::kExists, "exists", " exists exist found present "},
    {RecordRole::kUnknown, "unknown", " unknown timedout indeterminate failed "},
    {RecordRole::kError, "error", " error err errormessage errmsg exception "},
    {RecordRole::kNode, "node", " node server host replica endpoint "},
    {RecordRole::kType, "type", " type kind event eventtype phase "},
    {RecordRole::kId, "id", " id opid operationid "},
    {RecordRole::kCall, "call",
     " call called start started begin began invoke invoked invocation inv sent send t0 "},
    {RecordRole::kReturn, "return",
     " return returned ret end ended finish finished stop complete completed completion response "
     "resp received recv ack done t1 "},
    {RecordRole::kTime, "time", " time timestamp ts t "},
    {RecordRole::kIgnored, "ignore",
     "  index seq seqno seqnum requestid reqid metadata comment note notes unnamed0 traceid spanid "
     "attempt attempts retry retries comments remark remarks "},
};

constexpr std::pair<std::string_view, double> kUnitSuffixes[] = {
    {"nanoseconds", 1}, {"nanos", 1},   {"nano", 1},           {"ns", 1},     {"us", 1e3},
    {"micros", 1e3},    {"micro", 1e3}, {"microseconds", 1e3}, {"ms", 1e6},   {"millis", 1e6},
    {"milli", 1e6},     {"sec", 1e9},   {"milliseconds", 1e6}, {"secs", 1e9}, {"s", 1e9},
    {"seconds", 1e9},   {"", 0}};

RecordRole UsualRole(std::string_view plain) {
  static const auto roles = [] {
    std::unordered_map<std::string_view, RecordRole> all;
    for (const RoleRow& row : kRoleRows) {
      for (size_t at = 1, end; (end = row.names.find(' ', at)) != row.names.npos; at = end + 1) {
        all.emplace(row.names.substr(at, end - at), row.role);
      }
    }
    return all;
  }();
  const auto found = roles.find(plain);
  return found == roles.end() ? RecordRole::kUnrecognised : found->second;
}

bool IsTimeRole(RecordRole role) { return role >= RecordRole::kCall && role <= RecordRole::kTime; }

/// Recognises "start_time", "t_start", "StartedAt" and "end (ms)".
void FindTimeRole(std::string_view plain, RecordColumn* column) {
  for (const auto& [suffix, unit] : kUnitSuffixes) {
    if (!plain.ends_with(suffix)) continue;
    const std::string_view name = plain.substr(0, plain.size() - suffix.size());
    for (const std::string_view word : {"", "time", "timestamp", "ts", "at", "t", "unix", "utc"}) {
      const size_t rest = name.size() - word.size();
      for (const std::string_view core : {name.ends_with(word) ? name.substr(0, rest) : "",
                                          name.starts_with(word) ? name.substr(word.size()) : ""}) {
        if (core.empty() || !IsTimeRole(UsualRole(core))) continue;
        // "start_ts" has no unit, although it ends like "start_t_s".
        if (suffix == "s" && name.ends_with('t') && word == "t") continue;
        if (column->role == RecordRole::kUnrecognised || column->role == RecordRole::kTime) {
          column->role = UsualRole(core);
          column->unit = unit;
        }
      }
    }
  }
}

/// Recognises "latency", "duration_ms" and "Elapsed (µs)".
bool IsDuration(std::string_view plain) {
  constexpr std::string_view kWords[] = {"latency", "duration", "elapsed", "took", "rtt"};
  return std::ranges::any_of(kWords, [&](auto word) { return plain.starts_with(word); });
}

RecordColumn UsualColumn(const std::string& name) {
  RecordColumn column{name};
  if (!name.empty() && name != "#" && PlainName(name).empty()) return column;  // another script
  const size_t dot = name.find('.');
  const std::string outer = PlainName(name.substr(0, dot));
  const bool output = UsualRole(outer) == RecordRole::kOutput || outer == "response";
  if (dot == name.npos || (!output && UsualRole(outer) != RecordRole::kValue)) {
    column.role = UsualRole(PlainName(name));
    if (column.role == RecordRole::kUnrecognised) FindTimeRole(PlainName(name), &column);
    if (IsDuration(PlainName(name))) column.role = RecordRole::kIgnored;
    if (column.unit == 1e9 && name.contains("\xc2\xb5s")) column.unit = 1e3;  // µs
    return column;
  }
  const std::string inner = PlainName(name.substr(dot + 1));
  const RecordRole role = UsualRole(inner);
  if (inner == "version") {
    column.role = output ? RecordRole::kSeenVersion : RecordRole::kVersion;
  } else if (inner == "id") {
    column.displaced = true;
  } else if (role == RecordRole::kProcess || role == RecordRole::kId ||
             role == RecordRole::kIgnored) {
    column.role = RecordRole::kIgnored;
  } else if (!output) {
    if (!IsTimeRole(role)) column.role = role == RecordRole::kType ? RecordRole::kFunction : role;
  } else if (role == RecordRole::kValue || inner == "values") {
    column.role = RecordRole::kOutput;
  } else if (inner == "timeout") {
    column.role = RecordRole::kUnknown;
  } else if (role == RecordRole::kOutput ||
             (role >= RecordRole::kStatus && role <= RecordRole::kNode)) {
    column.role = role;
  }
  return column;
}

const char* OptionOfRole(RecordRole role) {
  const auto* row = std::ranges::find(kRoleRows, role, &RoleRow::role);
  return row == std::end(kRoleRows) ? "ignore" : row->option;
}

}  // namespace

std::string PlainName(std::string_view name) {
  std::string plain;
  for (const unsigned char c : name) {
    if (c < 0x80 && std::isalnum(c)) plain += static_cast<char>(std::tolower(c));
  }
  return plain;
}

bool NamesInitialValue(std::string_view name) {
  constexpr std::string_view kNames =
      " initial init initialvalue initvalue initialval initval initialstate initstate startvalue ";
  return !name.ends_with('?') && kNames.contains(Format(" {} ", PlainName(name)));
}

std::vector<std::string> RecordRoleNames() {
  std::vector<std::string> names;
  for (const RoleRow& row : kRoleRows) names.emplace_back(row.option);
  return names;
}

std::vector<RecordColumn> RecordColumns(std::span<const std::string> names,
                                        const RecordNames& given) {
  std::vector<RecordColumn> columns;
  for (const std::string& name : names) columns.push_back(UsualColumn(name));
  for (const auto& [option, name] : given.columns) {
    const auto* row = std::ranges::find(kRoleRows, option, &RoleRow::option);
    if (row == std::end(kRoleRows)) continue;
    const bool exact = std::ranges::contains(names, name);
    for (size_t i = 0; i < names.size(); ++i) {
      const bool alike = !PlainName(name).empty() && PlainName(names[i]) == PlainName(name);
      if (exact ? names[i] == name : alike) {
        columns[i].role = row->role;
        columns[i].named = true;
      } else if (columns[i].role == row->role && !columns[i].named) {
        // It may be a second part of the key.
        columns[i].displaced = row->role == RecordRole::kKey;
        columns[i].role = columns[i].displaced ? RecordRole::kUnrecognised : RecordRole::kIgnored;
      }
    }
  }
  for (size_t i = 0; i < columns.size(); ++i) {
    RecordColumn& column = columns[i];
    if (column.named || column.role >= RecordRole::kIgnored) continue;
    if (std::ranges::count(columns, column.role, &RecordColumn::role) < 2) continue;
    // Beside "start" and "end", "call" is what was called and "return" is what it returned.
    const std::string plain = PlainName(column.name);
    constexpr std::string_view kResults[] = {"return", "returned", "ret", "response", "resp"};
    if (std::ranges::contains(kResults, plain)) column.role = RecordRole::kOutput;
    if (plain == "call") column.role = RecordRole::kFunction;
    if (column.role == RecordRole::kNode) column.role = RecordRole::kIgnored;
  }
  return columns;
}

bool HasRole(std::span<const RecordColumn> columns, RecordRole role) {
  return std::ranges::contains(columns, role, &RecordColumn::role);
}

std::string RivalColumns(std::span<const RecordColumn> columns) {
  const RecordColumn* first[static_cast<size_t>(RecordRole::kIgnored)] = {};
  for (const RecordColumn& column : columns) {
    if (column.role >= RecordRole::kIgnored) continue;
    const RecordColumn*& other = first[static_cast<size_t>(column.role)];
    if (other != nullptr && !(column.role == RecordRole::kKey && column.named)) {
      const std::string option = OptionOfRole(column.role);
      return Format(
          "\"{}\" and \"{}\" could both be the column {}: choose one with --columns {}=NAME",
          Excerpt(other->name), Excerpt(column.name), option, option);
    }
    other = &column;
  }
  return "";
}

}  // namespace cleave
