// See missing_writes.h.
#include "checkers/predicates/missing_writes.h"

#include <set>

#include "checkers/predicates/suspects.h"
#include "checkers/predicates/transcript.h"
#include "harness/base/format.h"

namespace cleave::predicates {
namespace {

using std::to_string;

int RowsWithTag(const Cell& cell, int tag) {
  return static_cast<int>(
      std::ranges::count_if(cell.lives, [tag](const Life& life) { return life.Has(tag); }));
}

/// A delete without an answer takes a row's log with it. This class finds the rows that may have
/// ended so, and thus the writes that may be hidden. All other writes must show.
class VanishedRows {
 public:
  explicit VanishedRows(Cell* cell) : cell_(*cell) {}

  /// Whether a delete can have taken a row that had these values after statement i of transaction
  /// t. If the row `existed` for certain and only one transaction can have, that one has committed.
  bool Explain(const Tuple& row, int t, int i, bool existed) {
    std::vector<Tuple> later(1, row);
    std::set<int> deleters;
    for (size_t at = 0; at < later.size(); ++at) {
      for (int other = 0; other < std::ssize(cell_.attempts); ++other) {
        if (Follow(other, other == t ? i + 1 : 0, later[at], &later)) deleters.insert(other);
      }
    }
    if (deleters.empty()) return false;
    if (existed && deleters.size() == 1) cell_.attempts[*deleters.begin()].committed = true;
    versions_.append_range(later);
    return true;
  }

  bool Empty() const { return versions_.empty(); }
  bool MayMatch(const Predicate& where) const {
    return std::ranges::any_of(versions_, [&](const Tuple& row) { return where.Matches(row); });
  }

 private:
  /// Adds what the statements from `first` on can make of the row. True if one can delete it.
  bool Follow(int t, int first, Tuple row, std::vector<Tuple>* later) const {
    const Attempt& attempt = cell_.attempts[t];
    if (attempt.op->outcome == Outcome::kFail) return false;
    bool deletes = false;
    for (int i = first; i < std::ssize(attempt.program.statements); ++i) {
      const Statement& statement = attempt.program.statements[i];
      if (!attempt.KeepsWrite(i) || !statement.where.Matches(row)) continue;
      deletes = deletes || (statement.verb == Verb::kDelete && !attempt.ok());
      Tuple made = row;
      if (statement.Updates()) made[statement.sets] = statement.to;
      if (!std::ranges::contains(*later, made)) later->push_back(made);
    }
    return deletes;
  }

