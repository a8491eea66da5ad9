// See random_sql.h.
#include "checkers/testing/random_sql.h"

#include <algorithm>
#include <numeric>

namespace cleave::predicates {
namespace {

bool HasModelKey(const ModelRows& rows, int id) {
  return std::ranges::any_of(rows, [id](const auto& row) { return row.second.first[kId] == id; });
}

/// Executes a statement on `rows`, but finds only those that also match in `seen`. A select returns
/// the rows of `seen`. Discarded if a key is taken.
Json ExecuteOnModel(const Statement& statement, int tag, const ModelRows& seen, ModelRows* rows) {
  Json found = Json::array();
  const bool by_index = statement.Inserts();
  for (const auto& [life, row] : ModelRows(by_index ? *rows : seen)) {
    if (!statement.where.Matches(row.first)) continue;
    if (statement.Reads()) found.push_back(ModelRowJson(row));
    if (statement.Reads() || !rows->contains(life)) continue;
    auto& newest = rows->at(life);
    if (!statement.where.Matches(newest.first)) continue;
    found.push_back(ModelRowJson(newest));
    if (statement.verb == Verb::kDelete) rows->erase(life);
    if (!statement.Updates()) continue;
    if (statement.sets == kId && newest.first[kId] != statement.to &&
        HasModelKey(*rows, statement.to)) {
      return Json::value_t::discarded;
    }
    newest.first[statement.sets] = statement.to;
    newest.second += "," + std::to_string(tag);
  }
  if (statement.Reads() || statement.verb == Verb::kDelete) return found;
  if (!statement.Inserts() || (statement.Updates() && !found.empty())) return found.size();
  if (!found.empty())
    return statement.verb == Verb::kInsert ? Json(Json::value_t::discarded) : Json(0);
  (*rows)[tag] = {statement.row, std::to_string(tag)};
  return 1;
}

Json ResultOfLapse(const Statement& statement) {
  if (statement.Reads() || statement.verb == Verb::kDelete) return Json::array();
  return statement.verb == Verb::kInsert || statement.verb >= Verb::kUpsert ? 1 : 0;
}

/// Runs a transaction on *rows. Statement i sees view(i) and the own writes. Discarded if it fails.
/// The statement `lapse` does nothing.
Json TransactOnModel(const Transaction& program, const auto& view, ModelRows* rows,
                     int lapse = -1) {
  const ModelRows before = *rows;
  ModelRows saved;
  Json results = Json::array();
  for (int i = 0; i < std::ssize(program.statements); ++i) {
    const Statement& statement = program.statements[i];
    if (statement.verb == Verb::kSavepoint) saved = *rows;
    if (statement.verb == Verb::kUndo) *rows = saved;
    ModelRows seen = view(i);
    for (const auto& [life, row] : before) {
      if (!rows->contains(life)) seen.erase(life);
    }
    for (const auto& [life, row] : *rows) {
      if (!before.contains(life) || before.at(life) != row) seen[life] = row;
    }
    const int tag = program.number * kTagsOfTransaction + i;
    Json result = statement.verb > Verb::kMerge ? Json()
                  : i == lapse                  ? ResultOfLapse(statement)
                                                : ExecuteOnModel(statement, tag, seen, rows);
    if (result.is_discarded()) return result;
    // The checker does not look at what a write returned that was undone.
    const bool undone = statement.Writes() && program.statements[i + 1].verb == Verb::kUndo;
    results.push_back(undone ? Json(0) : std::move(result));
  }
  return results;
}

Statement RandomModelStatement(TestRandom* random, const ModelCellOptions& options, int* fresh) {
  const auto below = [&](uint32_t bound) { return static_cast<int>(random->Below(bound)); };
  const int base = options.cell * kCellWidth;
  const auto key = [&] { return base + (options.keys ? below(4) : (*fresh)++); };
  Statement made{static_cast<Verb>(below(2) == 0 ? 3 * below(2) : below(options.keys ? 11 : 7))};
  if (options.simple && made.verb == Verb::kAssign) made.verb = Verb::kLock;
  made.where.attribute = below(2) == 0 ? kId : kGroup;
  made.where.low = base + below(made.where.attribute == kId ? 4 : 3);
  made.where.high = made.where.low + below(3) / 2;
  if (options.simple && made.verb >= Verb::kLock && made.where.attribute == kGroup) {
    made.where.high = made.where.low;
  }
  made.where.parity = below(4) == 0 ? below(2) : -1;
  made.sets = below(2) == 0 ? kGroup : kValue;
  if (made.verb == Verb::kAssign) made.sets = kValue;
  made.to = (made.sets == kGroup ? base : 0) + below(3);
  if (made.verb == Verb::kAssign) made.where.unless = made.to;
  if (made.Inserts()) {
    made.row = {key(), base + below(3), below(3)};
    made.where = {kId, made.row[kId], made.row[kId]};
  } else if (!options.simple && made.verb == Verb::kUpdate && made.where.attribute == kId &&
             made.where.low == made.where.high && below(3) == 0) {
    made.sets = kId;
    made.to = key();
  }
  return made;
}

/// Whether the transactions from `at` on can follow `states`, in this order.
bool ModelExplains(const ModelCell& cell, const std::vector<int>& order, bool snapshots,
                   bool real_time, std::vector<ModelRows> states, size_t at = 0) {
  if (at == order.size()) return states.back() == cell.end;
  const ModelTransaction& next = cell.transactions[order[at]];
  const bool known = next.outcome == Outcome::kOk;
  if (!known) {
    states.push_back(states.back());
    if (ModelExplains(cell, order, snapshots, real_time, states, at + 1)) return true;
    states.pop_back();
  }
  for (size_t snapshot = snapshots ? 0 : at; snapshot <= at; ++snapshot) {
    bool fine = true;
    for (size_t other = snapshot; real_time && other < order.size(); ++other) {
      fine = fine && cell.transactions[order[other]].ret > next.call;
    }
    ModelRows own = states[snapshot], rows = states.back();
    const auto view = [&](int) { return states[snapshot]; };
    if (!fine) continue;
    const Json results = TransactOnModel(next.program, view, &own);
    if (results.is_discarded() || (known && results != next.results)) continue;
    // Nobody has changed a row that the transaction locked.
    const std::vector<Statement>& statements = next.program.statements;
    for (size_t i = 0; known && i < statements.size(); ++i) {
      if (statements[i].verb != Verb::kLock || statements[i + 1].verb == Verb::kUndo) continue;
      for (const Json& row : results[i]) {
        const auto old = states[snapshot].find(LifeOfModelRow(row));
        if (old == states[snapshot].end()) continue;
        fine = fine && rows.contains(old->first) && rows.at(old->first) == old->second;
      }
    }
    // The first committer wins. A row that was inserted and deleted again leaves no trace.
    for (const auto& [life, row] : states[snapshot]) {
      if (own.contains(life) && own.at(life) == row) continue;
      fine = fine && rows.contains(life) && rows.at(life) == row;
      rows.erase(life);
    }
    for (const auto& [life, row] : own) {
      if (!states[snapshot].contains(life) || states[snapshot].at(life) != row) rows[life] = row;
    }
    if (!fine) continue;
    states.push_back(rows);
    if (ModelExplains(cell, order, snapshots, real_time, states, at + 1)) return true;
    states.pop_back();
  }
  return false;
}

bool SomeModelOrderExplains(const ModelCell& cell, bool snapshots, bool real_time) {
  std::vector<int> order(cell.transactions.size());
  std::iota(order.begin(), order.end(), 0);
  const std::vector<ModelRows> first(1, FirstModelRows(cell.transactions[0].program.cell));
  do {
    if (ModelExplains(cell, order, snapshots, real_time, first)) return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

}  // namespace

ModelRows FirstModelRows(int cell) {
  ModelRows rows;
  int tag = 0;
  for (const Tuple& row : SqlTable{.cells = cell + 1}.FirstRows(cell)) {
    rows[tag] = {row, std::to_string(tag)};
    ++tag;
  }
  return rows;
}

Json ModelRowJson(const ModelRows::mapped_type& row) {
  return Json::array({row.first[0], row.first[1], row.first[2], row.second});
}

int LifeOfModelRow(const Json& row) { return std::stoi(row[3].get<std::string>()); }

ModelCell RandomModelCell(TestRandom* random, const ModelCellOptions& options) {
  ModelCell cell;
  std::vector<ModelRows> states(1, FirstModelRows(options.cell));
  int fresh = 3;
  while (std::ssize(cell.transactions) < options.transactions) {
    const int number = static_cast<int>(states.size());
    ModelTransaction made{{.cell = options.cell, .number = number}, {}};
    std::vector<Statement>& statements = made.program.statements;
    for (uint32_t n = 1 + random->Below(3); n > 0; --n) {
      const bool undone = random->Below(8) == 0;
      if (undone) statements.push_back({Verb::kSavepoint});
      statements.push_back(RandomModelStatement(random, options, &fresh));
      // Whether an undone write fails would tell the oracle something.
      Statement& last = statements.back();
      if (undone && last.verb == Verb::kInsert) last.verb = Verb::kIgnore;
      if (undone && last.sets == kId) last.sets = kValue;
      if (undone) statements.push_back({Verb::kUndo});
    }
    statements.push_back({Verb::kCommit});
    const bool stale = random->Below(100) < options.stale_percent;
    size_t snapshot = stale ? random->Below(number) : number - 1;
    const auto view = [&](int) {
      if (stale && random->Below(5) == 0) snapshot = random->Below(number);
      return states[snapshot];
    };
    ModelRows rows = states.back();
    const bool lapses = options.lapse_percent > 0 && random->Below(100) < options.lapse_percent;
    const int lapse = lapses ? static_cast<int>(random->Below(statements.size() - 1)) : -1;
    made.results = TransactOnModel(made.program, view, &rows, lapse);
    if (made.results.is_discarded()) continue;
    made.call = 2 * (10 * number - static_cast<int>(random->Below(30)));
    made.ret = 2 * (10 * number + static_cast<int>(random->Below(10))) + 1;
    states.push_back(std::move(rows));
    cell.transactions.push_back(std::move(made));
  }
  cell.end = states.back();
  return cell;
}

void DamageModelCell(TestRandom* random, ModelCell* cell) {
  std::vector<Json*> returned;
  std::vector<Json> versions;
  for (const auto& row : cell->end) versions.push_back(ModelRowJson(row.second));
  for (ModelTransaction& one : cell->transactions) {
    for (size_t i = 0; i < one.results.size(); ++i) {
      if (!one.program.statements[i].Reads()) continue;
      for (Json& row : one.results[i]) {
        returned.push_back(&row);
        versions.push_back(row);
      }
    }
  }
  if (!returned.empty() && random->Below(2) == 0) {
    Json& row = *returned[random->Below(returned.size())];
    std::erase_if(versions, [&](const Json& other) {
      return other == row || LifeOfModelRow(other) != LifeOfModelRow(row);
    });
    if (!versions.empty()) row = versions[random->Below(versions.size())];
    return;
  }
  for (auto& [life, row] : cell->end) {
    std::string& log = row.second;
    if (std::ranges::count(log, ',') < 2) continue;
    // The tag of a write has three digits.
    std::rotate(log.end() - 8, log.end() - 4, log.end());
    return;
  }
}

void AddModelTable(int table, const std::vector<ModelCell>& cells, bool dump, HistoryBuilder* to) {
  const auto add = [to](EventType type, int process, const char* f, const Json& value) {
    RawEvent event;
    event.type = type;
    event.process = process;
    event.function = to->Function(f);
    event.value = to->values().FromJson(value);
    to->Add(event);
  };
  const int size = static_cast<int>(cells.size());
  const Json created = ToJson({.number = table, .cells = size, .dialect = Dialect::kMariadb}, true);
  add(EventType::kInvoke, 0, "create", created);
  add(EventType::kOk, 0, "create", created);
  Json rows = Json::array();
  for (const ModelCell& cell : cells) {
    std::multimap<int, const ModelTransaction*> events;
    for (const ModelTransaction& one : cell.transactions) {
      events.insert({{one.call, &one}, {one.ret, &one}});
    }
    for (const auto& [time, one] : events) {
      Json value = ToJson(one->program);
      value["table"] = table;
      const bool ok = time == one->ret && one->outcome == Outcome::kOk;
      if (ok) value = {{"results", one->results}};
      add(time == one->call ? EventType::kInvoke
          : ok              ? EventType::kOk
                            : EventType::kInfo,
          one->program.number, "sql", value);
    }
    for (const auto& row : cell.end) rows.push_back(ModelRowJson(row.second));
  }
  if (!dump) return;
  add(EventType::kInvoke, 0, "dump", created);
  add(EventType::kOk, 0, "dump", {{"rows", rows}});
}

bool SomeSerialOrderExplains(const ModelCell& cell, bool real_time) {
  return SomeModelOrderExplains(cell, false, real_time);
}

bool SomeSnapshotsExplain(const ModelCell& cell, bool real_time) {
  return SomeModelOrderExplains(cell, true, real_time);
}

}  // namespace cleave::predicates
