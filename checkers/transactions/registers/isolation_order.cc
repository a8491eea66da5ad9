// See isolation_order.h.
#include "checkers/transactions/registers/isolation_order.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <chrono>
#include <optional>

#include "checkers/no_index.h"
#include "checkers/transactions/registers/certain_edges.h"
#include "checkers/transactions/registers/order_graph.h"
#include "checkers/transactions/registers/serial_replay.h"
#include "checkers/transactions/registers/surroundings.h"
#include "checkers/transactions/registers/version_choices.h"
#include "checkers/transactions/walk_graph.h"

namespace cleave {
namespace {

using Level = IsolationLevel;

// How many rw or missed writes become clauses before the solver chooses again: so many, and one
// more for every few transactions, so that a long history needs no more rounds than a short one.
constexpr size_t kCyclesARound = 200, kTransactionsACycle = 8;
constexpr uint64_t kStepsForAnRw = 200;

/// An estimate of the memory that a search needs before it has learnt anything.
uint64_t TableBytes(const IsolationHistory& history) {
  return 64 * (history.transactions.size() + history.reads.size() + history.writes.size());
}

class OrderSearch {
 public:
  OrderSearch(const IsolationHistory& history, const Level& level, const Budget& budget)
      : h_(history),
        level_(level),
        budget_(budget),
        chains_(history, level.ForbidsLostUpdates()),
        edges_(history, chains_, level),
        choices_(history, chains_) {}

  /// Throws OverBudget.
  IsolationOrder Run() {
    std::vector<OrderEdge> certain = edges_.Build();
    OrderGraph graph(edges_.nodes());
    graph.SetCertain(std::move(certain));
    certain_rw_ = edges_.TakeRw();
    Prioritise();
    if (const AssumedOrder* impossible = edges_.Impossible()) {
      Suspect(*impossible);
      return Violated();
    }
    // No choice has been made yet, so a cycle here is already a violation.
    order_ = graph.Sorted(priority_);
    if (order_.size() < graph.nodes()) {
      Note(graph.ShortCycle(edges_.Commit(static_cast<uint32_t>(h_.transactions.size()) - 1) + 1));
      return Violated();
    }
    if (level_.IgnoresRw()) return Holds();  // the versions can follow this order
    moments_ = h_.real_time ? Moments(graph) : PlacesOfFirstWriters();
    choices_.Guess(moments_);
    do {
      Step(graph.nodes());
      graph.SetChosen(Chosen());
      const std::vector<OrderEdge> chosen_rw = edges_.TakeRw();
      const bool acyclic =
          graph.Mend(&order_, [&](const std::vector<OrderEdge>& cycle) { Learn(cycle); });
      if (acyclic && !LearnRw(graph, chosen_rw) && !LearnMissedWrites()) return Holds();
      budget_.Hold(TableBytes(h_) + choices_.MemoryUse() + sizeof(uint32_t) * suspects_.size(),
                   "the cycles that were ruled out");
    } while (choices_.Choose(budget_));
    SuspectConflict();
    return Violated();
  }

 private:
  /// If nothing else decides, the transaction that returned first comes first.
  void Prioritise() {
    priority_.assign(edges_.nodes(), 0);
    for (uint32_t t = 1; t < h_.transactions.size(); ++t) {
      const Position ret = h_.transactions[t].ret;
      priority_[edges_.Begin(t)] = h_.transactions[t].call;
      priority_[edges_.Commit(t)] = ret == kNever ? h_.transactions[t].call : ret;
    }
  }

  struct Interval {
    Position from = 0, to = kNever;
  };

