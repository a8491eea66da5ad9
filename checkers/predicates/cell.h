// One cell of the workload `sql`: its transactions, and what their answers prove. See README.md.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/history.h"
#include "workloads/types/sql/statements.h"

namespace cleave::predicates {

/// In place of a transaction, a life or a version.
inline constexpr int kNobody = -1;

struct Attempt {
  uint32_t operation = 0;
  const Operation* op = nullptr;
  Transaction program = {};
  /// If it failed, the last is that of the failed statement. With an unknown outcome it has none.
  std::vector<Answer> answers = {};
  std::string_view error = {};  // "deadlock"
  bool committed = false;       // it is ok, or its outcome is unknown and one of its writes shows

  bool ok() const { return op->outcome == Outcome::kOk; }
  /// Whether the statement is a write that counts if the transaction has committed.
  bool KeepsWrite(int statement) const {
    return program.statements[statement].Writes() && UndoneTo(statement) == kNobody;
  }
  int Tag(int statement) const { return program.number * kTagsOfTransaction + statement; }
  /// The savepoint to which the statement is rolled back later, or kNobody.
  int UndoneTo(int statement) const;
};

struct Version {
  bool exists = false;  // false before the insert and after the delete
  Tuple values = {};
  int writer = kNobody, statement = 0;
};

/// A row from its insert to its delete, whichever keys it has meanwhile.
struct Life {
  std::vector<int> tags = {};          // its log; the first names the life
  std::vector<Version> versions = {};  // version i was made by tag i - 1
  bool complete = false;               // otherwise later versions may be unknown
  Tuple last = {};                     // what the end of a complete life showed

  int Id(int version) const { return versions[version - !versions[version].exists].values[kId]; }
  bool Has(int tag) const { return std::ranges::contains(tags, tag); }
};

/// Versions of a life that follow each other: from `first` to just before `end`, which may be
/// kNobody. Seeing one of them means coming after the writer of `first`, and before that of `end`.
struct Run {
  int life, first, end;
};

/// What one statement learned. At least one of its runs holds the version that it saw.
struct Fact {
  enum Kind : uint8_t {
    kOverwrote,
    kReturned,
    kLocked,  // SELECT … FOR UPDATE returned it; the run has an end if the lock must have held
    kMissed,  // the life did not match the predicate
    kFree,    // the life did not have the key that the statement took
    kTaken,   // some life had the key that the statement wanted
  };
  Kind kind;
  /// The transaction has written a key that the life once had. InnoDB then shows only that write.
  /// Or it has run a kAssign, after which InnoDB may show newer rows that lack its tag.
  bool shadowed;
  /// A write or a locking read learned it, and all vendors promise it at every level.
  bool promised;
  int reader, statement;
  int life;  // kNobody for kTaken
  uint32_t first_run, end_run;
};

/// An anomaly that needs no graph.
struct Flaw {
  const char* name;
  /// $1 is the first transaction, $2 the second.
  std::string sentence;
  std::vector<int> transactions;
  Features needs = 0;  // see suspects.h
};

struct Cell {
  const SqlTable* table = nullptr;
  int number = 0;
  std::vector<Attempt> attempts;      // in the order of their calls
  std::optional<uint32_t> dump;       // the operation that read the table after all of them
  std::vector<LoggedRow> rows, gone;  // as it found them
  /// False for Galera, where a lock holds only on its own node.
  bool one_server = true;

  // Observe fills these.
  bool closed = false;  // no row has vanished unseen
  std::vector<Life> lives;
  std::vector<Fact> facts;
  std::vector<Run> runs;

  const Statement& StatementOf(int attempt, int statement) const {
    return attempts[attempt].program.statements[statement];
  }
  /// Whether a key that a write found taken must be the id of a known life. On Galera, two nodes
  /// may also choose the same number for the hidden primary key of kUniqueKey.
  bool KnowsAllKeys() const {
    return closed && (one_server || (table->features & kUniqueKey) == 0);
  }
  int Writer(int life, int version) const {
    return version == kNobody ? kNobody : lives[life].versions[version].writer;
  }
};

/// Rebuilds all versions from the logs, and finds the facts. Stops at the first flaw. Without
/// `reads`, plain selects may return anything. Throws std::invalid_argument for a malformed cell.
std::optional<Flaw> Observe(Cell* cell, bool reads);

}  // namespace cleave::predicates
