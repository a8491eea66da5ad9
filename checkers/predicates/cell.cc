// See cell.h.
#include "checkers/predicates/cell.h"

#include <algorithm>
#include <stdexcept>

#include "checkers/predicates/missing_writes.h"
#include "checkers/predicates/row_log.h"
#include "checkers/predicates/suspects.h"
#include "harness/base/format.h"

namespace cleave::predicates {
namespace {

using std::to_string;

/// Its steps return false once they have found a flaw.
class CellObserver {
 public:
  CellObserver(Cell* cell, bool reads)
      : cell_(*cell), reads_(reads), first_rows_(cell->table->FirstRows(cell->number)) {}

  std::optional<Flaw> Look() {
    if (Index() && FindEnds() && FindOpenLives() && Replay()) flaw_ = FindMissingWrite(&cell_);
    if (!flaw_) ReadStatements();
    if (!flaw_) flaw_ = FindFalseDuplicate(cell_);
    return std::move(flaw_);
  }

 private:
  bool Fail(const char* name, std::string sentence, std::vector<int> transactions = {},
            Features needs = 0) {
    flaw_ = Flaw{name, std::move(sentence), std::move(transactions), needs};
    return false;
  }
  /// A locking read never returns uncommitted rows, whatever the level is.
  bool Trusts(const Statement& statement) const {
    return reads_ ? statement.Reads() : statement.verb == Verb::kLock;
  }
  Features SuspectsOfTag(int tag) const {
    const int author = AuthorOf(tag);
    return author == kNobody ? 0 : SuspectsOf(cell_.StatementOf(author, tag % kTagsOfTransaction));
  }

  /// The attempt of a statement that can have written this tag, or kNobody.
  int AuthorOf(int tag) const {
    const size_t number = tag / kTagsOfTransaction, statement = tag % kTagsOfTransaction;
    const int author = number < by_number_.size() ? by_number_[number] : kNobody;
    if (author == kNobody) return kNobody;
    const auto& statements = cell_.attempts[author].program.statements;
    return statement < statements.size() && statements[statement].Writes() ? author : kNobody;
  }
  int LifeOf(int first_tag) const {
    for (size_t x = 0; x < cell_.lives.size(); ++x) {
      if (cell_.lives[x].tags[0] == first_tag) return static_cast<int>(x);
    }
    return kNobody;
  }
  bool EndsInDelete(const std::vector<int>& tags) const {
    const int author = AuthorOf(tags.back());
    return author != kNobody &&
           cell_.StatementOf(author, tags.back() % kTagsOfTransaction).verb == Verb::kDelete;
  }
  bool IsFirstRow(int tag) const { return tag < std::ssize(first_rows_); }

  bool Index() {
    cell_.closed = cell_.dump.has_value();
    for (int t = 0; t < std::ssize(cell_.attempts); ++t) {
      Attempt& attempt = cell_.attempts[t];
      const auto& statements = attempt.program.statements;
      const size_t number = attempt.program.number;
      if (by_number_.size() <= number) by_number_.resize(2 * number + 16, kNobody);
      if (by_number_[number] != kNobody) throw std::invalid_argument("two have the same \"n\"");
      by_number_[number] = t;
      attempt.committed = attempt.ok();
      // Its delete may have taken a row away, and the row's log with it.
      if (attempt.op->outcome == Outcome::kInfo &&
          std::ranges::contains(statements, Verb::kDelete, &Statement::verb)) {
        cell_.closed = false;
      }
    }
    return true;
  }

  /// `deleter` is the tag that ends the log, or kNobody.
  bool AddEnd(const LoggedRow& row, int deleter, bool deleted) {
    const auto unwritten = [&] {
      return Fail("unwritten", Format("Nobody wrote {}.", RowWords(row)));
    };
    if (!ParseRowLog(row.log, &tags_)) return unwritten();
    if (deleter != kNobody) tags_.push_back(deleter);
    const int last = AuthorOf(tags_.back());
    if (EndsInDelete(tags_) != deleted) return unwritten();
    if (const int x = LifeOf(tags_[0]); x != kNobody) {
      const Life& first = cell_.lives[x];
      const int other = AuthorOf(first.tags.back());
      // The rows that remain come first, and then the deleted ones.
      const char* what = EndsInDelete(first.tags) ? "There were two deletes of "
                         : deleted                ? "After its delete, the table still holds "
                                                  : "The table ends with two copies of ";
      return Fail("duplicated", Format("{}{}.", what, RowWords(row)), {last, other},
                  SuspectsOfTag(tags_.back()) | SuspectsOfTag(first.tags.back()));
    }
    cell_.lives.push_back({tags_, {}, true, row.values});
    return true;
  }

