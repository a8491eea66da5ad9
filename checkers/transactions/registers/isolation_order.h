// Decides serializability, (parallel) snapshot isolation and prefix consistency if the order of
// versions is unknown, or known only in part. Sound and complete for the history as given, within
// bounds. The problem is NP-complete (Papadimitriou 1979; Biswas & Enea, OOPSLA 2019).
//
// A long history with real time is first replayed (serial_replay.h). If that decides nothing:
//
// 1. Guess an order of each key's versions, and look for a cycle. If there is none, any order of
//    the graph is a certificate (as in Cobra, OSDI 2020, and Viper, EuroSys 2023).
// 2. Otherwise each cycle shows that the choices which it rests on cannot all be right. This is a
//    clause. A SAT solver (CaDiCaL, incremental) makes other choices, until there is no cycle or no
//    choice left (lazy clause generation, as in PolySI, VLDB 2023). A round learns from all places
//    of the history at once, so the number of rounds depends on the hardest place, not the length.
//
// Under parallel snapshot isolation the graph has ww, wr and whatever else must come first, but no
// rw. There the second step also looks for each rw from whose target the graph leads back to its
// source (see walk_graph.h).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/budget.h"
#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

struct IsolationLevel {
  /// Under kSnapshot and kPrefix a transaction reads from a snapshot at its begin. If two
  /// concurrent transactions write one key, kSnapshot lets only the first one commit, and kPrefix
  /// lets both. Under kParallelSnapshot the store has several copies, and a snapshot is that of one
  /// copy. The copies learn of transactions in different orders, but always of causes first. Then
  /// every cycle has at least two rw (Cerone & Gotsman, "Analysing snapshot isolation", JACM 2018).
  enum class Kind : uint8_t {
    kSerializable,
    kSnapshot,
    kParallelSnapshot,
    kPrefix,
    kNoG0,                // no cycle of ww
    kNoG1c,               // no cycle of ww and wr, which the kinds below forbid too
    kCursor,              // a transaction that writes a key replaces the version that it read
    kUpdateAtomic,        // it sees all writes of those that it reads from or overwrites
    kUpdateSerializable,  // every cycle has at least two transactions that only read
    kMonotonicView,       // a read sees all that its transaction depends on by then
    kMonotonicSnapshot,   // each step has a snapshot, no older than that of the step before
  };
  Kind kind = Kind::kSerializable;
  bool sessions = false;   // "strong session": a session's transactions keep their order
  bool real_time = false;  // "strict", "strong": one that returned precedes one called later

  /// Whether a transaction that reads a version and writes its key must replace that version.
  bool ForbidsLostUpdates() const { return kind != Kind::kPrefix && !IgnoresRw() && !Unfolded(); }
  bool IgnoresRw() const { return kind == Kind::kNoG0 || kind == Kind::kNoG1c; }
  /// Whether the order of the steps inside a transaction matters (Adya's unfolded graph).
  bool Unfolded() const { return kind == Kind::kMonotonicView || kind == Kind::kMonotonicSnapshot; }

  /// What an rw from `reader` on `key` is to a forbidden cycle: no edge, one of a kind of which the
  /// cycle has at most one, or an edge like any other.
  enum class Rw : uint8_t { kIgnored, kOnce, kEdge };
  Rw RwOf(const IsolationHistory& history, uint32_t reader, uint32_t key) const {
    switch (kind) {
      case Kind::kNoG0:
      case Kind::kNoG1c: return Rw::kIgnored;
      case Kind::kCursor:
      case Kind::kUpdateAtomic: return history.Writes(reader, key) ? Rw::kEdge : Rw::kIgnored;
      case Kind::kUpdateSerializable:
        return history.WritesOf(reader).empty() ? Rw::kOnce : Rw::kEdge;
      case Kind::kParallelSnapshot:
      case Kind::kMonotonicView: return Rw::kOnce;
      default: return Rw::kEdge;
    }
  }
};

struct IsolationOrder {
  enum class Decision : uint8_t { kHolds, kViolated, kUndecided };
  Decision decision = Decision::kUndecided;
  /// kHolds: the transactions in an order that shows it. Under snapshot isolation and prefix
  /// consistency each one is there twice: where it begins and where it commits. Empty under
  /// parallel snapshot isolation and the kinds behind kPrefix, which no order shows.
  std::vector<uint32_t> order;
  /// kViolated: these transactions violate the level by themselves.
  std::vector<uint32_t> core;
  /// kUndecided: the reason.
  std::string undecided;
  uint64_t cycles = 0;  // how many cycles became clauses
};

/// The decision is kUndecided if the budget is not enough.
IsolationOrder FindIsolationOrder(const IsolationHistory& history, const IsolationLevel& level,
                                  const Budget& budget);

/// The part of the budget for a search that is only worth a try. One that goes well needs far less.
Budget ForATry(const IsolationHistory& history, const Budget& budget);

}  // namespace cleave
