// See order.h.
#include "checkers/predicates/order.h"

#include <algorithm>
#include <bitset>
#include <stdexcept>

namespace cleave::predicates {
namespace {

constexpr size_t kMostMoments = 256;
using Facts = std::vector<const Fact*>;

/// A transitive closure: later[a][b] says that moment a comes before moment b.
struct MomentOrder {
  std::vector<std::bitset<kMostMoments>> later;

  /// False if the edge closes a cycle.
  bool Add(int a, int b) {
    if (later[a][b]) return true;
    if (later[b][a]) return false;
    auto gain = later[b];
    gain[b] = true;
    for (auto& of_other : later) {
      if (of_other[a]) of_other |= gain;
    }
    later[a] |= gain;
    return true;
  }
};

/// The moments of a cell at one level, and the edges between them.
class MomentGraph {
 public:
  MomentGraph(const Cell& cell, Level level, const Budget& budget)
      : cell_(cell), level_(level), budget_(budget) {
    for (const Attempt& attempt : cell.attempts) {
      first_.push_back(moments_);
      if (!attempt.committed) continue;
      const int statements = static_cast<int>(attempt.program.statements.size());
      moments_ += level.strength == Strength::kStatement  ? statements
                  : level.strength == Strength::kSnapshot ? 2
                                                          : 1;
    }
    first_.push_back(moments_);
    if (moments_ > static_cast<int>(kMostMoments)) {
      throw std::invalid_argument("it has too many transactions");
    }
  }

  bool Explains(const Facts& facts) const {
    MomentOrder order;
    order.later.resize(moments_);
    EachFixedEdge([&](int a, int b, const Dependency&) { order.Add(a, b); });
    return Search(&order, facts);
  }

  Facts Relevant() const {
    Facts facts;
    facts.reserve(cell_.facts.size());
    for (const Fact& fact : cell_.facts) {
      if (Counts(fact) || (level_.promises && fact.promised)) facts.push_back(&fact);
    }
    return facts;
  }

  /// Whether Adya's definition of the level covers the fact. Below SERIALIZABLE, a unique index
  /// looks at the newest rows. Below snapshot isolation, so do the predicates of writes and of
  /// locking reads. PostgreSQL documents duplicate-key errors that no serial order explains.
  bool Counts(const Fact& fact) const {
    const bool caught = fact.kind == Fact::kTaken && cell_.table->dialect == Dialect::kPostgres &&
                        cell_.StatementOf(fact.reader, fact.statement).verb == Verb::kCatch;
    if (caught || fact.kind == Fact::kLocked) return false;
    if (fact.kind == Fact::kOverwrote || level_.strength == Strength::kSerial) return true;
    if (level_.strength == Strength::kUncommitted || fact.kind >= Fact::kFree) return false;
    if (fact.kind == Fact::kReturned || level_.strength == Strength::kSnapshot) return true;
    return IsPlainRead(fact) && !fact.shadowed;
  }

  /// The shortest one, by a search from each moment.
  std::vector<Dependency> Cycle(const Facts& facts) const {
    struct Edge {
      int a, b;
      Dependency why;
    };
    std::vector<Edge> edges;
    const auto add = [&](int a, int b, const Dependency& why) { edges.push_back({a, b, why}); };
    for (const Fact* fact : facts) {
      if (RunsOf(*fact).empty()) return {};
      EachEdge(*fact, Likeliest(*fact), add);
    }
    EachFixedEdge(add);
    std::vector<Dependency> best;
    for (int start = 0; start < moments_; ++start) {
      std::vector<const Edge*> by(moments_);
      std::vector<int> queue(1, start);
      for (size_t at = 0; at < queue.size() && by[start] == nullptr; ++at) {
        for (const Edge& edge : edges) {
          if (edge.a != queue[at] || by[edge.b] != nullptr) continue;
          by[edge.b] = &edge;
          queue.push_back(edge.b);
        }
      }
      std::vector<Dependency> cycle;
      for (const Edge* edge = by[start]; edge != nullptr;) {
        if (edge->why.type != Dependency::kInternal) cycle.insert(cycle.begin(), edge->why);
        edge = edge->a == start ? nullptr : by[edge->a];
      }
      if (!cycle.empty() && (best.empty() || cycle.size() < best.size())) best = cycle;
    }
    return best;
  }

