// See predicates.h. It reads one table at a time, so its memory does not grow with the history.
#include "checkers/predicates/predicates.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <ranges>
#include <utility>

#include "checkers/findings.h"
#include "checkers/predicates/cell_words.h"
#include "checkers/predicates/transcript.h"
#include "checkers/shapes/forms.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace predicates {
namespace {

constexpr std::pair<const char*, Level> kLevels[] = {
    {"read-uncommitted", {Strength::kUncommitted}},
    {"read-committed", {Strength::kCommitted}},
    {"monotonic-snapshot-read", {Strength::kStatement}},
    {"snapshot-isolation", {Strength::kSnapshot}},
    {"strong-session-snapshot-isolation", {Strength::kSnapshot, Timing::kSession}},
    {"strong-snapshot-isolation", {Strength::kSnapshot, Timing::kReal}},
    {"serializable", {Strength::kSerial}},
    {"strong-session-serializable", {Strength::kSerial, Timing::kSession}},
    {"strict-serializable", {Strength::kSerial, Timing::kReal}}};

/// Naming a cycle takes a hundred times as long as finding it. Further ones are only counted.
constexpr uint64_t kMostNamedCycles = 500;

constexpr int kExamplesOfKind = 2;

Level LevelNamed(const std::string& name) {
  const ConsistencyModel* model = FindConsistencyModel(name);
  for (const auto& [known, level] : kLevels) {
    if (model != nullptr && std::string_view(model->name) == known) return level;
  }
  throw std::invalid_argument(Format("sql cannot judge {}, only {}", name, Join(LevelsOfSql())));
}

struct TableOperations {
  uint32_t create = kNone, dump = kNone;  // the last ones that were ok
  std::vector<uint32_t> transactions = {}, earlier_dumps = {};
};

[[noreturn]] void CannotRead(const History& history, uint32_t i, const std::string& why) {
  const Operation& op = history.operations()[i];
  throw std::invalid_argument(Format("this model cannot read the {} of event {}: {}",
                                     history.FunctionName(op.function), op.call, why));
}

std::map<int64_t, TableOperations> OperationsByTable(const History& history) {
  const FunctionId create = FunctionNamed(history, "create"), dump = FunctionNamed(history, "dump");
  std::map<int64_t, TableOperations> tables;
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    const ValueId number = FieldOf(history.values(), op.input, "table");
    if (!history.values().IsInt(number)) CannotRead(history, i, "it names no \"table\"");
    if (op.function != create && op.function != dump) {
      tables[history.values().AsInt(number)].transactions.push_back(i);
    } else if (op.outcome == Outcome::kOk) {
      TableOperations& table = tables[history.values().AsInt(number)];
      if (op.function == dump && table.dump != kNone) table.earlier_dumps.push_back(table.dump);
      (op.function == create ? table.create : table.dump) = i;
    }
  }
  return tables;
}

/// A table may be dumped again until the next one has been created.
void AwaitLastDumps(std::map<int64_t, TableOperations>* tables) {
  for (TableOperations& table : *tables | std::views::values | std::views::reverse) {
    if (table.dump != kNone) table.earlier_dumps.push_back(std::exchange(table.dump, kNone));
    if (table.create != kNone) return;
  }
}

/// An error is a symbol, or a list that begins with one.
std::string_view ErrorSymbol(const ValueTable& values, ValueId error) {
  if (error == kNoValue) return "";
  if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
  return values.kind(error) == ValueKind::kString ? values.AsText(error) : "";
}