  bool FindEnds() {
    for (const LoggedRow& row : cell_.rows) {
      if (!AddEnd(row, kNobody, false)) return false;
      for (const Life& other : std::span(cell_.lives).first(cell_.lives.size() - 1)) {
        if (other.last[kId] != row.values[kId]) continue;
        return Fail("duplicate-key",
                    Format("The table ends with two rows of key {}.", to_string(row.values[kId])),
                    {AuthorOf(other.tags.back()), AuthorOf(tags_.back())},
                    SuspectsOfTag(other.tags.back()) | SuspectsOfTag(tags_.back()));
      }
    }
    for (const LoggedRow& row : cell_.gone) {
      if (!AddEnd(row, kNobody, true)) return false;
    }
    for (const Attempt& attempt : cell_.attempts) {
      for (int i = 0; attempt.ok() && i < std::ssize(attempt.answers); ++i) {
        if (attempt.program.statements[i].verb != Verb::kDelete) continue;
        if (attempt.UndoneTo(i) != kNobody) continue;
        for (const LoggedRow& row : attempt.answers[i].rows) {
          if (!AddEnd(row, attempt.Tag(i), true)) return false;
        }
      }
    }
    return true;
  }

  /// Puts the log of a row that a select returned into tags_. Leaves tags_ empty if the row shows
  /// a write of the reader that is rolled back later.
  bool ReadLog(int t, int i, const LoggedRow& row) {
    const Attempt& reader = cell_.attempts[t];
    const auto unwritten = [&] {
      return Fail("unwritten", Format("$1 read {}, which nobody wrote.", RowWords(row)), {t});
    };
    if (!ParseRowLog(row.log, &tags_)) return unwritten();
    for (const int tag : tags_) {
      if (IsFirstRow(tag)) continue;
      const int author = AuthorOf(tag), statement = tag % kTagsOfTransaction;
      if (author == kNobody) return unwritten();
      if (author == t && statement > i) {
        return Fail("internal", Format("$1 read {} before it wrote that.", RowWords(row)), {t});
      }
      const int savepoint = cell_.attempts[author].UndoneTo(statement);
      if (author == t && savepoint != kNobody && savepoint == reader.UndoneTo(i)) {
        tags_.clear();
        return true;
      }
      if (savepoint == kNobody && cell_.attempts[author].op->outcome != Outcome::kFail) continue;
      return Fail("G1a", Format("$1 read {}, but $2's write of it was rolled back.", RowWords(row)),
                  {t, author});
    }
    return true;
  }

  /// Of a life without an end, the longest log that was read is all that is known.
  bool FindOpenLives() {
    for (int tag = 0; IsFirstRow(tag); ++tag) {
      if (LifeOf(tag) == kNobody) cell_.lives.push_back({std::vector<int>(1, tag)});
    }
    for (int t = 0; !cell_.closed && t < std::ssize(cell_.attempts); ++t) {
      const Attempt& attempt = cell_.attempts[t];
      for (int i = 0; attempt.ok() && i < std::ssize(attempt.answers); ++i) {
        if (!Trusts(attempt.program.statements[i])) continue;
        for (const LoggedRow& row : attempt.answers[i].rows) {
          if (!ReadLog(t, i, row)) return false;
          if (tags_.empty()) continue;
          const int x = LifeOf(tags_[0]);
          if (x == kNobody) {
            cell_.lives.push_back({tags_});
          } else if (!cell_.lives[x].complete && BeginsWith(tags_, cell_.lives[x].tags)) {
            cell_.lives[x].tags = tags_;
          }
        }
      }
    }
    return true;
  }