  /// By node: when it can have happened, if it did so between the call and the return of its
  /// transaction and in the order of the certain edges. Edges that contradict real time, as weaker
  /// levels allow, do not count.
  std::vector<Interval> Intervals(const OrderGraph& graph) const {
    std::vector<Interval> tight(graph.nodes());
    for (uint32_t t = 1; t < h_.transactions.size(); ++t) {
      std::fill(tight.begin() + edges_.Begin(t), tight.begin() + edges_.Commit(t) + 1,
                Interval{h_.transactions[t].call, h_.transactions[t].ret});
    }
    for (size_t i = order_.size(); i-- > 0;) {
      const uint32_t v = order_[i];
      graph.ForEachOut(v, [&](const OrderEdge& e) {
        if (tight[e.to].to >= tight[v].from) tight[v].to = std::min(tight[v].to, tight[e.to].to);
      });
    }
    for (const uint32_t v : order_) {
      const Position from = tight[v].from;
      graph.ForEachOut(v, [&](const OrderEdge& e) {
        if (from <= tight[e.to].to) tight[e.to].from = std::max(tight[e.to].from, from);
      });
    }
    return tight;
  }

  /// By chain of versions: when it probably came. That is the earliest end plus the latest start of
  /// the transactions that wrote or read its versions. For a linearizable register this is the
  /// right order (after Gibbons & Korach, "Testing shared memories", 1997), and for most others it
  /// is close.
  std::vector<uint64_t> Moments(const OrderGraph& graph) const {
    const std::vector<Interval> intervals = Intervals(graph);
    std::vector<uint64_t> moments;
    moments.reserve(chains_.chains().size());
    for (const VersionChains::Chain& chain : chains_.chains()) {
      Interval all;
      const auto used_by = [&](uint32_t node) {
        all = {std::max(all.from, intervals[node].from), std::min(all.to, intervals[node].to)};
      };
      for (uint32_t v = chain.first; v != kNone; v = chains_.next(v)) {
        used_by(edges_.Commit(chains_.owner(v)));
        for (const uint32_t reader : chains_.Readers(v)) used_by(edges_.Begin(reader));
      }
      moments.push_back(uint64_t{all.from} + all.to);
    }
    return moments;
  }

  /// By chain of versions: what stands for its moment in a history without real time.
  std::vector<uint64_t> PlacesOfFirstWriters() {
    for (uint32_t i = 0; i < order_.size(); ++i) priority_[order_[i]] = i;
    std::vector<uint64_t> places;
    for (const VersionChains::Chain& chain : chains_.chains()) {
      places.push_back(priority_[edges_.Commit(chains_.owner(chain.first))]);
    }
    return places;
  }

  /// The choice of an edge is the later one of two neighbouring chains. That is never chain 0.
  std::vector<OrderEdge> Chosen() {
    const auto chains = chains_.chains();
    for (const std::vector<uint32_t>& order : choices_.orders()) {
      for (size_t i = 1; i < order.size(); ++i) {
        edges_.Replaces(chains[order[i - 1]].last, chains_.owner(chains[order[i]].first),
                        static_cast<int32_t>(order[i]));
      }
    }
    return edges_.Take();
  }

  size_t CyclesARound() const {
    return kCyclesARound + h_.transactions.size() / kTransactionsACycle;
  }

