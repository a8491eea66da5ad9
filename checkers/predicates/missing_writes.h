// Finds writes that should show in a cell's logs and do not: lost writes, commits that took effect
// in part, rows that a write missed, and keys that were refused without a reason. None of this
// depends on the isolation level, or needs an order of the transactions.
#pragma once

#include <optional>

#include "checkers/predicates/cell.h"

namespace cleave::predicates {

/// Needs the versions of all lives. Decides whether the cell is `closed`, and marks a transaction
/// as committed if no other can have deleted a row that is gone.
std::optional<Flaw> FindMissingWrite(Cell* cell);

/// Transaction t got no answer and has committed, but this statement's write is missing.
Flaw TornCommit(const Cell& cell, int t, int statement);

/// Whether the row has matched from the table's beginning until transaction t ended.
bool AlwaysMatched(const Cell& cell, int t, const Life& life, const Predicate& where);

/// Whether the row moved within the index that the statement may have scanned. At READ COMMITTED,
/// InnoDB documents that the scan may then pass the row.
bool MayEvadeScan(const Cell& cell, const Life& life, const Predicate& where);

/// For a statement that did not find the life.
std::optional<Flaw> FindMissedRow(const Cell& cell, int t, int statement, const Life& life);

/// Looks for a key that was refused as a duplicate before any row had it.
std::optional<Flaw> FindFalseDuplicate(const Cell& cell);

}  // namespace cleave::predicates