Attempt ReadAttempt(const History& history, uint32_t i) {
  const Operation& op = history.operations()[i];
  Attempt attempt{i, &op, ReadTransaction(history.values(), op.input)};
  attempt.error = ErrorSymbol(history.values(), history.errors()[i]);
  if (!attempt.ok() && !op.has_observed) return attempt;
  attempt.answers = ReadAnswers(history.values(), op.output);
  const std::vector<Statement>& statements = attempt.program.statements;
  if (attempt.answers.size() > statements.size() ||
      (attempt.ok() && attempt.answers.size() < statements.size())) {
    throw std::invalid_argument("expected a result for each statement");
  }
  for (size_t s = 0; attempt.ok() && s < statements.size(); ++s) {
    const Statement& statement = statements[s];
    const Answer& answer = attempt.answers[s];
    const bool counts = statement.Writes() && statement.verb != Verb::kDelete;
    if (statement.verb == Verb::kRollback) throw std::invalid_argument("a rollback cannot be ok");
    if (statement.verb == Verb::kDelete || (answer.count >= 0) == counts) continue;
    throw std::invalid_argument("expected rows from each select, and a number from each write");
  }
  return attempt;
}

/// Fills *table, to which the cells point.
std::map<int, Cell> ReadCells(const History& history, const TableOperations& of, SqlTable* table) {
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  std::map<int, Cell> cells;
  uint32_t at = of.create == kNone && !of.transactions.empty() ? of.transactions[0] : of.create;
  if (at == kNone) return cells;
  try {
    if (of.create == kNone) throw std::invalid_argument("no create of its table was ok");
    *table = ReadTable(values, ops[at].output == kNoValue ? ops[at].input : ops[at].output);
    for (int cell = 0; cell < table->cells; ++cell) cells[cell];
    if (table->cell >= 0) cells[table->cell];
    bool dumped = of.dump != kNone;
    for (const uint32_t i : of.transactions) {
      at = i;
      Attempt attempt = ReadAttempt(history, i);
      std::vector<Attempt>& attempts = cells[attempt.program.cell].attempts;
      attempts.reserve(16);
      attempts.push_back(std::move(attempt));
      const Position last = ops[i].outcome == Outcome::kOk ? ops[i].ret : ops[i].call;
      dumped = dumped && last < ops[of.dump].call;
    }
    at = of.dump;
    for (const bool gone : {false, true}) {
      const ValueId list = dumped ? FieldOf(values, ops[at].output, gone ? "gone" : "rows") : kNull;
      if (!dumped || (gone && list == kNoValue)) continue;
      for (const LoggedRow& row : ReadRows(values, list)) {
        Cell& cell = cells[std::max(0, row.values[kId]) / kCellWidth];
        (gone ? cell.gone : cell.rows).push_back(row);
      }
    }
    for (auto& [number, cell] : cells) {
      cell.table = table;
      cell.number = number;
      if (dumped) cell.dump = of.dump;
      const auto elsewhere = [&history, &all = cell.attempts](const Attempt& one) {
        return history.nodes()[one.operation] != history.nodes()[all[0].operation];
      };
      cell.one_server = table->dialect == Dialect::kPostgres ||
                        !table->galera.value_or(std::ranges::any_of(cell.attempts, elsewhere));
    }
  } catch (const std::invalid_argument& error) {
    CannotRead(history, at, error.what());
  }
  return cells;
}

/// Like Observe, but it first looks for a row that no statement can have written.
std::optional<Flaw> FindFlaw(const ValueTable& values, Cell* cell, bool reads) {
  std::optional<Flaw> flaw;
  const auto look = [&](const std::vector<LoggedRow>& rows, int reader) {
    for (const LoggedRow& row : rows) {
      if (flaw || row.unreadable == kNoValue) continue;
      flaw = Flaw{"unreadable-row",
                  Format("{} {}, but every row was written with three numbers and a log.",
                         reader == kNobody ? "The table ends with the row" : "$1 read the row",
                         values.ToShortText(row.unreadable)),
                  {reader}};
    }
  };
  for (int t = 0; t < std::ssize(cell->attempts); ++t) {
    for (const Answer& answer : cell->attempts[t].answers) look(answer.rows, t);
  }
  look(cell->rows, kNobody);
  look(cell->gone, kNobody);
  return flaw ? flaw : Observe(cell, reads);
}