  /// Appends the version that the tag made.
  bool Apply(int x, int tag) {
    Life& life = cell_.lives[x];
    const Version old = life.versions.back();
    const bool first = life.versions.size() == 1;
    if (first && IsFirstRow(tag)) {
      life.versions.push_back({true, first_rows_[tag]});
      return true;
    }
    const int t = AuthorOf(tag), i = tag % kTagsOfTransaction;
    if (t == kNobody) return Fail("unwritten", Format("Nobody wrote the tag {}.", to_string(tag)));
    Attempt& writer = cell_.attempts[t];
    const Statement& statement = writer.program.statements[i];
    if (writer.op->outcome == Outcome::kFail || writer.UndoneTo(i) != kNobody) {
      return Fail("dirty-update",
                  Format("$1's write {} was rolled back, and survived.", to_string(tag)), {t});
    }
    const bool deletes = statement.verb == Verb::kDelete;
    const bool fits = first ? statement.Inserts()
                            : old.exists && (statement.Updates() || deletes) &&
                                  statement.where.Matches(old.values) &&
                                  (old.writer != t || old.statement < i);
    if (!fits) {
      return Fail("wrong-row",
                  Format("$1's write {} changed a row that did not match its predicate, or changed "
                         "a row twice.",
                         to_string(tag)),
                  {t, old.writer}, SuspectsOf(statement));
    }
    writer.committed = true;
    Version made{!deletes, first ? statement.row : old.values, t, i};
    if (!first && !deletes) made.values[statement.sets] = statement.to;
    if (!first && old.writer != t) {
      AddFact(Fact::kOverwrote, t, i, x, {x, static_cast<int>(life.versions.size()) - 1, kNobody});
    }
    life.versions.push_back(made);
    return true;
  }

  bool Replay() {
    for (int x = 0; x < std::ssize(cell_.lives); ++x) {
      Life& life = cell_.lives[x];
      life.versions.reserve(life.tags.size() + 1);
      life.versions.emplace_back();
      for (const int tag : life.tags) {
        if (!Apply(x, tag)) return false;
      }
      if (!life.complete || life.versions.back().values == life.last) continue;
      return Fail("wrong-values",
                  Format("Row {} has other values than the writes in its log give it.",
                         to_string(life.last[kId])),
                  {life.versions.back().writer});
    }
    return true;
  }

  /// The last version that the transaction has written before this statement, or 0.
  static int OwnVersion(const Life& life, int t, int i) {
    for (int v = static_cast<int>(life.versions.size()) - 1; v > 0; --v) {
      if (life.versions[v].writer == t && life.versions[v].statement < i) return v;
    }
    return 0;
  }

  void AddFact(Fact::Kind kind, int t, int i, int x, Run run) {
    cell_.runs.push_back(run);
    AddFact(kind, t, i, x, cell_.runs.size() - 1);
  }
  /// The fact gets the runs from `first` on, unless one of them puts no one before or behind it.
  void AddFact(Fact::Kind kind, int t, int i, int x, size_t first) {
    for (const Run& run : std::span(cell_.runs).subspan(first)) {
      const int next = cell_.Writer(run.life, run.end);
      if (cell_.Writer(run.life, run.first) != kNobody || (next != kNobody && next != t)) continue;
      return cell_.runs.resize(first);
    }
    const Statement& statement = cell_.StatementOf(t, i);
    const bool promised =
        kind == Fact::kMissed
            ? statement.verb >= Verb::kLock && !MayEvadeScan(cell_, cell_.lives[x], statement.where)
            : kind >= Fact::kLocked;
    cell_.facts.push_back({kind, Shadowed(kind, t, i, x), promised, t, i, x,
                           static_cast<uint32_t>(first), static_cast<uint32_t>(cell_.runs.size())});
  }

  bool Shadowed(Fact::Kind kind, int t, int i, int x) const {
    const auto earlier = std::span(cell_.attempts[t].program.statements).first(i);
    if (std::ranges::contains(earlier, Verb::kAssign, &Statement::verb)) return true;
    if (kind != Fact::kMissed || std::ranges::none_of(earlier, &Statement::Writes)) return false;
    if (!cell_.closed) return true;
    for (const Life& life : cell_.lives) {
      for (int v = OwnVersion(life, t, i); v > 0; --v) {
        for (const Version& version : cell_.lives[x].versions) {
          if (version.exists && version.values[kId] == life.Id(v)) return true;
        }
      }
    }
    return false;
  }

