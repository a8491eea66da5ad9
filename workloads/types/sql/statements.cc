// See statements.h.
#include "workloads/types/sql/statements.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "harness/base/format.h"

namespace cleave::predicates {
namespace {

constexpr std::string_view kVerbNames[] = {
    "select", "join",  "lock",      "update", "assign", "delete", "insert", "ignore",  "catch",
    "upsert", "merge", "savepoint", "undo",   "alter",  "crowd",  "commit", "rollback"};
constexpr std::string_view kAttributeNames[] = {"id", "grp", "val"};
constexpr std::string_view kDialectNames[] = {"postgres", "mariadb", "mysql"};
constexpr std::string_view kIsolationNames[] = {"", "read uncommitted", "read committed",
                                                "repeatable read", "serializable"};
constexpr int kMostCells = 1000;

class SqlValueReader {
 public:
  explicit SqlValueReader(const ValueTable& values) : values_(values) {}

  [[noreturn]] void Refuse(const std::string& expected, ValueId value) const {
    throw std::invalid_argument(Format("expected {}, and found {}", expected,
                                       value == kNoValue ? "none" : values_.ToShortText(value)));
  }
  ValueId Field(ValueId map, std::string_view name) const {
    if (map == kNoValue || values_.kind(map) != ValueKind::kMap) Refuse("an object", map);
    const auto parts = values_.Elements(map);
    for (size_t at = 0; at + 1 < parts.size(); at += 2) {
      const bool text = values_.kind(parts[at]) == ValueKind::kString;
      if (text && values_.AsText(parts[at]) == name) return parts[at + 1];
    }
    return kNoValue;
  }

  int Number(ValueId value, const char* what, int low = 0, int high = INT32_MAX) const {
    if (!values_.IsInt(value) || values_.AsInt(value) < low || values_.AsInt(value) > high) {
      Refuse(what + (Format(" from {}", low)) + (high == INT32_MAX ? "" : Format(" to {}", high)),
             value);
    }
    return static_cast<int>(values_.AsInt(value));
  }
  std::string_view Text(ValueId value, const char* what) const {
    if (value == kNoValue) return "";
    if (values_.kind(value) != ValueKind::kString) Refuse(what, value);
    return values_.AsText(value);
  }
  std::span<const ValueId> List(ValueId value, const char* what, size_t fewest = 0,
                                size_t most = SIZE_MAX) const {
    if (!values_.IsList(value)) Refuse(what, value);
    const auto list = values_.Elements(value);
    if (list.size() < fewest || list.size() > most) Refuse(what, value);
    return list;
  }
  size_t OneOf(std::span<const std::string_view> names, ValueId value, const char* what) const {
    const auto found = std::ranges::find(names, Text(value, what));
    if (found == names.end()) Refuse(what, value);
    return static_cast<size_t>(found - names.begin());
  }
  std::string Isolation(ValueId map) const {
    const char* what = "an isolation level such as \"read committed\"";
    return std::string(kIsolationNames[OneOf(kIsolationNames, Field(map, "isolation"), what)]);
  }
  Features FeatureList(ValueId map, std::string_view name) const {
    return FeaturesNamed(Text(Field(map, name), "features with commas"));
  }

  /// A predicate or a row outside of the cell would meet what the checker does not look at.
  int InCell(ValueId value, int cell) const {
    return Number(value, "an id or a group", cell * kCellWidth, (cell + 1) * kCellWidth - 1);
  }
  Tuple NewRow(ValueId value, int cell) const {
    const auto row = List(value, "[id, grp, val]", 3, 3);
    return {InCell(row[0], cell), InCell(row[1], cell), Number(row[2], "a value")};
  }
  Predicate Where(ValueId value, int cell) const {
    const auto parts = List(value, "[column, low, high] or [column, low, high, parity]", 3, 4);
    const size_t attribute = OneOf(std::span(kAttributeNames, 2), parts[0], "id or grp");
    return {static_cast<Attribute>(attribute), InCell(parts[1], cell), InCell(parts[2], cell),
            parts.size() == 4 ? Number(parts[3], "a parity", 0, 1) : -1};
  }

  Statement OneStatement(ValueId value, int cell) const {
    const auto parts = List(value, "a statement", 1);
    Statement made{static_cast<Verb>(OneOf(kVerbNames, parts[0], "a verb such as \"select\""))};
    const size_t size = made.Updates()                                           ? 3
                        : made.verb <= Verb::kMerge || made.verb == Verb::kAlter ? 2
                                                                                 : 1;
    if (parts.size() != size) Refuse(Format("a statement of {} parts", size), value);
    if (made.verb == Verb::kAlter) made.to = Number(parts[1], "a change");
    if (made.Inserts()) {
      made.row = NewRow(parts[1], cell);
      made.where = {kId, made.row[kId], made.row[kId]};
    } else if (made.verb <= Verb::kMerge) {
      made.where = Where(parts[1], cell);
    }
    if (!made.Updates()) return made;
    const auto set = List(parts[2], "[column, value]", 2, 2);
    made.sets = static_cast<Attribute>(OneOf(kAttributeNames, set[0], "id, grp or val"));
    made.to = made.sets == kValue ? Number(set[1], "a value") : InCell(set[1], cell);
    if (made.verb == Verb::kAssign && made.sets != kValue) Refuse("an assign of val", value);
    if (made.verb == Verb::kAssign) made.where.unless = made.to;
    const bool by_key = made.where.attribute == kId && made.where.low == made.where.high;
    if (made.sets == kId && (made.Inserts() || !by_key)) Refuse("an update of one id", value);
    return made;
  }