class SqlJudge {
 public:
  explicit SqlJudge(Findings* findings) : findings_(*findings), budget_(findings->budget()) {
    for (const std::string& name : findings->options().consistency_models) {
      levels_.push_back(LevelNamed(name));
      reads_ = reads_ || levels_.back().strength > Strength::kUncommitted;
    }
    if (!findings->options().anomalies.empty()) {
      throw std::invalid_argument("sql judges whole levels: use --consistency, not --anomalies");
    }
  }

  Shown JudgeAll() {
    std::map<int64_t, TableOperations> tables = OperationsByTable(findings_.history());
    if (findings_.options().prefix) AwaitLastDumps(&tables);
    for (const auto& [number, operations] : tables) {
      try {
        const uint64_t before = reports_;
        JudgeTable(operations);
        if (reports_ == before) JudgeEarlierDumps(operations);
      } catch (const std::invalid_argument& error) {
        findings_.LeaveOut(error.what());
      }
    }
    return Figures();
  }

 private:
  void Report(const char* name, const Cell& cell, const auto& proof) {
    ++reports_;
    if (findings_.Full() && findings_.Count(name) > 0) return findings_.CountMore(name, 1);
    Anomaly made = Explain(findings_.history(), cell, proof);
    // A frequent bug must leave room for the examples of a rare one.
    if (++examples_[made.kind.empty() ? name : made.kind] > kExamplesOfKind) {
      return findings_.CountMore(name, 1);
    }
    findings_.Report(name, kNoKey, std::span<const uint32_t>(made.operations), [&] {
      return Explained{std::move(made.explanation), std::move(made.detail), std::move(made.kind)};
    });
  }

  void JudgeTable(const TableOperations& operations) {
    SqlTable table;
    bool unread = false;
    for (auto& [place, cell] : ReadCells(findings_.history(), operations, &table)) {
      try {
        JudgeCell(&cell);
      } catch (const std::invalid_argument& error) {
        findings_.LeaveOut(
            Format("cell {} of table {} cannot be judged: {}", place, table.number, error.what()));
      }
      unread = unread || (!cell.dump && !cell.attempts.empty());
    }
    used_ |= table.features;
    lacking_ |= table.lacks;
    tables_ += !operations.transactions.empty();
    unread_ += unread;
  }

  /// Each client dumps the table at the end. A node may lag, so only the last dump must have every
  /// write, but no dump may have a row that nobody wrote.
  void JudgeEarlierDumps(TableOperations operations) {
    const auto ops = findings_.history().operations();
    const ValueId judged = operations.dump == kNone ? kNoValue : ops[operations.dump].output;
    for (const uint32_t dump : operations.earlier_dumps) {
      if (ops[dump].output == judged) continue;
      operations.dump = dump;
      SqlTable table;
      for (auto& [place, cell] : ReadCells(findings_.history(), operations, &table)) {
        if (!cell.dump) break;
        const std::optional<Flaw> flaw = FindFlaw(findings_.values(), &cell, false);
        const std::string_view name = flaw ? flaw->name : "";
        if (name == "unwritten" || name == "wrong-values" || name == "unreadable-row") {
          return Report(flaw->name, cell, *flaw);
        }
      }
    }
  }

  void JudgeCell(Cell* cell) {
    if (const std::optional<Flaw> flaw = FindFlaw(findings_.values(), cell, reads_))
      return Report(flaw->name, *cell, *flaw);
    committed_ += std::ranges::count(cell->attempts, true, &Attempt::committed);
    for (const Fact& fact : cell->facts) {
      if (fact.kind != Fact::kLocked) ++(fact.kind < Fact::kMissed ? on_rows_ : on_predicates_);
    }
    for (const Level level : levels_) {
      if (Holds(*cell, level, budget_)) continue;
      if (++cycles_ > kMostNamedCycles) return findings_.CountMore("further cycles", 1);
      NoteWeakerBrokenLevel(*cell, level);
      const Refutation refutation = Refute(*cell, level, budget_);
      return Report(NameOf(*cell, refutation), *cell, refutation);
    }
  }