  /// Under parallel snapshot isolation, an rw is also a clause if the other edges lead from its
  /// target back to its source. Returns false if there is no such rw.
  bool LearnRw(const OrderGraph& graph, std::vector<OrderEdge> rw) {
    rw.insert(rw.end(), certain_rw_.begin(), certain_rw_.end());
    if (rw.empty()) return false;
    // The other edges lead forwards, so a cycle stays between the two ends of its rw.
    std::vector<uint32_t> place(order_.size());
    for (uint32_t i = 0; i < order_.size(); ++i) place[order_[i]] = i;
    size_t learnt = 0;
    const auto search = [&](const OrderEdge& e, uint64_t most) {
      uint64_t left = most;
      const std::vector<OrderEdge> cycle = graph.CycleBefore(e, place, &left);
      Step(most - left);
      if (!cycle.empty()) Learn(cycle), ++learnt;
      return left > 0 || !cycle.empty();
    };
    std::erase_if(rw, [&](const OrderEdge& e) {
      return place[e.from] < place[e.to] || learnt >= CyclesARound() || search(e, kStepsForAnRw);
    });
    if (learnt > 0 || rw.empty()) return learnt > 0;
    // The remaining ones reach far, so they are searched together.
    std::vector<Edge> edges;
    for (const auto& others : {graph.certain(), graph.chosen()}) {
      for (const OrderEdge& e : others) edges.push_back({e.from, e.to, EdgeType::kWw});
    }
    for (const OrderEdge& e : rw) edges.push_back({e.from, e.to, EdgeType::kRw});
    const std::vector<Edge> returning =
        ReturningEdges(WalkGraph(graph.nodes(), edges), {Walk::Bit(EdgeType::kWw)}, EdgeType::kRw,
                       [&](uint64_t steps) { Step(steps); });
    boost::unordered_flat_set<uint64_t> pairs;
    for (const Edge& e : returning) pairs.insert(uint64_t{e.from} << 32 | e.to);
    for (const OrderEdge& e : rw) {
      if (pairs.contains(uint64_t{e.from} << 32 | e.to)) search(e, UINT64_MAX);
      if (learnt >= kCyclesARound) break;
    }
    return learnt > 0;
  }

  /// Under update atomicity, it is a clause if a transaction missed a write of one that it sees.
  /// Returns false if none did.
  bool LearnMissedWrites() {
    if (level_.kind != Level::Kind::kUpdateAtomic) return false;
    std::vector<std::vector<uint32_t>> writers(h_.keys);  // so far, in the order of their versions
    size_t learnt = 0;
    for (const uint32_t node : order_) {
      const uint32_t t = edges_.TransactionOf(node);
      if (t == kNone) continue;
      for (const ExternalRead& read : h_.ReadsOf(t)) {
        const std::vector<uint32_t>& of_key = writers[read.key];
        for (size_t i = of_key.size(); i-- > 0 && of_key[i] != read.writer;) {
          Step(1);
          if (LearnIfSeen(of_key[i], t, read) && ++learnt >= CyclesARound()) return true;
        }
      }
      for (const uint32_t key : h_.WritesOf(t)) writers[key].push_back(t);
    }
    return learnt > 0;
  }

  /// `missed` comes before `t` and wrote a newer version than `read` shows. Returns whether `t`
  /// sees it, because `t` reads from it or overwrites it.
  bool LearnIfSeen(uint32_t missed, uint32_t t, const ExternalRead& read) {
    int32_t seen = 0;
    const auto from_it = [&](const ExternalRead& other) { return other.writer == missed; };
    if (std::ranges::none_of(h_.ReadsOf(t), from_it)) {
      const auto keys = h_.WritesOf(t);
      const auto shared =
          std::ranges::find_if(keys, [&](uint32_t key) { return h_.Writes(missed, key); });
      if (shared == keys.end()) return false;
      seen = ChoiceOf(missed, t, *shared);
    }
    const int32_t newer = ChoiceOf(read.writer, missed, read.key);
    std::vector<int32_t> literals{seen, newer};
    std::erase(literals, 0);
    Forbid(literals, {{missed, t, seen}, {t, missed, newer}});
    return true;
  }

  /// The choice that puts the version of `before` in front of that of `after`; 0 if none is needed.
  int32_t ChoiceOf(uint32_t before, uint32_t after, uint32_t key) {
    const uint32_t a = chains_.ChainOf(chains_.VersionOf(before, key));
    const uint32_t b = chains_.ChainOf(chains_.VersionOf(after, key));
    whole_chains_.push_back(a);
    return a == b || a == key ? 0 : choices_.Literal(a, b);
  }

  void Step(uint64_t steps) const {
    budget_.Step(steps, [&] {
      return "after " + std::to_string(out_.cycles) + " cycles between transactions were ruled out";
    });
  }