  /// Appends the runs of versions that match, or do not match. Only the last version that a
  /// transaction wrote can be seen, and none after the reader's own.
  void AddRuns(int t, int x, const Predicate& where, bool matching) {
    const Life& life = cell_.lives[x];
    const int size = static_cast<int>(life.versions.size());
    bool inside = false;
    for (int v = IsFirstRow(life.tags[0]) ? 1 : 0; v < size; ++v) {
      const Version& version = life.versions[v];
      if (version.writer == t) break;
      if (v + 1 < size && life.versions[v + 1].writer == version.writer) continue;
      const bool fits = (version.exists && where.Matches(version.values)) == matching;
      if (fits && !inside) cell_.runs.push_back({x, v, kNobody});
      if (fits) cell_.runs.back().end = v + 1 < size ? v + 1 : kNobody;
      inside = fits;
    }
  }

  /// Whether an earlier kAssign of the transaction has found another value in the row.
  bool AssignedOther(int t, int i, const Life& life, int value) const {
    for (int j = 0; j < i; ++j) {
      const Statement& one = cell_.StatementOf(t, j);
      if (one.verb != Verb::kAssign || one.to == value || one.where.attribute != kId) continue;
      if (one.where.parity >= 0 || cell_.attempts[t].UndoneTo(j) != kNobody) continue;
      if (AlwaysMatched(cell_, t, life, {kId, one.where.low, one.where.high})) return true;
    }
    return false;
  }

  /// Adds the row's life to seen_.
  bool ReadRow(int t, int i, const LoggedRow& row) {
    if (!ReadLog(t, i, row)) return false;
    if (tags_.empty()) return true;
    const int x = LifeOf(tags_[0]), v = static_cast<int>(tags_.size());
    if (x == kNobody || !BeginsWith(cell_.lives[x].tags, tags_)) {
      const std::vector<int>& kept = x == kNobody ? tags_ : cell_.lives[x].tags;
      const auto instead = std::ranges::mismatch(kept, tags_).in1;
      return Fail("incompatible-order",
                  Format("$1 read {}, but its later versions lack a part of that.", RowWords(row)),
                  {t, AuthorOf(tags_.back())}, instead == kept.end() ? 0 : SuspectsOfTag(*instead));
    }
    const Life& life = cell_.lives[x];
    const Version& version = life.versions[v];
    const int own = OwnVersion(life, t, i), next = v < std::ssize(life.tags) ? v + 1 : kNobody;
    if (std::ranges::contains(seen_, x) || (own > 0 && own != v)) {
      return Fail("internal",
                  Format("$1 read {}{}", RowWords(row),
                         own > 0 ? ", although it had written another version of that row."
                                 : ", and another version of that row in the same statement."),
                  {t, cell_.Writer(x, next)}, SuspectsOfOldVersion(cell_, life, t, v, own));
    }
    seen_.push_back(x);
    if (!version.exists || version.values != row.values ||
        !cell_.StatementOf(t, i).where.Matches(row.values)) {
      return Fail(
          "wrong-values",
          Format("$1 read {}, whose values differ from its log's, or do not match the predicate.",
                 RowWords(row)),
          {t, version.writer});
    }
    if (own > 0) return true;
    if (AssignedOther(t, i, life, row.values[kValue])) {
      return Fail(
          "internal",
          Format("$1 set a row to a value that it had already, and then read another value: {}.",
                 RowWords(row)),
          {t, cell_.Writer(x, next)}, kAssigns);
    }
    if (version.writer != kNobody && version.writer == cell_.Writer(x, next)) {
      return Fail("G1b",
                  Format("$1 read {}, which $2 changed again before it committed.", RowWords(row)),
                  {t, version.writer});
    }
    AddFact(Fact::kReturned, t, i, x, {x, v, next});
    if (cell_.StatementOf(t, i).verb != Verb::kLock) return true;
    const bool holds = cell_.one_server && cell_.attempts[t].UndoneTo(i) == kNobody;
    AddFact(Fact::kLocked, t, i, x, {x, v, holds ? next : kNobody});
    return true;
  }

