// Some transactions of a cell as SQL for people, and as a script that Cleave can play again.
#pragma once

#include <string>
#include <vector>

#include "checkers/predicates/cell.h"

namespace cleave::predicates {

class Transcript {
 public:
  /// `attempts` are ascending. They get the names T1, T2, ….
  Transcript(const History& history, const Cell& cell, std::vector<int> attempts);

  const std::vector<int>& attempts() const { return attempts_; }
  std::string Name(int attempt) const;
  /// "SELECT grp 301 → ids 301, 302".
  std::string Brief(int attempt, int statement) const;
  /// The statements that make the table.
  std::string Schema() const;
  /// All statements in the order in which they were sent, each with its session and its result.
  std::string Sql() const;
  /// The same transactions in the same order, on the rows as they were before.
  Script ToScript() const;
  /// For transactions that take turns: whether every statement had ended before the next turn
  /// began, unless it waited for a lock. False if a statement gave up its wait.
  bool KeptTurns() const;

 private:
  struct Sent {
    int attempt, statement;
    int64_t begin, end;  // microseconds
  };

  bool EndsTransaction(const Sent& sent) const;
  std::string Result(const Sent& sent) const;
  std::vector<Tuple> RowsBefore() const;

  const History& history_;
  const Cell& cell_;
  const std::vector<int> attempts_;
  std::vector<Sent> sent_;
};

/// "SELECT", "UPDATE", ….
const char* VerbWord(Verb verb);

}  // namespace cleave::predicates
