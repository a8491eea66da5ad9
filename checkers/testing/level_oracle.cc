// See level_oracle.h.
#include "checkers/testing/level_oracle.h"

#include <algorithm>

namespace cleave {
namespace {

using LevelAccess = LevelFacts::Access;

/// One order of commits, and the dependencies if versions follow it. In each definition, `time` is
/// the order of sessions or real time if the model asks for it.
class TriedOrder {
 public:
  TriedOrder(const LevelFacts& facts, const std::vector<int>& order) : f_(facts) {
    for (int i = 0; i < std::ssize(order); ++i) {
      place_[order[i]] = i + 1;
      before_.Add(kLevelInitial, order[i]);
      for (int j = 0; j < i; ++j) before_.Add(order[j], order[i]);
    }
    for (const LevelAccess& a : f_.accesses) {
      if (a.write()) updates_[a.transaction] = true;
      for (const int w : f_.writers[a.key]) {
        if (Replaces(w, a)) (a.write() ? ww_ : rw_).Add(a.transaction, w);
      }
    }
  }

  bool Possible() const {
    return std::ranges::all_of(f_.versions,
                               [&](LevelRelation known) { return known.Within(before_); });
  }

  bool NoG0(LevelRelation time) const { return (ww_ | time).Acyclic(); }
  bool NoG1c(LevelRelation time) const { return (ww_ | f_.wr | time).Acyclic(); }
  bool NoCycle(LevelRelation time) const { return (ww_ | f_.wr | rw_ | time).Acyclic(); }
  bool NoGSingle(LevelRelation time) const { return Sees((ww_ | f_.wr | time).Closure()); }
  bool ReadAtomic(LevelRelation time) const { return Sees(f_.wr | time); }
  bool UpdateAtomic(LevelRelation) const { return Sees(f_.wr | ww_); }
  bool Causal(LevelRelation time) const { return Sees((f_.wr | time).Closure()); }
  bool Prefix(LevelRelation time) const { return Sees(f_.wr | time | before_.Then(f_.wr | time)); }
  bool Snapshot(LevelRelation time) const { return Prefix(ww_ | time); }
  bool Serial(LevelRelation time) const { return Sees(before_ | f_.wr | time); }

  bool NoGCursor(LevelRelation time) const {
    return NoG1c(time) && MissesNone([&](const LevelAccess& read, int w) {
             return std::ranges::contains(f_.writers[read.key], read.transaction) &&
                    before_.Has(w, read.transaction);
           });
  }
  bool AtomicView(LevelRelation time) const {
    return NoG1c(time) &&
           MissesNone([&](const LevelAccess& read, int w) { return Met(read, w, false); });
  }
  bool NoGMonotonic(LevelRelation) const { return SeesStepByStep((ww_ | f_.wr).Closure()); }
  bool MonotonicSnapshots(LevelRelation) const { return SeesStepByStep(before_); }

  /// The updates have no cycle, together with any one transaction.
  bool NoGUpdate(LevelRelation) const {
    return std::ranges::all_of(f_.committed, [&](int one) {
      LevelRelation among;
      for (const int t : f_.committed) {
        if (t == one || updates_[t]) among.Add(t, t);
      }
      return among.Then(ww_ | f_.wr | rw_).Acyclic();
    });
  }

  /// Whether the order keeps the sessions and explains the reads of one process.
  bool Explains(const LevelHistory& history, int process) const {
    const auto own = [&](const LevelAccess& a) {
      return history[a.transaction].process == process;
    };
    return f_.session.Within(before_) &&
           std::ranges::none_of(f_.accesses,
                                [&](const LevelAccess& a) {
                                  return own(a) && before_.Has(a.transaction, a.writer);
                                }) &&
           MissesNone([&](const LevelAccess& read, int w) {
             return own(read) && before_.Has(w, read.transaction);
           });
  }

 private:
  bool Replaces(int w, const LevelAccess& a) const {
    return w != a.transaction && place_[w] > place_[a.writer];
  }

  /// Whether transactions commit after all that are visible to them, and miss none of their writes.
  bool Sees(LevelRelation visible) const {
    return visible.Within(before_) && visible.Then(rw_).Irreflexive();
  }

  /// Whether no read misses a version whose writer it `sees`.
  template <class Visible>
  bool MissesNone(const Visible& sees) const {
    for (const LevelAccess& read : f_.accesses) {
      for (const int w : f_.writers[read.key]) {
        if (!read.write() && Replaces(w, read) && sees(read, w)) return false;
      }
    }
    return true;
  }