  /// Forbids the choices of a cycle. Where it runs along several chains of one key, the order of
  /// the first and the last one is enough. Then a chain can pass many others in one round.
  void Learn(const std::vector<OrderEdge>& cycle) {
    std::vector<std::pair<uint32_t, uint32_t>> pairs;
    const OrderEdge* start = nullptr;  // the edge at which the last pair begins
    for (const OrderEdge& step : cycle) {
      if (step.choice == 0) continue;
      const auto later = static_cast<uint32_t>(step.choice), earlier = choices_.Before(later);
      if (start != nullptr && pairs.back().second == earlier &&
          LeadsToAnyLater(*start, pairs.back().first, step.to)) {
        pairs.back().second = later;
      } else {
        pairs.emplace_back(earlier, later);
        start = &step;
      }
    }
    // The solver gives up the variable with the lowest number first. That should be the pair of
    // which the guess is least sure.
    std::ranges::stable_sort(pairs, {}, [&](const std::pair<uint32_t, uint32_t>& pair) {
      return static_cast<int64_t>(moments_[pair.second] - moments_[pair.first]);
    });
    std::vector<int32_t> literals;
    for (const auto& [earlier, later] : pairs) literals.push_back(choices_.Literal(earlier, later));
    Forbid(literals, cycle);
  }

  /// Whether the source of an edge that leaves a chain has a path to the node `to` of another
  /// chain's first writer whenever that chain comes later, whatever lies in between.
  bool LeadsToAnyLater(const OrderEdge& e, uint32_t chain, uint32_t to) const {
    const VersionChains::Chain& left = chains_.chains()[chain];
    if (e.from == edges_.Commit(chains_.owner(left.last))) return true;  // a ww
    return to == edges_.Commit(edges_.TransactionOf(to)) &&
           !h_.Writes(edges_.TransactionOf(e.from), left.key);
  }

  void Forbid(std::span<const int32_t> literals, const std::vector<OrderEdge>& cycle) {
    Step(cycle.size());
    Note(cycle);
    noted_.push_back({choices_.Forbid(literals), suspects_.size(), whole_chains_.size()});
  }

  void Note(const std::vector<OrderEdge>& cycle) {
    ++out_.cycles;
    for (const OrderEdge& e : cycle) {
      const uint32_t t = edges_.TransactionOf(e.from);
      if (t != kNone) suspects_.push_back(t);
      if (edges_.FirstChainOf(e.from) != kNone)
        whole_chains_.push_back(edges_.FirstChainOf(e.from));
      if (const AssumedOrder* assumed = e.choice == 0 ? edges_.AssumedOf(e) : nullptr) {
        Suspect(*assumed);
      }
    }
  }

  void Suspect(const AssumedOrder& assumed) {
    suspects_.insert(suspects_.end(), {assumed.from, assumed.to});
    for (const uint32_t writer : {assumed.before, assumed.after}) {
      suspects_.push_back(writer);
      const uint32_t chain = chains_.ChainOf(chains_.VersionOf(writer, assumed.key));
      if (chain != kNone) whole_chains_.push_back(chain);
    }
  }

  /// Keeps only the suspects of the clauses that contradict each other.
  void SuspectConflict() {
    VersionChoices::Conflict conflict = choices_.Conflicting(budget_);
    std::vector<uint32_t> suspects;
    Noted before{};
    for (const Noted& noted : noted_) {
      if (conflict.clauses[noted.clause]) {
        for (size_t i = before.suspects; i < noted.suspects; ++i) suspects.push_back(suspects_[i]);
        for (size_t i = before.chains; i < noted.chains; ++i) {
          conflict.chains.push_back(whole_chains_[i]);
        }
      }
      before = noted;
    }
    suspects_ = std::move(suspects);
    whole_chains_ = std::move(conflict.chains);
  }

  IsolationOrder Holds() {
    out_.decision = IsolationOrder::Decision::kHolds;
    if (level_.kind == Level::Kind::kParallelSnapshot || level_.kind > Level::Kind::kPrefix)
      return std::move(out_);
    for (const uint32_t node : order_) {
      const uint32_t t = edges_.TransactionOf(node);
      if (t != kNone && t != IsolationHistory::kInitial) out_.order.push_back(t);
    }
    return std::move(out_);
  }

