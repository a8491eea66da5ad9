// See suspects.h.
#include "checkers/predicates/suspects.h"

namespace cleave::predicates {
namespace {

/// `weak`: the cycle breaks snapshot isolation, or a weaker level.
Features SuspectsOfFact(const Cell& cell, const Fact& fact, bool weak) {
  const Statement& statement = cell.StatementOf(fact.reader, fact.statement);
  const Features own = FeaturesOf({statement});
  Features suspects = own & kMoves;
  if (fact.kind == Fact::kTaken) suspects |= own & (kIgnores | kCatches);
  if (fact.kind == Fact::kMissed) suspects |= own & kAssigns;
  // In a write skew, a MERGE is a write like any other. But the plan of a read decides which
  // predicate locks the read takes.
  if (weak) suspects |= own & kMerges;
  const bool scans = !statement.Inserts() && statement.verb != Verb::kJoin;
  if (!weak && scans && fact.kind != Fact::kOverwrote) suspects |= cell.table->features & kTidScan;
  const bool innodb = cell.table->dialect != Dialect::kPostgres;
  if (innodb && cell.attempts[fact.reader].UndoneTo(fact.statement) == 0) {
    suspects |= kFirstSavepoint;
  }
  return suspects;
}

}  // namespace

Features SuspectsOf(const Statement& write) { return FeaturesOf({write}) & (kMerges | kMoves); }

Features SuspectsOfOldVersion(const Cell& cell, const Life& life, int t, int read, int own) {
  Features suspects = 0;
  const int end = own > 0 ? own + 1 : static_cast<int>(life.versions.size());
  for (int v = own > 0 ? read + 1 : 2; v < end; ++v) {
    const Version& version = life.versions[v];
    if (life.Id(v) != life.Id(v - 1)) suspects |= kMoves;
    if (version.writer == t && life.versions[v - 1].writer != t) {
      suspects |= SuspectsOf(cell.StatementOf(t, version.statement)) & kMerges;
    }
  }
  return suspects;
}

Features SuspectsOfOwnRow(const Cell& cell, const Life& life, int own) {
  Features suspects = life.Id(own) == life.Id(1) ? Features{0} : kMoves;
  // A MERGE may have updated another version than the log shows.
  const Version& mine = life.versions[own];
  if (own > 1) suspects |= SuspectsOf(cell.StatementOf(mine.writer, mine.statement)) & kMerges;
  const auto same = [&](const Version& one) {
    return one.exists && one.values[kId] == life.Id(own);
  };
  for (const Life& other : cell.lives) {
    if (&other != &life && std::ranges::any_of(other.versions, same)) suspects |= kReuse;
  }
  return suspects;
}

Features SuspectsOfLoss(const Cell& cell, int t, int statement) {
  const Statement& lost = cell.StatementOf(t, statement);
  const Operation& op = *cell.attempts[t].op;
  Features suspects = SuspectsOf(lost);
  for (const Life& life : cell.lives) {
    for (int v = 2; v < std::ssize(life.versions); ++v) {
      const Version& next = life.versions[v];
      const Operation& rival = *cell.attempts[next.writer].op;
      const bool overlaps = next.writer != t && rival.call < op.ret && op.call < rival.ret;
      if (overlaps && lost.where.Matches(life.versions[v - 1].values)) {
        suspects |= SuspectsOf(cell.StatementOf(next.writer, next.statement));
      }
    }
  }
  return suspects;
}

Features SuspectsOf(const Cell& cell, const Refutation& refutation,
                    const std::vector<int>& witnesses) {
  const bool weak = refutation.level.strength < Strength::kSerial;
  Features suspects = 0;
  for (const Fact* fact : refutation.facts) suspects |= SuspectsOfFact(cell, *fact, weak);
  // A crowd only makes PostgreSQL summarize the predicate locks of SERIALIZABLE.
  for (const int t : witnesses) {
    if (!weak && cell.StatementOf(t, 0).verb == Verb::kCrowd) suspects |= kCrowds;
  }
  return suspects;
}

}  // namespace cleave::predicates
