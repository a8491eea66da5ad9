// The oracle for the three weaker levels of the checker `sql`: see random_sql.h. It tries every
// order of commits, and lets each statement choose among the states that were committed before.
#include <algorithm>
#include <set>

#include "checkers/testing/random_sql.h"

namespace cleave::predicates {
namespace {

class WeakSqlReplay {
 public:
  WeakSqlReplay(const ModelCell& cell, ModelSelect select)
      : cell_(cell),
        select_(select),
        states_(1, FirstModelRows(cell.transactions[0].program.cell)) {}

  /// `done` has a bit for each transaction that has had its place.
  bool Continue(unsigned done) {
    const size_t size = cell_.transactions.size();
    if (done + 1 == 1U << size) return states_.back() == cell_.end;
    for (size_t t = 0; t < size; ++t) {
      const unsigned with = done | 1U << t;
      const ModelTransaction& one = cell_.transactions[t];
      if (with == done) continue;
      if (one.outcome != Outcome::kOk && Continue(with)) return true;
      if (Run({&one, with, states_.back()}, 0)) return true;
    }
    return false;
  }

 private:
  using Row = ModelRows::mapped_type;

  struct Open {
    const ModelTransaction* one;
    unsigned done;
    ModelRows rows;          // the newest state, with the transaction's writes
    std::set<int> own = {};  // the lives that it has written
    std::set<int> ids = {};  // and their keys
    size_t snapshot = 0;     // of its last select
  };

  const Row* RowIn(const Open& open, int life, size_t state) const {
    const ModelRows& rows = open.own.contains(life) ? open.rows : states_[state];
    return rows.contains(life) ? &rows.at(life) : nullptr;
  }
  std::set<int> Lives(const Open& open) const {
    std::set<int> lives = open.own;
    for (const ModelRows& state : states_) {
      for (const auto& row : state) lives.insert(row.first);
    }
    return lives;
  }
  /// Whether the predicate finds `wanted` for the life in one of the states from `first` to just
  /// before `end`. Null stands for no row.
  bool Finds(const Open& open, const Predicate& where, int life, const Json& wanted, size_t first,
             size_t end) const {
    for (size_t state = first; state < end; ++state) {
      const Row* row = RowIn(open, life, state);
      const bool matches = row != nullptr && where.Matches(row->first);
      if (matches ? !wanted.is_null() && ModelRowJson(*row) == wanted : wanted.is_null())
        return true;
    }
    return false;
  }
  /// InnoDB hides another row of a key that the transaction has written.
  bool Hidden(const Open& open, int life) const {
    return !open.own.contains(life) && std::ranges::any_of(states_, [&](const ModelRows& state) {
      return state.contains(life) && open.ids.contains(state.at(life).first[kId]);
    });
  }

  bool Read(Open* open, int i) const {
    const std::vector<Statement>& statements = open->one->program.statements;
    const Predicate& where = statements[i].where;
    const bool locks = statements[i].verb == Verb::kLock;
    if (!locks && select_ == ModelSelect::kAnything) return true;
    std::map<int, Json> returned;
    for (const int life : Lives(*open)) returned[life];
    for (const Json& row : open->one->results[i]) returned[LifeOfModelRow(row)] = row;
    const size_t end = states_.size();
    const auto all_found = [&](size_t first, size_t last) {
      return std::ranges::all_of(returned, [&](const auto& one) {
        const auto& [life, row] = one;
        if (row.is_null() && !locks && Hidden(*open, life)) return true;
        return Finds(*open, where, life, row, row.is_null() && locks ? open->snapshot : first,
                     last);
      });
    };
    if (locks) return all_found(statements[i + 1].verb == Verb::kUndo ? 0 : end - 1, end);
    if (select_ == ModelSelect::kCommittedRows) return all_found(0, end);
    while (open->snapshot < end && !all_found(open->snapshot, open->snapshot + 1)) ++open->snapshot;
    return open->snapshot < end;
  }

  /// The write changes the newest versions of the lives `hit`. Each other life must have failed to
  /// match at some time since the last select.
  bool Write(Open open, int i, const std::set<int>& hit) {
    const Statement& statement = open.one->program.statements[i];
    for (const int life : Lives(open)) {
      if (hit.contains(life)) continue;
      if (!Finds(open, statement.where, life, nullptr, open.snapshot, states_.size())) return false;
    }
    const int tag = open.one->program.number * kTagsOfTransaction + i;
    Json deleted = Json::array();
    for (const int life : hit) {
      Row& row = open.rows.at(life);
      open.own.insert(life);
      open.ids.insert(row.first[kId]);
      deleted.push_back(ModelRowJson(row));
      row.first[statement.sets] = statement.to;
      row.second += "," + std::to_string(tag);
      if (statement.verb == Verb::kDelete) open.rows.erase(life);
    }
    if (statement.Inserts() && hit.empty()) {
      open.rows[tag] = {statement.row, std::to_string(tag)};
      open.own.insert(tag);
      open.ids.insert(statement.row[kId]);
    }
    const Json count = statement.Inserts() ? 1 : hit.size();
    return Answers(open, i, statement.verb == Verb::kDelete ? deleted : count) && Run(open, i + 1);
  }

  bool KeyWasTaken(const Open& open, const Predicate& key) const {
    for (const int life : Lives(open)) {
      for (size_t state = open.snapshot; state < states_.size(); ++state) {
        if (!Finds(open, key, life, nullptr, state, state + 1)) return true;
      }
    }
    return false;
  }
  static bool Answers(const Open& open, int i, const Json& result) {
    return open.one->outcome != Outcome::kOk || open.one->results[i] == result;
  }

  bool Run(Open open, int i) {
    const std::vector<Statement>& statements = open.one->program.statements;
    const Statement& statement = statements[i];
    if (statement.verb == Verb::kCommit) {
      states_.push_back(open.rows);
      const bool fine = Continue(open.done);
      states_.pop_back();
      return fine;
    }
    if (statement.Reads() && open.one->outcome == Outcome::kOk && !Read(&open, i)) return false;
    if (!statement.Writes() || statements[i + 1].verb == Verb::kUndo) return Run(open, i + 1);
    const bool yields = statement.verb == Verb::kIgnore || statement.verb == Verb::kCatch;
    if (yields && Answers(open, i, 0) && KeyWasTaken(open, statement.where) && Run(open, i + 1)) {
      return true;
    }
    const size_t most = !statement.Inserts() ? SIZE_MAX : statement.Updates() ? 1 : 0;
    std::vector<std::set<int>> subsets(1);
    for (const auto& [life, row] : open.rows) {
      for (size_t n = statement.where.Matches(row.first) ? subsets.size() : 0; n > 0; --n) {
        std::set<int> more = subsets[n - 1];
        more.insert(life);
        if (more.size() <= most) subsets.push_back(std::move(more));
      }
    }
    return std::ranges::any_of(subsets, [&](const auto& hit) { return Write(open, i, hit); });
  }

  const ModelCell& cell_;
  const ModelSelect select_;
  std::vector<ModelRows> states_;  // after each commit
};

}  // namespace

bool SomeWeakRunExplains(const ModelCell& cell, ModelSelect select) {
  return WeakSqlReplay(cell, select).Continue(0);
}

}  // namespace cleave::predicates