  /// The statement found that no life beside those of seen_ matches.
  bool ReadAbsences(Fact::Kind kind, int t, int i, const Predicate& where) {
    for (int x = 0; x < std::ssize(cell_.lives); ++x) {
      const Life& life = cell_.lives[x];
      if (!life.complete || std::ranges::contains(seen_, x)) continue;
      if (const int own = OwnVersion(life, t, i); own > 0) {
        if (!life.versions[own].exists || !where.Matches(life.versions[own].values)) continue;
        const std::string row = Format("row {}", to_string(life.Id(own)));
        if (!cell_.attempts[t].ok()) {
          flaw_ = TornCommit(cell_, t, i);
          return false;
        }
        return Fail("internal", Format("$1 did not find {}, which it had written itself.", row),
                    {t}, SuspectsOfOwnRow(cell_, life, own));
      }
      if (kind == Fact::kMissed) flaw_ = FindMissedRow(cell_, t, i, life);
      if (flaw_) return false;
      const size_t first = cell_.runs.size();
      AddRuns(t, x, where, false);
      AddFact(kind, t, i, x, first);
    }
    return true;
  }

  void ReadTakenKey(int t, int i) {
    const Predicate& key = cell_.StatementOf(t, i).where;
    const size_t first = cell_.runs.size();
    for (int x = 0; x < std::ssize(cell_.lives); ++x) {
      const int own = OwnVersion(cell_.lives[x], t, i);
      const Version& version = cell_.lives[x].versions[own];
      if (own == 0) AddRuns(t, x, key, true);
      if (version.exists && key.Matches(version.values)) return cell_.runs.resize(first);
    }
    AddFact(Fact::kTaken, t, i, kNobody, first);
  }

  bool ReadWrite(int t, int i) {
    const Attempt& attempt = cell_.attempts[t];
    const Statement& statement = attempt.program.statements[i];
    for (int x = 0; x < std::ssize(cell_.lives); ++x) {
      if (cell_.lives[x].Has(attempt.Tag(i))) seen_.push_back(x);
    }
    const bool nothing = attempt.ok() ? attempt.answers[i].count == 0 : seen_.empty();
    if (statement.Inserts() && !statement.Updates() && nothing) {
      if (cell_.KnowsAllKeys()) ReadTakenKey(t, i);
      return true;
    }
    // MERGE looks for the key like any other statement. Inserts ask the unique index.
    const bool by_index = statement.Inserts() && statement.verb != Verb::kMerge;
    if (!ReadAbsences(by_index ? Fact::kFree : Fact::kMissed, t, i, statement.where)) return false;
    if (!statement.Updates() || statement.sets != kId || seen_.empty()) return true;
    return ReadAbsences(Fact::kFree, t, i, {kId, statement.to, statement.to});
  }

  /// Of a transaction without an answer, the logs tell which rows each write found.
  void ReadStatements() {
    for (int t = 0; t < std::ssize(cell_.attempts); ++t) {
      const Attempt& attempt = cell_.attempts[t];
      bool blind = false;  // A write that is rolled back later may hide rows now.
      for (int i = 0; attempt.committed && i < std::ssize(attempt.program.statements); ++i) {
        const Statement& statement = attempt.program.statements[i];
        seen_.clear();
        if (statement.verb == Verb::kUndo) blind = false;
        if (statement.Writes() && attempt.UndoneTo(i) != kNobody) {
          blind = true;
        } else if (statement.Writes() && !ReadWrite(t, i)) {
          return;
        }
        if (!attempt.ok() || !Trusts(statement)) continue;
        for (const LoggedRow& row : attempt.answers[i].rows) {
          if (!ReadRow(t, i, row)) return;
        }
        if (!blind && !ReadAbsences(Fact::kMissed, t, i, statement.where)) return;
      }
    }
  }

  Cell& cell_;
  const bool reads_;
  const std::vector<Tuple> first_rows_;
  std::vector<int> by_number_, tags_, seen_;
  std::optional<Flaw> flaw_;
};

}  // namespace

int Attempt::UndoneTo(int statement) const {
  const auto verb = [&](size_t i) {
    return i < program.statements.size() ? program.statements[i].verb : Verb::kSavepoint;
  };
  int next = statement;
  while (verb(next) != Verb::kSavepoint && verb(next) != Verb::kUndo) ++next;
  if (verb(next) != Verb::kUndo) return kNobody;
  while (verb(statement) != Verb::kSavepoint) --statement;
  return statement;
}

std::optional<Flaw> Observe(Cell* cell, bool reads) { return CellObserver(cell, reads).Look(); }

}  // namespace cleave::predicates