  /// The core has the transactions of the cycles, and all transactions of the chains that were put
  /// in order, because these hold a chain together. It also has the writers of all that these
  /// transactions read: without its writer, a read says nothing.
  IsolationOrder Violated() {
    out_.decision = IsolationOrder::Decision::kViolated;
    std::sort(whole_chains_.begin(), whole_chains_.end());
    whole_chains_.erase(std::unique(whole_chains_.begin(), whole_chains_.end()),
                        whole_chains_.end());
    for (const uint32_t c : whole_chains_) {
      for (uint32_t v = chains_.chains()[c].first; v != kNone; v = chains_.next(v)) {
        suspects_.push_back(chains_.owner(v));
      }
    }
    for (size_t i = suspects_.size(); i-- > 0;) {
      for (const ExternalRead& read : h_.ReadsOf(suspects_[i])) suspects_.push_back(read.writer);
    }
    std::sort(suspects_.begin(), suspects_.end());
    suspects_.erase(std::unique(suspects_.begin(), suspects_.end()), suspects_.end());
    std::erase(suspects_, IsolationHistory::kInitial);
    out_.core = std::move(suspects_);
    return std::move(out_);
  }

  const IsolationHistory& h_;
  const Level level_;
  const Budget budget_;
  const VersionChains chains_;
  CertainEdges edges_;
  VersionChoices choices_;
  std::vector<OrderEdge> certain_rw_;
  std::vector<uint32_t> priority_, order_, suspects_, whole_chains_;
  /// Where the entries of a clause end in suspects_ and whole_chains_.
  struct Noted {
    size_t clause, suspects, chains;
  };
  std::vector<Noted> noted_;
  std::vector<uint64_t> moments_;  // by chain
  IsolationOrder out_;
};

/// Decides most long histories without a graph of the whole: a replay succeeds, or the violation is
/// near the place where it got stuck.
std::optional<IsolationOrder> ByReplay(const IsolationHistory& history, const Level& level,
                                       const Budget& budget) {
  constexpr size_t kLong = 256;
  if (history.transactions.size() < kLong || !history.real_time ||
      level.kind > Level::Kind::kPrefix || history.assumptions.Any()) {
    return std::nullopt;
  }
  const SerialReplay replay = ReplaySerially(history, level.sessions, level.real_time, budget);
  IsolationOrder found;
  if (!replay.order) {
    found.decision = IsolationOrder::Decision::kViolated;
    found.core = Surroundings(history, replay.suspects).Core(level, budget);
    return found.core.empty() ? std::nullopt : std::optional(std::move(found));
  }
  found.decision = IsolationOrder::Decision::kHolds;
  if (level.kind == Level::Kind::kParallelSnapshot) return found;
  const size_t times = level.kind == Level::Kind::kSerializable ? 1 : 2;
  found.order.reserve(times * replay.order->size());
  for (const uint32_t t : *replay.order) found.order.insert(found.order.end(), times, t);
  return found;
}

}  // namespace

IsolationOrder FindIsolationOrder(const IsolationHistory& history, const IsolationLevel& level,
                                  const Budget& budget) {
  try {
    budget.Step(history.transactions.size(), [] { return std::string("before the search"); });
    budget.Hold(TableBytes(history), "the graph of the transactions");
    std::optional<IsolationOrder> quick = ByReplay(history, level, budget);
    return quick ? std::move(*quick) : OrderSearch(history, level, budget).Run();
  } catch (const OverBudget& over) {
    IsolationOrder none;
    none.undecided = over.what();
    return none;
  }
}

Budget ForATry(const IsolationHistory& history, const Budget& budget) {
  const auto transactions = static_cast<int64_t>(history.transactions.size());
  return budget.Within(std::chrono::seconds(2) + std::chrono::microseconds(10) * transactions);
}

}  // namespace cleave