  void Statements(ValueId map, Transaction* into) const {
    const ValueId all = Field(map, "do");
    const auto list = List(all, "a list of statements in \"do\"", 1, kTagsOfTransaction);
    into->statements.reserve(list.size());
    bool saved = false;
    for (const ValueId& value : list) {
      const Verb verb = into->statements.emplace_back(OneStatement(value, into->cell)).verb;
      const bool fits = into->statements.back().Alone()
                            ? list.size() == 1
                            : (verb > Verb::kAlter) == (&value == &list.back());
      if (!fits) Refuse("statements of which only the last is a commit or a rollback", all);
      if (verb == Verb::kUndo && !saved) Refuse("a savepoint before each undo", all);
      saved = verb == Verb::kSavepoint || (saved && verb != Verb::kUndo);
    }
    const ValueId turns = Field(map, "turns");
    if (turns == kNoValue) return;
    into->turns.reserve(list.size());
    for (const ValueId turn : List(turns, "a turn for each statement", list.size(), list.size())) {
      into->turns.push_back(
          Number(turn, "a turn", into->turns.empty() ? 0 : into->turns.back() + 1));
    }
  }

 private:
  const ValueTable& values_;
};

Json StatementJson(const Statement& statement) {
  Json json = Json::array({kVerbNames[static_cast<size_t>(statement.verb)]});
  const Predicate& where = statement.where;
  if (statement.verb == Verb::kAlter) json.push_back(statement.to);
  if (statement.Inserts()) {
    json.push_back(statement.row);
  } else if (statement.verb <= Verb::kMerge) {
    json.push_back(Json::array({kAttributeNames[where.attribute], where.low, where.high}));
    if (where.parity >= 0) json.back().push_back(where.parity);
  }
  if (statement.Updates()) {
    json.push_back(Json::array({kAttributeNames[statement.sets], statement.to}));
  }
  return json;
}

}  // namespace

std::vector<Tuple> SqlTable::FirstRows(int of_cell) const {
  if (of_cell == cell) return rows;
  if (of_cell >= cells) return {};
  const int base = of_cell * kCellWidth;  // The last group is empty.
  return {{base, base, 0}, {base + 1, base + 1, 1}, {base + 2, base + 1, 2}};
}

Features FeaturesOf(const std::vector<Statement>& statements) {
  constexpr Features kOfVerbs[] = {0,           kJoins,   kLocks,   0,        kAssigns, kDeletes,
                                   kInserts,    kIgnores, kCatches, kUpserts, kMerges,  kSavepoints,
                                   kSavepoints, kDdl,     kCrowds,  0,        0};
  Features features = 0;
  for (const Statement& statement : statements) {
    features |= kOfVerbs[static_cast<size_t>(statement.verb)];
    if (statement.Moves()) features |= kMoves;
  }
  if (!statements.empty() && statements[0].verb == Verb::kSavepoint) features |= kFirstSavepoint;
  return features;
}

Json ToJson(const Transaction& transaction) {
  Json json = {{"table", transaction.table}, {"cell", transaction.cell}, {"n", transaction.number}};
  for (const Statement& one : transaction.statements) json["do"].push_back(StatementJson(one));
  if (transaction.features != 0) json["features"] = FeatureNames(transaction.features);
  if (!transaction.isolation.empty()) json["isolation"] = transaction.isolation;
  if (transaction.pause > 0) json["pause"] = transaction.pause;
  if (transaction.turns.empty()) return json;
  const Batch& batch = transaction.batch;
  json["batch"] = Json::array({batch.number, batch.members, batch.patience});
  json["turns"] = transaction.turns;
  return json;
}

Json ToJson(const SqlTable& table, bool answer) {
  Json json = {
      {"table", table.number}, {"features", FeatureNames(table.features)}, {"cells", table.cells}};
  if (!table.isolation.empty()) json["isolation"] = table.isolation;
  if (table.cell >= 0) json["cell"] = table.cell;
  if (table.cell >= 0) json["rows"] = table.rows;
  if (answer) json["dialect"] = kDialectNames[static_cast<size_t>(table.dialect)];
  if (answer) json["lacks"] = FeatureNames(table.lacks);
  if (answer && table.galera) json["galera"] = *table.galera;
  return json;
}

Json ToJson(const Script& script) {
  Json json = ToJson(script.table);
  json.erase("table");
  for (const Transaction& transaction : script.transactions) {
    const Json whole = ToJson(transaction);
    json["transactions"].push_back({{"do", whole.at("do")}, {"turns", transaction.turns}});
  }
  return json;
}

Transaction ReadTransaction(const ValueTable& values, ValueId value) {
  const SqlValueReader read(values);
  Transaction made;
  made.table = read.Number(read.Field(value, "table"), "a \"table\"");
  made.cell = read.Number(read.Field(value, "cell"), "a \"cell\"", 0, kMostCells);
  made.number = read.Number(read.Field(value, "n"), "an \"n\"", 1, 10'000);
  made.features = read.FeatureList(value, "features");
  made.isolation = read.Isolation(value);
  read.Statements(value, &made);
  const ValueId pause = read.Field(value, "pause");
  if (pause != kNoValue) made.pause = read.Number(pause, "a pause");
  if (made.turns.empty()) return made;
  const auto batch = read.List(read.Field(value, "batch"), "[batch, members, patience]", 3, 3);
  made.batch = {read.Number(batch[0], "a batch"), read.Number(batch[1], "members"),
                read.Number(batch[2], "a patience")};
  return made;
}

SqlTable ReadTable(const ValueTable& values, ValueId value) {
  const SqlValueReader read(values);
  SqlTable table;
  table.number = read.Number(read.Field(value, "table"), "a \"table\"");
  table.features = read.FeatureList(value, "features");
  table.lacks = read.FeatureList(value, "lacks");
  table.isolation = read.Isolation(value);
  table.cells = read.Number(read.Field(value, "cells"), "\"cells\"", 0, kMostCells);
  if (const ValueId dialect = read.Field(value, "dialect"); dialect != kNoValue) {
    table.dialect = static_cast<Dialect>(read.OneOf(kDialectNames, dialect, "a dialect"));
  }
  if (const ValueId galera = read.Field(value, "galera"); galera != kNoValue) {
    table.galera = values.kind(galera) != ValueKind::kFalse;
  }
  const ValueId cell = read.Field(value, "cell");
  if (cell == kNoValue) return table;
  table.cell = read.Number(cell, "a \"cell\"", 0, kMostCells);
  for (const ValueId row : read.List(read.Field(value, "rows"), "\"rows\"", 0, kCellWidth)) {
    table.rows.push_back(read.NewRow(row, table.cell));
  }
  return table;
}

Script ReadScript(const Json& json) {
  constexpr size_t kMostSessions = 20;
  ValueTable values;
  Json numbered = json;
  if (json.is_object()) numbered["table"] = 0;
  const ValueId value = values.FromJson(numbered);
  const SqlValueReader read(values);
  read.Number(read.Field(value, "cell"), "a \"cell\"");
  Script script{ReadTable(values, value), {}};
  const char* what = "1 to 20 \"transactions\"";
  for (const ValueId one : read.List(read.Field(value, "transactions"), what, 1, kMostSessions)) {
    Transaction& transaction = script.transactions.emplace_back();
    transaction.cell = script.table.cell;
    transaction.number = static_cast<int>(script.transactions.size());
    read.Statements(one, &transaction);
    if (transaction.turns.empty()) read.Refuse("\"turns\" in each transaction", one);
  }
  return script;
}

std::vector<LoggedRow> ReadRows(const ValueTable& values, ValueId value) {
  const SqlValueReader read(values);
  const auto list = read.List(value, "a list of rows");
  std::vector<LoggedRow> rows(list.size());
  for (size_t i = 0; i < list.size(); ++i) {
    const auto parts = read.List(list[i], "[id, grp, val, log]", 4, 4);
    bool readable = values.kind(parts[3]) == ValueKind::kString;
    if (readable) rows[i].log = values.AsText(parts[3]);
    for (size_t j = 0; j < 3; ++j) {
      const bool fits = values.IsInt(parts[j]) && std::in_range<int>(values.AsInt(parts[j]));
      rows[i].values[j] = fits ? static_cast<int>(values.AsInt(parts[j])) : 0;
      readable = readable && fits;
    }
    if (!readable) rows[i].unreadable = list[i];
  }
  return rows;
}

std::vector<Answer> ReadAnswers(const ValueTable& values, ValueId value) {
  const SqlValueReader read(values);
  const auto results = read.List(read.Field(value, "results"), "a list of \"results\"");
  std::vector<Answer> answers(results.size());
  for (size_t i = 0; i < results.size(); ++i) {
    if (values.IsList(results[i])) {
      answers[i].rows = ReadRows(values, results[i]);
    } else if (results[i] != kNull) {
      answers[i].count = read.Number(results[i], "rows, or their number");
    }
  }
  const ValueId all = read.Field(value, "times");
  if (all == kNoValue) return answers;
  const size_t size = 2 * results.size();
  const auto times = read.List(all, "two times for each result", size, size);
  for (size_t i = 0; i < results.size(); ++i) {
    answers[i].begin = read.Number(times[2 * i], "a time");
    answers[i].end = read.Number(times[2 * i + 1], "a time");
  }
  return answers;
}

}  // namespace cleave::predicates
