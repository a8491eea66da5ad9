// See awaited_tags.h. It only decides how long to wait. The checker judges the dump.
#include "workloads/sql/awaited_tags.h"

#include <algorithm>
#include <sstream>

#include "workloads/types/sql/statements.h"
#include "workloads/types/value_views.h"

namespace cleave::predicates {

void AwaitedTags::Take(const Event& event) {
  if (patience_ == 0) return;
  const bool ok = event.type == EventType::kOk;
  if (event.f == "create" && ok) *this = AwaitedTags(patience_);
  if (event.f == "dump" && ok) TakeDump(event);
  if (event.f != "sql") return;
  if (event.type == EventType::kInvoke) return TakeCall(event);
  const auto open = open_.extract(event.process);
  if (!open) return;
  const Call& call = open.mapped();
  CellTags& cell = cells_[call.cell];
  cell.open_deletes -= call.deletes && event.type != EventType::kInfo;
  if (!ok || cell.deletes != call.deletes_before) return;
  const JsonView results = FieldOf(JsonView(event.value), "results");
  for (const auto& [statement, tag] : call.tags) {
    if (results[statement].number().value_or(0) > 0) cell.tags.insert(tag);
  }
}

void AwaitedTags::TakeCall(const Event& event) {
  ValueTable values;
  const Transaction transaction = ReadTransaction(values, values.FromJson(event.value));
  const auto has = [&transaction](Verb verb) {
    return std::ranges::contains(transaction.statements, verb, &Statement::verb);
  };
  CellTags& cell = cells_[transaction.cell];
  Call& call = open_[event.process] = {transaction.cell, cell.deletes, has(Verb::kDelete)};
  if (call.deletes) {
    ++cell.deletes;
    ++cell.open_deletes;
    cell.tags.clear();
  }
  if (cell.open_deletes > 0 || has(Verb::kUndo)) return;
  for (size_t at = 0; at < transaction.statements.size(); ++at) {
    const Statement& statement = transaction.statements[at];
    if (statement.Writes() && statement.verb != Verb::kAssign)
      call.tags[at] = transaction.number * kTagsOfTransaction + static_cast<int>(at);
  }
}

void AwaitedTags::TakeDump(const Event& event) {
  std::map<int, CellTags> lacking = cells_;
  const JsonView rows = FieldOf(JsonView(event.value), "rows");
  for (size_t at = 0; at < rows.size(); ++at) {
    CellTags& cell = lacking[static_cast<int>(rows[at][0].number().value_or(0) / kCellWidth)];
    std::istringstream log{std::string(rows[at][3].text())};
    for (int tag = 0; log >> tag; log.ignore()) cell.tags.erase(tag);
  }
  lags_ = std::ranges::any_of(lacking, [](const auto& cell) { return !cell.second.tags.empty(); });
  if (!lags_) return;
  if (first_lag_ == 0) first_lag_ = event.time;
  if (event.time - first_lag_ < patience_) return;
  *this = AwaitedTags();  // The write is lost, so no later table is worth a wait.
}

}  // namespace cleave::predicates