  /// Whether a transaction has read from `other` by the time of `read`, or overwritten it.
  bool Met(const LevelAccess& read, int other, bool or_overwritten) const {
    return std::any_of(f_.accesses.data(), &read + 1, [&](const LevelAccess& a) {
      if (a.transaction != read.transaction) return false;
      if (!a.write()) return a.writer == other;
      return or_overwritten && before_.Has(other, a.transaction) &&
             std::ranges::contains(f_.writers[a.key], other);
    });
  }

  /// A read sees the transactions that its own has met so far, and their `past`.
  bool SeesStepByStep(LevelRelation past) const {
    return f_.wr.Within(before_) && MissesNone([&](const LevelAccess& read, int w) {
             return std::ranges::any_of(f_.committed, [&](int met) {
               return (met == w || past.Has(w, met)) && Met(read, met, true);
             });
           });
  }

  const LevelFacts& f_;
  int place_[kLevelInitial + 1] = {};
  bool updates_[kLevelTransactions] = {};
  LevelRelation before_, ww_, rw_;
};

/// What is true of every read. Each includes those before it.
enum class ReadsAre : uint8_t { kAnything, kWritten, kCommitted, kOwn, kRepeated };

ReadsAre WhatReadsAre(const LevelFacts& f) {
  if (f.unwritten) return ReadsAre::kAnything;
  if (f.aborted || f.intermediate || f.future || f.disordered) return ReadsAre::kWritten;
  if (f.missed_own) return ReadsAre::kCommitted;
  return f.internal ? ReadsAre::kOwn : ReadsAre::kRepeated;
}

struct LevelDefinition {
  const char* name;
  ReadsAre reads;
  bool (TriedOrder::*allows)(LevelRelation) const;
  LevelRelation LevelFacts::*time = nullptr;
};
constexpr LevelDefinition kLevelDefinitions[] = {
    {"read-uncommitted", ReadsAre::kWritten, &TriedOrder::NoG0},
    {"strong-session-read-uncommitted", ReadsAre::kWritten, &TriedOrder::NoG0,
     &LevelFacts::session},
    {"strong-read-uncommitted", ReadsAre::kWritten, &TriedOrder::NoG0, &LevelFacts::real_time},
    {"read-committed", ReadsAre::kCommitted, &TriedOrder::NoG1c},
    {"strong-session-read-committed", ReadsAre::kCommitted, &TriedOrder::NoG1c,
     &LevelFacts::session},
    {"strong-read-committed", ReadsAre::kCommitted, &TriedOrder::NoG1c, &LevelFacts::real_time},
    {"biswas-enea-read-committed", ReadsAre::kOwn, &TriedOrder::AtomicView},
    {"strong-session-biswas-enea-read-committed", ReadsAre::kOwn, &TriedOrder::AtomicView,
     &LevelFacts::session},
    {"read-atomic", ReadsAre::kRepeated, &TriedOrder::ReadAtomic},
    {"strong-session-read-atomic", ReadsAre::kRepeated, &TriedOrder::ReadAtomic,
     &LevelFacts::session},
    {"causal-cerone", ReadsAre::kRepeated, &TriedOrder::Causal},
    {"prefix", ReadsAre::kRepeated, &TriedOrder::Prefix},
    {"strong-session-prefix", ReadsAre::kRepeated, &TriedOrder::Prefix, &LevelFacts::session},
    {"parallel-snapshot-isolation", ReadsAre::kRepeated, &TriedOrder::NoGSingle},
    {"strong-session-parallel-snapshot-isolation", ReadsAre::kRepeated, &TriedOrder::NoGSingle,
     &LevelFacts::session},
    {"snapshot-isolation", ReadsAre::kRepeated, &TriedOrder::Snapshot},
    {"strong-session-snapshot-isolation", ReadsAre::kRepeated, &TriedOrder::Snapshot,
     &LevelFacts::session},
    {"strong-snapshot-isolation", ReadsAre::kRepeated, &TriedOrder::Snapshot,
     &LevelFacts::real_time},
    {"serializable", ReadsAre::kRepeated, &TriedOrder::NoCycle},
    {"strong-session-serializable", ReadsAre::kRepeated, &TriedOrder::NoCycle,
     &LevelFacts::session},
    {"strict-serializable", ReadsAre::kRepeated, &TriedOrder::NoCycle, &LevelFacts::real_time},
    {"causal", ReadsAre::kRepeated, &TriedOrder::Causal, &LevelFacts::session},
    {"update-atomic", ReadsAre::kRepeated, &TriedOrder::UpdateAtomic},
    {"cursor-stability", ReadsAre::kCommitted, &TriedOrder::NoGCursor},
    {"monotonic-view", ReadsAre::kCommitted, &TriedOrder::NoGMonotonic},
    {"monotonic-snapshot-read", ReadsAre::kCommitted, &TriedOrder::MonotonicSnapshots},
    {"monotonic-atomic-view", ReadsAre::kCommitted, &TriedOrder::AtomicView},
    {"consistent-view", ReadsAre::kCommitted, &TriedOrder::NoGSingle},
    {"forward-consistent-view", ReadsAre::kCommitted, &TriedOrder::NoGSingle},
    {"update-serializable", ReadsAre::kCommitted, &TriedOrder::NoGUpdate},
    {"repeatable-read", ReadsAre::kCommitted, &TriedOrder::NoCycle},
    {"view-serializable", ReadsAre::kRepeated, &TriedOrder::Serial},
    {"1SR", ReadsAre::kRepeated, &TriedOrder::Serial},
    {"session-serializable", ReadsAre::kRepeated, &TriedOrder::Serial, &LevelFacts::session},
    {"sequential", ReadsAre::kRepeated, &TriedOrder::Serial, &LevelFacts::session},
    {"linearizable", ReadsAre::kRepeated, &TriedOrder::Serial, &LevelFacts::real_time},
};

/// A guarantee says whether `b` has a version no older than `a`, which is before it in a session.
/// `own`: whether that session is the one that looks.
struct GuaranteeDefinition {
  const char* name;
  bool (*orders)(bool own, bool a_writes, bool b_writes);
};
constexpr GuaranteeDefinition kGuaranteeDefinitions[] = {
    {"read-your-writes", [](bool own, bool a, bool) { return own && a; }},
    {"monotonic-reads", [](bool own, bool a, bool b) { return own && !a && !b; }},
    {"monotonic-writes", [](bool own, bool a, bool b) { return (own && !a && !b) || (a && b); }},
    {"writes-follow-reads", [](bool own, bool a, bool b) { return !a && (own || b); }},
};

/// Whether each key has an order of versions that keeps the guarantee in the eyes of a process.
bool GuaranteeKept(const GuaranteeDefinition& guarantee, const LevelHistory& history,
                   const LevelFacts& f, int process) {
  auto versions = f.versions;
  for (const LevelAccess& a : f.accesses) {
    if (a.write()) versions[a.key].Add(kLevelInitial, a.writer);
    const int session = history[a.transaction].process;
    for (const LevelAccess& b : f.accesses) {
      if (&b <= &a || a.key != b.key || history[b.transaction].process != session) continue;
      // A version may be read again, but not be read before it is written.
      if (a.writer == b.writer && (a.write() || !b.write())) continue;
      if (guarantee.orders(session == process, a.write(), b.write()))
        versions[a.key].Add(a.writer, b.writer);
    }
  }
  return std::ranges::all_of(versions, &LevelRelation::Acyclic);
}

}  // namespace

std::map<std::string, bool> OracleLevels(const LevelHistory& history, const LevelFacts& facts) {
  std::vector<TriedOrder> orders;
  std::vector<int> order = facts.committed;
  do {
    if (const TriedOrder tried(facts, order); tried.Possible()) orders.push_back(tried);
  } while (std::next_permutation(order.begin(), order.end()));
  std::map<std::string, bool> holds;
  for (const LevelDefinition& level : kLevelDefinitions) {
    const LevelRelation time = level.time == nullptr ? LevelRelation() : facts.*level.time;
    holds[level.name] =
        WhatReadsAre(facts) >= level.reads &&
        std::ranges::any_of(orders, [&](const TriedOrder& o) { return (o.*level.allows)(time); });
  }
  const bool committed =
      !(facts.unwritten || facts.aborted || facts.intermediate || facts.future || facts.missed_own);
  const auto for_each_process = [&](const auto& keeps) {
    return committed && std::ranges::all_of(history, keeps, &LevelTransaction::process);
  };
  for (const GuaranteeDefinition& guarantee : kGuaranteeDefinitions) {
    holds[guarantee.name] = for_each_process(
        [&](int process) { return GuaranteeKept(guarantee, history, facts, process); });
  }
  holds["PRAM"] = for_each_process([&](int process) {
    return std::ranges::any_of(orders,
                               [&](const TriedOrder& o) { return o.Explains(history, process); });
  });
  return holds;
}

}  // namespace cleave