 private:
  int Begin(int t) const { return first_[t]; }
  int Commit(int t) const { return first_[t + 1] - 1; }
  bool Precedes(int a, int b) const {
    return cell_.attempts[a].op->ret < cell_.attempts[b].op->call;
  }
  std::span<const Run> RunsOf(const Fact& fact) const {
    return std::span(cell_.runs).subspan(fact.first_run, fact.end_run - fact.first_run);
  }
  bool IsPlainRead(const Fact& fact) const {
    return cell_.StatementOf(fact.reader, fact.statement).verb < Verb::kLock;
  }

  /// The version that a statement saw was committed before the moment `latest`, and was not yet
  /// replaced at the moment `earliest`. Either may be kNobody.
  struct Observation {
    int earliest, latest;
  };

  Observation ObservationOf(const Fact& fact) const {
    const int t = fact.reader;
    const Strength strength = level_.strength;
    const int own = strength == Strength::kStatement  ? Begin(t) + fact.statement
                    : strength >= Strength::kSnapshot ? Begin(t)
                                                      : kNobody;
    if (fact.kind == Fact::kLocked) return {Commit(t), Commit(t)};
    // A write may see newer rows than its transaction's selects do, but no older ones.
    if (!Counts(fact))
      return strength == Strength::kSerial ? Observation{kNobody, kNobody}
                                           : Observation{own, Commit(t)};
    const bool snapshot = strength == Strength::kStatement ? IsPlainRead(fact) && !fact.shadowed
                                                           : strength >= Strength::kSnapshot;
    return snapshot ? Observation{own, own} : Observation{kNobody, Commit(t)};
  }

  void EachEdge(const Fact& fact, const Run& run, const auto& visit) const {
    const int t = fact.reader;
    const auto [earliest, latest] = ObservationOf(fact);
    const int before = cell_.Writer(run.life, run.first), after = cell_.Writer(run.life, run.end);
    const auto type = fact.kind == Fact::kOverwrote ? Dependency::kWw : Dependency::kWr;
    if (latest != kNobody && before != kNobody) {
      visit(Commit(before), latest, Dependency{type, before, t, &fact, run});
    }
    if (earliest == kNobody || after == kNobody || after == t) return;
    visit(earliest, Commit(after), Dependency{Dependency::kRw, t, after, &fact, run});
  }

  void EachFixedEdge(const auto& visit) const {
    for (int t = 0; t < std::ssize(cell_.attempts); ++t) {
      if (!cell_.attempts[t].committed) continue;
      for (int moment = Begin(t); moment < Commit(t); ++moment) {
        visit(moment, moment + 1, Dependency{Dependency::kInternal, t, t});
      }
      for (int before = t - 1; level_.timing != Timing::kAny && before >= 0; --before) {
        if (!cell_.attempts[before].committed || !Precedes(before, t)) continue;
        const bool session = cell_.attempts[before].op->process == cell_.attempts[t].op->process;
        if (!session && level_.timing != Timing::kReal) continue;
        const auto type = session ? Dependency::kProcess : Dependency::kRealtime;
        visit(Commit(before), Begin(t), Dependency{type, before, t});
      }
    }
  }

  const Run& Likeliest(const Fact& fact) const {
    for (const Run& run : RunsOf(fact)) {
      const int after = cell_.Writer(run.life, run.end);
      if (after == kNobody || !Precedes(after, fact.reader)) return run;
    }
    return RunsOf(fact).back();
  }

