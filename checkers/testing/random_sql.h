// Random cells of the workload `sql`, from a store whose statements may read old snapshots, and
// oracles that replay every order. They share only the format with the checker.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/testing/random_history.h"
#include "workloads/types/sql/statements.h"

namespace cleave::predicates {

/// The rows by their first tag, each with its log.
using ModelRows = std::map<int, std::pair<Tuple, std::string>>;

struct ModelTransaction {
  Transaction program;
  Json results;
  int call = 0, ret = 0;
  Outcome outcome = Outcome::kOk;
};

struct ModelCell {
  std::vector<ModelTransaction> transactions;
  ModelRows end;
};

struct ModelCellOptions {
  int cell = 0, transactions = 4;
  uint32_t stale_percent = 30;  // of transactions; they may also see others between statements
  bool keys = true;             // whether statements may meet a key that is taken
  uint32_t lapse_percent = 0;   // of transactions, in which one statement does and finds nothing
  /// No statement meets InnoDB's exceptions: none assigns, moves a key, or scans two groups with
  /// locks.
  bool simple = false;
};

ModelCell RandomModelCell(TestRandom* random, const ModelCellOptions& options);

/// Lets one select return another version of a row, or swaps two writes in a row's last log.
void DamageModelCell(TestRandom* random, ModelCell* cell);

/// Appends a table with these cells, which are numbered from 0.
void AddModelTable(int table, const std::vector<ModelCell>& cells, bool dump, HistoryBuilder* to);

// A transaction of unknown outcome runs whole or not at all, and may return anything.

bool SomeSerialOrderExplains(const ModelCell& cell, bool real_time);
/// Only for cells without `keys`.
bool SomeSnapshotsExplain(const ModelCell& cell, bool real_time);

/// What a plain select returns at the three weaker levels.
enum class ModelSelect : uint8_t { kAnything, kCommittedRows, kSnapshot };
/// Only for `simple` cells whose transactions all overlap.
bool SomeWeakRunExplains(const ModelCell& cell, ModelSelect select);

ModelRows FirstModelRows(int cell);
Json ModelRowJson(const ModelRows::mapped_type& row);
/// The first tag in the log of a returned row.
int LifeOfModelRow(const Json& row);

}  // namespace cleave::predicates