  Cell& cell_;
  std::vector<Tuple> versions_;
};

/// The tags of the inserts whose rows may have vanished unread.
std::set<int> HiddenInserts(const Cell& cell, VanishedRows* vanished) {
  std::set<int> tags;
  for (int t = 0; t < std::ssize(cell.attempts); ++t) {
    const Attempt& attempt = cell.attempts[t];
    for (int i = 0; i < std::ssize(attempt.program.statements); ++i) {
      const Statement& statement = attempt.program.statements[i];
      if (!statement.Inserts() || !attempt.KeepsWrite(i)) continue;
      if (attempt.op->outcome == Outcome::kFail || RowsWithTag(cell, attempt.Tag(i)) > 0) continue;
      if (attempt.ok() && attempt.answers[i].count == 0) continue;
      const bool existed = attempt.ok() && !statement.Updates();
      if (vanished->Explain(statement.row, t, i, existed)) tags.insert(attempt.Tag(i));
    }
  }
  return tags;
}

/// The key that the statement gives to a row, or kNobody.
int KeyWantedBy(const Statement& statement) {
  return statement.Inserts() ? statement.row[kId] : statement.Moves() ? statement.to : kNobody;
}

/// Whether some row can have had the key when statement i of transaction t ran.
bool MayBeTaken(const Cell& cell, int t, int i, int key) {
  const Position end = cell.attempts[t].op->ret;
  for (const Life& life : cell.lives) {
    for (const Version& version : life.versions) {
      if (!version.exists || version.values[kId] != key) continue;
      if (version.writer == kNobody || cell.attempts[version.writer].op->call < end) return true;
    }
  }
  // The logs lack the transaction's own writes if it failed. And InnoDB shows a commit to others
  // before it is durable, so a crash may take back a row that has refused a key.
  for (int other = 0; other < std::ssize(cell.attempts); ++other) {
    const Attempt& attempt = cell.attempts[other];
    std::span<const Statement> statements = attempt.program.statements;
    if (other != t && attempt.op->outcome != Outcome::kInfo) continue;
    if (other == t) statements = statements.first(i);
    if (std::ranges::contains(statements, key, KeyWantedBy)) return true;
  }
  return false;
}

Flaw FalseDuplicate(const Cell& cell, int t, int i) {
  const Statement& statement = cell.StatementOf(t, i);
  return {"false-duplicate",
          Format("$1's {} found the key {} taken, but no committed row had had that key.",
                 VerbWord(statement.verb), to_string(KeyWantedBy(statement))),
          {t},
          FeaturesOf({statement}) & (kIgnores | kCatches | kMerges | kMoves)};
}

}  // namespace

Flaw TornCommit(const Cell& cell, int t, int statement) {
  return {"torn-commit",
          Format("$1 took effect only in part. Its commit got no answer, and one of its writes "
                 "shows, but its {} with the tag {} is missing in a row.",
                 VerbWord(cell.StatementOf(t, statement).verb),
                 to_string(cell.attempts[t].Tag(statement))),
          {t}};
}

std::optional<Flaw> FindMissingWrite(Cell* cell) {
  VanishedRows vanished(cell);
  for (const Life& life : cell->lives) {
    if (!cell->dump || life.complete) continue;
    const Version& last = life.versions.back();
    if (vanished.Explain(last.values, last.writer, last.statement, true)) continue;
    return Flaw{
        "lost", Format("Row {} is gone, and nobody deleted it.", to_string(life.Id(1))), {}};
  }
  const std::set<int> hidden =
      cell->dump && !cell->closed ? HiddenInserts(*cell, &vanished) : std::set<int>();
  cell->closed = cell->dump && vanished.Empty();
  for (int t = 0; t < std::ssize(cell->attempts); ++t) {
    const Attempt& attempt = cell->attempts[t];
    for (int i = 0; attempt.committed && i < std::ssize(attempt.program.statements); ++i) {
      const Statement& statement = attempt.program.statements[i];
      if (!attempt.KeepsWrite(i)) continue;
      // These three write a row, or else their transaction fails.
      const bool certain =
          statement.verb == Verb::kInsert || (statement.Inserts() && statement.Updates());
      const int count = attempt.ok() ? attempt.answers[i].count : certain ? 1 : -1;
      const int found = RowsWithTag(*cell, attempt.Tag(i));
      const bool meets_rows = !statement.Inserts() || statement.Updates();
      const bool may_lack = !cell->dump || statement.verb == Verb::kAssign ||
                            hidden.contains(attempt.Tag(i)) ||
                            (meets_rows && vanished.MayMatch(statement.where));
      if (count < 0 || found == count || (found < count && may_lack)) continue;
      if (found < count && !attempt.ok()) return TornCommit(*cell, t, i);
      return Flaw{
          found < count ? "lost" : "wrong-count",
          Format("$1 committed, but its write {} is in {} rows, and the server had reported {}.",
                 to_string(attempt.Tag(i)), to_string(found), to_string(count)),
          {t},
          SuspectsOfLoss(*cell, t, i)};
    }
  }
  return std::nullopt;
}

bool AlwaysMatched(const Cell& cell, int t, const Life& life, const Predicate& where) {
  if (!life.complete || life.versions[1].writer != kNobody) return false;
  for (const Version& version : std::span(life.versions).subspan(1)) {
    const int writer = version.writer;
    if (writer != kNobody && cell.attempts[writer].op->call > cell.attempts[t].op->ret) break;
    if (!version.exists || !where.Matches(version.values)) return false;
  }
  return true;
}

bool MayEvadeScan(const Cell& cell, const Life& life, const Predicate& where) {
  const bool by_group = where.attribute == kGroup;
  // A covering index has the log in its key, so every write moves the row.
  const bool covering =
      (cell.table->features & kCoveringIndex) != 0 && (by_group || where.low != where.high);
  const Tuple* first = nullptr;
  for (const Version& version : life.versions) {
    const Tuple& row = version.values;
    if (!version.exists || !where.Matches(row)) continue;
    if (first == nullptr) {
      first = &row;
    } else if (covering || row[kId] != (*first)[kId] ||
               (by_group && row[kGroup] != (*first)[kGroup])) {
      return true;
    }
  }
  return false;
}

std::optional<Flaw> FindMissedRow(const Cell& cell, int t, int statement, const Life& life) {
  const Statement& missing = cell.StatementOf(t, statement);
  if (missing.verb < Verb::kLock || !AlwaysMatched(cell, t, life, missing.where)) {
    return std::nullopt;
  }
  const std::string sentence = "$1 missed a row that matched its predicate all the time";
  // A row whose key moves is no phantom (MDEV-27992).
  const Operation& op = *cell.attempts[t].op;
  for (int v = 2; v < std::ssize(life.versions); ++v) {
    const int mover = life.versions[v].writer;
    const Operation& move = *cell.attempts[mover].op;
    if (life.Id(v) == life.Id(v - 1) || mover == t) continue;
    if (move.call > op.ret || move.ret < op.call) continue;
    return Flaw{"missed-row",
                Format("{}, while $2 changed its key from {} to {}.", sentence,
                       to_string(life.Id(v - 1)), to_string(life.Id(v))),
                {t, mover},
                kMoves};
  }
  if (MayEvadeScan(cell, life, missing.where)) return std::nullopt;
  if (!cell.attempts[t].ok()) return TornCommit(cell, t, statement);
  return Flaw{"missed-row",
              Format("{}: its {} did not find row {}.", sentence, VerbWord(missing.verb),
                     to_string(life.Id(1))),
              {t},
              SuspectsOf(missing)};
}

std::optional<Flaw> FindFalseDuplicate(const Cell& cell) {
  for (int t = 0; cell.KnowsAllKeys() && t < std::ssize(cell.attempts); ++t) {
    const Attempt& attempt = cell.attempts[t];
    const bool refused = attempt.op->outcome == Outcome::kFail && attempt.error == "duplicate-key";
    int accused = kNobody;
    bool excused = false;
    for (int i = 0; i < std::ssize(attempt.program.statements); ++i) {
      const Statement& statement = attempt.program.statements[i];
      const int key = KeyWantedBy(statement);
      if (key == kNobody) continue;
      if (attempt.ok() && statement.Inserts() && !statement.Updates() && attempt.KeepsWrite(i) &&
          attempt.answers[i].count == 0 && !MayBeTaken(cell, t, i, key)) {
        return FalseDuplicate(cell, t, i);
      }
      // Without its answers, any statement of the transaction may be the one that failed.
      if (!refused || (!attempt.answers.empty() && i + 1 != std::ssize(attempt.answers))) continue;
      accused = i;
      excused = excused || MayBeTaken(cell, t, i, key);
    }
    if (accused != kNobody && !excused) return FalseDuplicate(cell, t, accused);
  }
  return std::nullopt;
}

}  // namespace cleave::predicates