  bool Take(const Fact& fact, const Run& run, MomentOrder* order) const {
    bool fine = true;
    EachEdge(fact, run, [&](int a, int b, const Dependency&) { fine = fine && order->Add(a, b); });
    return fine;
  }

  /// Settles the facts that have one possible run left, then tries the runs of another.
  bool Search(MomentOrder* order, Facts open) const {
    for (size_t before = 0; before != open.size();) {
      before = open.size();
      budget_.Step(before, [] { return std::string("in the search for an order"); });
      size_t kept = 0;
      for (const Fact* fact : open) {
        const Run* only = nullptr;
        int possible = 0;
        bool implied = false;
        for (const Run& run : RunsOf(*fact)) {
          bool against = false, known = true;
          EachEdge(*fact, run, [&](int a, int b, const Dependency&) {
            against = against || order->later[b][a];
            known = known && order->later[a][b];
          });
          if (!against) only = &run;
          possible += !against;
          implied = implied || known;
        }
        if (implied) continue;
        if (possible > 1) {
          open[kept++] = fact;
        } else if (only == nullptr || !Take(*fact, *only, order)) {
          return false;
        }
      }
      open.resize(kept);
    }
    if (open.empty()) return true;
    const Fact& fact = *open.back();
    open.pop_back();
    for (const Run& run : RunsOf(fact)) {
      MomentOrder trial = *order;
      if (Take(fact, run, &trial) && Search(&trial, open)) return true;
    }
    return false;
  }

  const Cell& cell_;
  const Level level_;
  const Budget budget_;
  std::vector<int> first_;  // the first moment of each transaction; its last is its commit
  int moments_ = 0;
};

/// A cycle that needs no vendor's promise, no strong level and no clock is the most telling one.
Level WeakestThatFails(const Cell& cell, Level asked, const Budget& budget) {
  asked.promises = Holds(cell, {asked.strength, asked.timing, false}, budget);
  for (const Strength strength :
       {Strength::kUncommitted, Strength::kCommitted, Strength::kSnapshot, asked.strength}) {
    const Level weaker{strength, Timing::kAny, asked.promises};
    if (strength <= asked.strength && !Holds(cell, weaker, budget)) return weaker;
  }
  const Level session{asked.strength, Timing::kSession, asked.promises};
  return Holds(cell, session, budget) ? asked : session;
}

}  // namespace

bool Holds(const Cell& cell, Level level, const Budget& budget) {
  const MomentGraph graph(cell, level, budget);
  return graph.Explains(graph.Relevant());
}

Refutation Refute(const Cell& cell, Level level, const Budget& budget) {
  level = WeakestThatFails(cell, level, budget);
  const MomentGraph graph(cell, level, budget);
  Facts facts = graph.Relevant();
  const auto try_without = [&](const auto& unwanted) {
    Facts rest = facts;
    if (std::erase_if(rest, unwanted) > 0 && !graph.Explains(rest)) facts = std::move(rest);
  };
  try_without([](const Fact* fact) { return fact->end_run > fact->first_run + 1; });
  for (int t = static_cast<int>(cell.attempts.size()) - 1; t >= 0; --t) {
    try_without([&](const Fact* fact) { return fact->reader == t; });
  }
  // What a statement did not find is harder to follow than what it returned, so that goes first.
  Facts each = facts;
  std::ranges::stable_sort(each, std::greater(), &Fact::kind);
  for (const Fact* one : each) try_without([&](const Fact* fact) { return fact == one; });
  // A lock explains more than a row that a write missed.
  std::ranges::stable_partition(facts,
                                [](const Fact* fact) { return fact->kind != Fact::kLocked; });
  Refutation refutation{level, facts, graph.Cycle(facts)};
  for (const Fact* fact : facts) {
    if (!graph.Counts(*fact)) refutation.promise = fact;
  }
  return refutation;
}

}  // namespace cleave::predicates
