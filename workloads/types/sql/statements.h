// The tables, transactions and answers of the workload `sql`, and their form in a history. The
// workload, its client and its checker share them. checkers/predicates/README.md has the format.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/value.h"
#include "workloads/types/sql/features.h"

namespace cleave::predicates {

/// A transaction stays in one cell. The ids and groups of cell 3 are from 300 to 399.
inline constexpr int kCellWidth = 100;
inline constexpr int kGroupsOfCell = 3;
/// Statement 2 of a cell's transaction 7 appends the tag 702 to the log of each row that it writes.
/// The rows with which a cell begins have the tags 0, 1, 2, ….
inline constexpr int kTagsOfTransaction = 100;

enum Attribute : uint8_t { kId, kGroup, kValue };
using Tuple = std::array<int, 3>;  // by Attribute

struct Predicate {
  Attribute attribute = kId;
  int low = 0, high = 0;
  int parity = -1;  // of the value; -1: any
  int unless = -1;  // a value that does not match

  bool Matches(const Tuple& row) const {
    return low <= row[attribute] && row[attribute] <= high && row[kValue] != unless &&
           (parity < 0 || row[kValue] % 2 == parity);
  }
};

enum class Verb : uint8_t {
  kSelect,
  kJoin,  // a select through the constant table of groups
  kLock,  // SELECT … FOR UPDATE
  kUpdate,
  kAssign,  // an update of the value that leaves no tag in a row which has that value already
  kDelete,
  kInsert,
  kIgnore,  // an insert that does nothing if the key is taken
  kCatch,   // an insert whose error for a taken key is caught
  kUpsert,
  kMerge,
  kSavepoint,
  kUndo,   // ROLLBACK TO the last savepoint
  kAlter,  // DDL that changes no row; it is the only statement of its operation
  kCrowd,  // thousands of empty transactions commit; it is alone, too
  kCommit,
  kRollback,
};

struct Statement {
  Verb verb = Verb::kSelect;
  Predicate where = {};     // of one that inserts: its key
  Attribute sets = kValue;  // if it updates
  int to = 0;               // the new value; of kAlter: which change
  Tuple row = {};           // if it inserts

  bool Reads() const { return verb <= Verb::kLock; }
  bool Writes() const { return verb >= Verb::kUpdate && verb <= Verb::kMerge; }
  bool Inserts() const { return verb >= Verb::kInsert && verb <= Verb::kMerge; }
  bool Updates() const {
    return verb == Verb::kUpdate || verb == Verb::kAssign || verb == Verb::kUpsert ||
           verb == Verb::kMerge;
  }
  bool Moves() const { return Updates() && sets == kId; }
  bool Alone() const { return verb == Verb::kAlter || verb == Verb::kCrowd; }
};

/// The transactions of a batch take turns. A statement starts when those with earlier turns have
/// ended, or have been blocked for `patience` milliseconds.
struct Batch {
  int number = 0, members = 0, patience = 0;
};

struct Transaction {
  int table = 0, cell = 0;
  int number = 0;              // in its cell, from 1
  Features features = 0;       // the table's index and plan, which shape the statements
  std::string isolation = {};  // "repeatable read"; "": that of the run
  std::vector<Statement> statements = {};
  Batch batch = {};
  std::vector<int> turns = {};  // one for each statement, or none
  int pause = 0;                // milliseconds before each statement but the first
};

enum class Dialect : uint8_t { kPostgres, kMariadb, kMysql };

struct SqlTable {
  int number = 0;
  Features features = 0;
  std::string isolation = {};
  int cells = 0;  // the cells below this begin with three rows
  int cell = -1;  // but this one begins with `rows`
  std::vector<Tuple> rows = {};
  // Only in the answer to `create`, whose `features` are without those that the server lacks.
  Dialect dialect = Dialect::kPostgres;
  Features lacks = 0;
  std::optional<bool> galera = {};  // PostgreSQL and the histories of version 0.2 do not say

  std::vector<Tuple> FirstRows(int of_cell) const;
};

struct LoggedRow {
  Tuple values;
  std::string_view log;  // "1,702,900"; lives as long as its ValueTable
  /// The whole row, if a column has what no statement can have written, such as NULL.
  ValueId unreadable = kNoValue;
};

/// What one statement returned.
struct Answer {
  std::vector<LoggedRow> rows = {};
  int count = -1;              // of the rows that it wrote, if it returns none
  int64_t begin = 0, end = 0;  // microseconds since the operation's call
};

/// A table with one cell that matters, and transactions on it that take turns.
struct Script {
  SqlTable table;
  std::vector<Transaction> transactions;
};

/// The features that a transaction's statements need of a server.
Features FeaturesOf(const std::vector<Statement>& statements);

Json ToJson(const Transaction& transaction);
Json ToJson(const SqlTable& table, bool answer = false);
Json ToJson(const Script& script);

// These throw std::invalid_argument with what they expected.

Transaction ReadTransaction(const ValueTable& values, ValueId value);
SqlTable ReadTable(const ValueTable& values, ValueId value);
Script ReadScript(const Json& json);
std::vector<LoggedRow> ReadRows(const ValueTable& values, ValueId value);
/// The answers of the statements that have ended.
std::vector<Answer> ReadAnswers(const ValueTable& values, ValueId value);

}  // namespace cleave::predicates
