// See isolation_core.h.
#include "checkers/transactions/registers/isolation_core.h"

#include <algorithm>
#include <deque>

#include "checkers/fewest_that.h"
#include "checkers/no_index.h"
#include "checkers/transactions/registers/version_chains.h"

namespace cleave {
namespace {

using Type = IsolationRelation::Type;

bool Violates(const IsolationHistory& history, const IsolationLevel& level,
              const std::vector<uint32_t>& some, const Budget& budget) {
  return FindIsolationOrder(Restricted(history, some), level, budget).decision ==
         IsolationOrder::Decision::kViolated;
}

}  // namespace

IsolationHistory Restricted(const IsolationHistory& history, const std::vector<uint32_t>& some) {
  IsolationHistory out;
  out.keys = history.keys;
  out.sessions = history.sessions;
  out.real_time = history.real_time;
  out.assumptions = history.assumptions;
  out.transactions.emplace_back();
  const auto number = [&](uint32_t t) {
    if (t == IsolationHistory::kInitial) return t;
    const auto place = std::lower_bound(some.begin(), some.end(), t);
    return place == some.end() || *place != t ? kNone
                                              : static_cast<uint32_t>(place - some.begin()) + 1;
  };
  for (const uint32_t t : some) {
    IsolationTransaction txn = history.transactions[t];
    const auto reads = history.ReadsOf(t);
    const auto writes = history.WritesOf(t);
    txn.reads_begin = static_cast<uint32_t>(out.reads.size());
    txn.writes_begin = static_cast<uint32_t>(out.writes.size());
    for (const ExternalRead& read : reads) {
      if (number(read.writer) != kNone) out.reads.push_back({read.key, number(read.writer)});
    }
    for (const uint32_t key : writes) {
      const auto kept = [&](const ExternalRead& read) { return number(read.writer) != kNone; };
      const auto before = reads.first(history.ReadsBeforeWrite(t, key));
      out.reads_before.push_back(static_cast<uint32_t>(std::ranges::count_if(before, kept)));
    }
    out.writes.insert(out.writes.end(), writes.begin(), writes.end());
    txn.reads_end = static_cast<uint32_t>(out.reads.size());
    txn.writes_end = static_cast<uint32_t>(out.writes.size());
    out.transactions.push_back(txn);
  }
  for (const std::vector<uint32_t>& order : history.known_order) {
    auto& kept = out.known_order.emplace_back();
    for (const uint32_t t : order) {
      if (number(t) != kNone) kept.push_back(number(t));
    }
  }
  return out;
}

std::vector<uint32_t> SmallerCore(const IsolationHistory& history, const IsolationLevel& level,
                                  std::vector<uint32_t> core, const Budget& budget) {
  std::sort(core.begin(), core.end());
  const auto violates = [&](const std::vector<uint32_t>& some) {
    return Violates(history, level, some, budget);
  };
  return violates(core) ? FewestThat(violates, std::move(core), budget) : core;
}

std::vector<IsolationRelation> CertainRelations(const IsolationHistory& history,
                                                const IsolationLevel& level) {
  std::vector<IsolationRelation> relations;
  const auto count = static_cast<uint32_t>(history.transactions.size());
  const auto add = [&](uint32_t from, uint32_t to, Type type, uint32_t key = kNone,
                       const std::optional<AssumedOrder>& assumed = std::nullopt,
                       uint32_t read_from = kNone) {
    if (type == Type::kWr && level.kind == IsolationLevel::Kind::kNoG0) return;
    if (type == Type::kRw && level.kind != IsolationLevel::Kind::kUpdateAtomic &&
        level.RwOf(history, from, key) == IsolationLevel::Rw::kIgnored)
      return;
    if (from != to && from != IsolationHistory::kInitial) {
      relations.push_back({from, to, type, key, assumed, read_from});
    }
  };
  const VersionChains chains(history, level.ForbidsLostUpdates());
  const auto replaced = [&](uint32_t version, uint32_t writer,
                            const std::optional<AssumedOrder>& assumed = std::nullopt) {
    add(chains.owner(version), writer, Type::kWw, chains.key(version), assumed);
    for (const uint32_t reader : chains.Readers(version)) {
      add(reader, writer, Type::kRw, chains.key(version), assumed, chains.owner(version));
    }
  };
  for (uint32_t t = 1; t < count; ++t) {
    for (const ExternalRead& read : history.ReadsOf(t)) add(read.writer, t, Type::kWr, read.key);
  }
  for (const VersionChains::Chain& chain : chains.chains()) {
    for (uint32_t v = chain.first; chains.next(v) != kNone; v = chains.next(v)) {
      replaced(v, chains.owner(chains.next(v)));
    }
  }
  for (uint32_t k = 0; k < history.keys; ++k) {
    for (const uint32_t other : chains.ChainsOf(k)) {
      replaced(chains.chains()[k].last, chains.owner(chains.chains()[other].first));
    }
  }
  for (uint32_t a = 1; a < count; ++a) {
    for (uint32_t b = 1; b < count; ++b) {
      const IsolationTransaction &x = history.transactions[a], &y = history.transactions[b];
      const bool session = x.session == y.session && x.call < y.call && x.ret != kNever;
      if (level.sessions && session) add(a, b, Type::kProcess);
      if (level.real_time && x.ret < y.call) add(a, b, Type::kRealTime);
    }
  }
  // These come last, so that a relation which needs no assumption is explained without one.
  for (const AssumedOrder& assumed : AssumedOrders(history)) {
    if (assumed.after == IsolationHistory::kInitial) continue;
    const auto between = chains.Between(assumed);
    if (between)
      replaced(between->first, chains.owner(between->second), assumed);
    else
      add(assumed.before, assumed.after, Type::kWw, assumed.key, assumed);
  }
  return relations;
}

namespace {

/// Where a walk over relations is: at a transaction, and in one of two states there.
struct CirclePlace {
  uint32_t transaction;
  /// Under snapshot isolation and prefix consistency: the walk is at the commit, not at the begin
  /// before it. Under parallel snapshot isolation: the walk has used its one kRw.
  bool second;
};

/// Where a relation leads from there; nothing if the level does not let it follow.
std::optional<CirclePlace> Along(const IsolationRelation& r, CirclePlace at,
                                 IsolationLevel::Kind kind) {
  const bool rw = r.type == Type::kRw;
  switch (kind) {
    case IsolationLevel::Kind::kUpdateAtomic:
    case IsolationLevel::Kind::kUpdateSerializable:
    case IsolationLevel::Kind::kMonotonicView:
    case IsolationLevel::Kind::kMonotonicSnapshot:
      if (rw) return std::nullopt;  // the relations do not tell whether such a cycle is forbidden
      [[fallthrough]];
    case IsolationLevel::Kind::kNoG0:
    case IsolationLevel::Kind::kNoG1c:
    case IsolationLevel::Kind::kCursor:
    case IsolationLevel::Kind::kSerializable: return CirclePlace{r.to, false};
    case IsolationLevel::Kind::kParallelSnapshot:
      if (rw && at.second) return std::nullopt;
      return CirclePlace{r.to, rw || at.second};
    case IsolationLevel::Kind::kSnapshot:
    case IsolationLevel::Kind::kPrefix: break;
  }
  // A relation that may follow a commit may also follow the begin before it.
  if (rw && at.second) return std::nullopt;
  return CirclePlace{r.to, rw || (r.type == Type::kWw && kind == IsolationLevel::Kind::kPrefix)};
}

}  // namespace

std::vector<IsolationRelation> ShortestCircle(const std::vector<IsolationRelation>& relations,
                                              const IsolationLevel& level, uint32_t transactions) {
  struct Step {
    const IsolationRelation* relation = nullptr;
    uint32_t from = 0;
  };
  std::vector<std::vector<const IsolationRelation*>> leaving(transactions);
  for (const IsolationRelation& r : relations) leaving[r.from].push_back(&r);
  std::vector<IsolationRelation> best;
  const bool parallel = level.kind == IsolationLevel::Kind::kParallelSnapshot;
  for (uint32_t start = 0; start < 2 * transactions; ++start) {  // 2 · transaction + second
    if (parallel && start % 2 == 1) continue;
    std::vector<Step> via(2 * size_t{transactions});
    const auto end = [&] { return parallel && via[start].relation == nullptr ? start + 1 : start; };
    std::deque<uint32_t> queue{start};
    while (!queue.empty() && via[end()].relation == nullptr) {
      const uint32_t at = queue.front();
      queue.pop_front();
      for (const IsolationRelation* r : leaving[at / 2]) {
        const auto next = Along(*r, {at / 2, at % 2 == 1}, level.kind);
        if (!next) continue;
        const uint32_t to = 2 * next->transaction + next->second;
        if (via[to].relation != nullptr) continue;
        via[to] = {r, at};
        queue.push_back(to);
      }
    }
    if (via[end()].relation == nullptr) continue;
    std::vector<IsolationRelation> circle;
    uint32_t at = end();
    do {
      circle.insert(circle.begin(), *via[at].relation);
      at = via[at].from;
    } while (at != start);
    if (best.empty() || circle.size() < best.size()) best = std::move(circle);
  }
  return best;
}

}  // namespace cleave