  /// A violation counts for more if it needs neither real time nor the order of a session.
  void NoteWeakerBrokenLevel(const Cell& cell, Level broken) {
    const Level timeless = {broken.strength};
    if (!weaker_broken_.empty() || broken.timing == timeless.timing) return;
    if (Holds(cell, timeless, budget_)) return;
    for (const auto& [name, level] : kLevels) {
      if (level.strength == timeless.strength && level.timing == timeless.timing)
        weaker_broken_ = name;
    }
  }

  Shown Figures() const {
    Shown shown;
    shown.data = {{"committed", committed_},
                  {"tables", tables_},
                  {"row-dependencies", on_rows_},
                  {"predicate-dependencies", on_predicates_},
                  {"features", FeatureNames(used_, ", ")}};
    if (!weaker_broken_.empty()) shown.data["not"] = Json::array({weaker_broken_});
    if (lacking_ != 0) {
      const std::string note =
          Format("left out, because the server lacks them: {}", FeatureNames(lacking_, ", "));
      shown.data["lint"].push_back({{"text", note}});
    }
    shown.valid = Format("{} transactions committed on {} {}", Grouped(committed_),
                         Grouped(tables_), tables_ == 1 ? "table" : "tables");
    if (committed_ == 0) shown.unknown = "no transaction committed";
    if (unread_ > 0) {
      shown.unknown = "a table was not read at its end, so the order of its writes is unknown";
    }
    return shown;
  }

  Findings& findings_;
  const Budget budget_;
  std::vector<Level> levels_;
  std::string weaker_broken_;  // than the promised level; "": none
  std::map<std::string, int> examples_;
  bool reads_ = false;
  uint64_t committed_ = 0, tables_ = 0, unread_ = 0, cycles_ = 0, on_rows_ = 0, on_predicates_ = 0;
  uint64_t reports_ = 0;
  Features used_ = 0, lacking_ = 0;
};

}  // namespace
}  // namespace predicates

CheckResult CheckSql(const History& history, const CheckOptions& options) {
  return Judged("sql", history, options,
                [](Findings* findings) { return predicates::SqlJudge(findings).JudgeAll(); });
}

std::vector<std::string> LevelsOfSql() {
  std::vector<std::string> names;
  for (const auto& level : predicates::kLevels) names.emplace_back(level.first);
  return names;
}

std::vector<PlayedScript> JudgeScripts(const History& history,
                                       const std::function<std::string(int table)>& level_of) {
  std::vector<PlayedScript> all;
  const Budget budget{CheckOptions()};
  for (const auto& [number, operations] : predicates::OperationsByTable(history)) {
    predicates::SqlTable table;
    auto cells = predicates::ReadCells(history, operations, &table);
    if (!cells.contains(table.cell) || operations.transactions.empty()) continue;
    predicates::Cell& cell = cells.at(table.cell);
    const predicates::Level level = predicates::LevelNamed(level_of(table.number));
    PlayedScript& played = all.emplace_back();
    played.table = table.number;
    const bool reads = level.strength > predicates::Strength::kUncommitted;
    if (const auto flaw = predicates::FindFlaw(history.values(), &cell, reads)) {
      played.anomaly = Explain(history, cell, *flaw);
    } else if (!Holds(cell, level, budget)) {
      played.anomaly = Explain(history, cell, Refute(cell, level, budget));
    }
    played.finished = cell.dump && std::ranges::all_of(cell.attempts, [&](const auto& attempt) {
                        return !attempt.answers.empty() &&
                               attempt.program.batch.members == std::ssize(cell.attempts);
                      });
    std::vector<int> attempts(cell.attempts.size());
    std::iota(attempts.begin(), attempts.end(), 0);
    const predicates::Transcript transcript(history, cell, std::move(attempts));
    played.finished = played.finished && transcript.KeptTurns();
    played.schema = transcript.Schema();
    played.sql = transcript.Sql();
  }
  return all;
}

}  // namespace cleave
