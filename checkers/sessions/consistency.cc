// See consistency.h. An operation is a transaction of one, so the code for isolation levels decides
// these levels too.
#include "checkers/sessions/consistency.h"

#include <algorithm>
#include <numeric>
#include <optional>

#include "checkers/run/final_table.h"
#include "checkers/sessions/session_guarantees.h"
#include "checkers/sessions/sorted_versions.h"
#include "checkers/transactions/registers/isolation_words.h"
#include "checkers/transactions/registers/surroundings.h"

namespace cleave {
namespace {

using Asked = ConsistencyLevel;

constexpr ConsistencyLevelInfo kLevels[] = {
    {Asked::kSequential, "sequential", "sequential-consistency",
     "one order of all operations keeps the order of each session"},
    {Asked::kCausal, "causal", "causal-consistency", "a session sees no effect before its causes"},
    {Asked::kPram, "pram", "pram-consistency",
     "every session sees each session's writes in their order"},
    {Asked::kReadYourWrites, "read-your-writes", "read-your-writes",
     "a session sees what it wrote"},
    {Asked::kMonotonicWrites, "monotonic-writes", "monotonic-writes",
     "a session's writes are seen in their order"},
    {Asked::kWritesFollowReads, "writes-follow-reads", "writes-follow-reads",
     "a write is seen after the value that its session had read"},
    {Asked::kMonotonicReads, "monotonic-reads", "monotonic-reads",
     "a session never sees an older value again"},
};

/// Causal consistency does not imply pram, but stands for it in a summary: pram takes much longer.
bool Implies(Asked strong, Asked weak) {
  switch (strong) {
    case Asked::kSequential:
    case Asked::kCausal: return weak > strong;
    case Asked::kPram: return weak > strong && weak != Asked::kWritesFollowReads;
    case Asked::kMonotonicWrites:
    case Asked::kWritesFollowReads: return weak == Asked::kMonotonicReads;
    case Asked::kReadYourWrites:
    case Asked::kMonotonicReads: break;
  }
  return false;
}

/// Decides the levels for registers and lists alike.
class SessionLevels {
 public:
  SessionLevels(const TransactionColumns& columns, const IsolationHistory& history,
                const CheckOptions& options, const Budget& budget)
      : columns_(columns), history_(history), options_(options), budget_(budget) {}

  /// Adds the evidence to `result` if the level does not hold.
  bool Holds(const ConsistencyLevelInfo& info, CheckResult* result) {
    switch (info.level) {
      case Asked::kSequential: return HasOrder(history_, Causal(), info, result);
      case Asked::kCausal: return IsCausal(history_, Causal(), info, result);
      case Asked::kPram: return IsPram(info, result);
      default: return Keeps(info, result);
    }
  }

 private:
  // Single operations keep names that say what went wrong with a register. The classes of cycles
  // between transactions would tell its users less.
  static std::string NameOf(const std::vector<WeakStep>& cycle) {
    const auto initial = [](const WeakStep& step) {
      return step.edge.to == IsolationHistory::kInitial;
    };
    return std::any_of(cycle.begin(), cycle.end(), initial) ? "stale-read" : "cycle";
  }

  template <class Explain>
  bool Violated(CheckResult* result, const Explain& explain) const {
    ++result->anomaly_count;
    if (options_.max_anomalies > 0) result->anomalies.push_back(explain());
    return false;
  }

  static std::string Where() { return "while the views of the sessions are compared"; }

  /// The result is cached, because three levels need it.
  const WeakVerdict& Causal() {
    if (!causal_) causal_ = CheckCausalLevel(history_, true, budget_);
    return *causal_;
  }
  bool IsCausal(const IsolationHistory& seen, const WeakVerdict& causal,
                const ConsistencyLevelInfo& info, CheckResult* result) {
    return causal.holds || Violated(result, [&] {
             Anomaly anomaly = ExplainWeakCycle(columns_, seen, causal.cycle, info.name);
             anomaly.name = NameOf(causal.cycle);
             return anomaly;
           });
  }

  /// Whether one order keeps the order of each session and explains every read. Such a history is
  /// also causal, which is decided first because it is quicker and its evidence is simpler.
  bool HasOrder(const IsolationHistory& seen, const WeakVerdict& causal,
                const ConsistencyLevelInfo& info, CheckResult* result) {
    if (!IsCausal(seen, causal, info, result)) return false;
    const IsolationOrder order = FindIsolationOrder(seen, kSessions, budget_);
    if (order.decision == IsolationOrder::Decision::kUndecided) throw OverBudget(order.undecided);
    return order.decision == IsolationOrder::Decision::kHolds || Violated(result, [&] {
             const auto core = SmallerCore(seen, kSessions, order.core, budget_.ToExplain());
             Anomaly anomaly = ExplainCore(columns_, seen, core, kSessions, info.name);
             anomaly.name = "cycle";
             return anomaly;
           });
  }

  /// PRAM asks, for each session, for an order of all writes and that session's reads. One order
  /// suffices for sessions whose reads are sequentially consistent together. So only the sessions
  /// that prevent a common order are checked one by one, unless that order is hard to find.
  bool IsPram(const ConsistencyLevelInfo& info, CheckResult* result) {
    std::vector<bool> open(history_.sessions, true);
    const auto holds_for = [&](uint32_t session) {
      if (!open[session]) return true;
      open[session] = false;
      budget_.Step(history_.transactions.size(), Where);
      const IsolationHistory seen = ViewOf(session);
      return HasOrder(seen, CheckCausalLevel(seen, true, budget_), info, result);
    };
    const Budget for_all = budget_.Within(budget_.Left() / 4);
    for (std::vector<uint32_t> readers = ReadersOf(Causal());;) {
      for (const uint32_t t : readers) {
        if (!holds_for(history_.transactions[t].session)) return false;
      }
      const IsolationHistory rest = SeenBy([&](uint32_t session) { return open[session]; });
      IsolationOrder order = FindIsolationOrder(rest, kSessions, for_all);
      if (order.decision == IsolationOrder::Decision::kHolds) return true;
      readers = SmallerCore(rest, kSessions, std::move(order.core), for_all);
      std::erase_if(readers, [&](uint32_t t) { return rest.ReadsOf(t).empty(); });
      if (readers.empty()) break;
    }
    for (uint32_t session = 0; session < history_.sessions; ++session) {
      if (!holds_for(session)) return false;
    }
    return true;
  }

  /// The transactions whose reads force the edges of the cycle.
  static std::vector<uint32_t> ReadersOf(const WeakVerdict& verdict) {
    std::vector<uint32_t> readers;
    for (const WeakStep& step : verdict.cycle) {
      if (step.edge.reason == CommitReason::kForced) readers.push_back(step.edge.reader);
    }
    return readers;
  }

  /// The part of the history that can affect this session. Another session's operations after the
  /// last write that this one reads from it can be ordered last, so they are left out. That does
  /// not hold if the order of versions is constrained.
  IsolationHistory ViewOf(uint32_t session) const {
    IsolationHistory seen = SeenBy([&](uint32_t other) { return other == session; });
    if (columns_.lists() || seen.assumptions.Any()) return seen;
    std::vector<uint32_t> last(seen.sessions, IsolationHistory::kInitial), kept;
    for (const ExternalRead& read : seen.reads) {
      uint32_t& of_writer = last[seen.transactions[read.writer].session];
      of_writer = std::max(of_writer, read.writer);
    }
    last[session] = UINT32_MAX;
    for (uint32_t t = 1; t < seen.transactions.size(); ++t) {
      if (t <= last[seen.transactions[t].session]) kept.push_back(t);
    }
    return Restricted(seen, kept);
  }

  /// The history with only the reads of the sessions that `looks` accepts.
  template <class Looks>
  IsolationHistory SeenBy(Looks looks) const {
    IsolationHistory seen = history_;
    seen.reads.clear();
    seen.reads_before.clear();
    for (uint32_t t = 1; t < seen.transactions.size(); ++t) {
      IsolationTransaction& txn = seen.transactions[t];
      txn.reads_begin = static_cast<uint32_t>(seen.reads.size());
      const auto reads = history_.ReadsOf(t);
      if (looks(txn.session)) seen.reads.insert(seen.reads.end(), reads.begin(), reads.end());
      txn.reads_end = static_cast<uint32_t>(seen.reads.size());
    }
    return seen;
  }

  bool Keeps(const ConsistencyLevelInfo& guarantee, CheckResult* result) {
    budget_.Step(history_.transactions.size(), Where);
    const SessionGuarantee orders(history_, guarantee.level);
    const std::vector<AssumedOrder> listed = ListedOrders(history_);
    // Mostly one order of versions suits all sessions, and then none needs a look of its own.
    std::vector<AssumedOrder> all = orders.SeenByAny();
    all.insert(all.end(), listed.begin(), listed.end());
    const auto together = CyclicVersions(all);
    if (together.empty()) return true;
    std::vector<AssumedOrder> shared = orders.SharedOrders();
    shared.append_range(listed);
    const SortedVersions versions(std::move(shared), all);
    for (const uint32_t session : SuspectsFirst(together)) {
      if (!versions.Contradict(orders.OwnOrders(session), budget_)) continue;
      std::vector<AssumedOrder> seen = orders.SeenBy(session);
      seen.insert(seen.end(), listed.begin(), listed.end());
      const auto cycles = CyclicVersions(seen);
      budget_.Step(seen.size(), Where);
      if (cycles.empty()) continue;
      return Violated(result, [&] {
        const std::string name = guarantee.name;
        Anomaly anomaly = ExplainCyclicVersions(columns_, history_,
                                                orders.WithoutHelpers(cycles[0]), "With " + name);
        anomaly.name = "no-" + name;
        return anomaly;
      });
    }
    return true;
  }

  /// All sessions, beginning with those that take part in the cycles.
  std::vector<uint32_t> SuspectsFirst(const std::vector<std::vector<AssumedOrder>>& cycles) const {
    std::vector<bool> suspect(history_.sessions);
    for (const std::vector<AssumedOrder>& cycle : cycles) {
      for (const AssumedOrder& order : cycle)
        suspect[history_.transactions[order.to].session] = true;
    }
    std::vector<uint32_t> sessions(history_.sessions);
    std::iota(sessions.begin(), sessions.end(), 0);
    std::ranges::stable_partition(sessions, [&](uint32_t session) { return suspect[session]; });
    return sessions;
  }

  static constexpr IsolationLevel kSessions{IsolationLevel::Kind::kSerializable, true, false};

  const TransactionColumns& columns_;
  const IsolationHistory& history_;
  const CheckOptions& options_;
  const Budget budget_;
  std::optional<WeakVerdict> causal_;
};

class ConsistencyJudge {
 public:
  /// Throws OverBudget.
  ConsistencyJudge(const History& history, const CheckOptions& options, const Budget& budget)
      : options_(options),
        budget_(budget),
        registers_(history, budget_, options.initial),
        unusable_(registers_.Ambiguity()),
        lost_(options.prefix ? std::nullopt
                             : FinalTable(history, {}, {}).ReplacedValue(registers_.initial)) {
    if (!unusable_.empty()) return;
    if (!CheckObservations(registers_, options, &observed_)) {
      observed_.anomaly_count = 1;  // as for all levels: the first is enough
      if (!observed_.anomalies.empty()) observed_.anomalies.resize(1);
      for (Anomaly& anomaly : observed_.anomalies) anomaly.name = "read-of-unwritten";
      return;
    }
    history_ = MakeIsolationHistory(registers_);
    if (history_.transactions.size() == 1) unusable_ = "no operation says anything about the store";
  }

  /// The verdict is kUnknown if the level cannot be decided; the reason says why.
  CheckResult Judge(const ConsistencyLevelInfo& info) {
    CheckResult result = observed_;
    result.checker = info.checker;
    result.verdict = Verdict::kUnknown;
    result.reason = unusable_;
    if (!unusable_.empty()) return result;
    try {
      if (result.anomaly_count == 0 && levels_.Holds(info, &result)) {
        if (lost_) {
          ++result.anomaly_count;
          if (options_.max_anomalies > 0) result.anomalies.push_back(*lost_);
          result.verdict = Verdict::kInvalid;
          result.reason = lost_->explanation;
          return result;
        }
        result.verdict = Verdict::kValid;
        result.data["holds"] = Json::array({info.name});
        result.reason = std::string(info.promise) + ": all " +
                        std::to_string(history_.transactions.size() - 1) + " " + registers_.noun() +
                        " of " + std::to_string(history_.sessions) + " sessions allow it";
        return result;
      }
      result.verdict = Verdict::kInvalid;
      result.reason = "not " + std::string(info.name);
    } catch (const OverBudget& over) {
      result.reason = over.what();
    }
    return result;
  }

 private:
  const CheckOptions& options_;
  const Budget budget_;
  const RegisterHistory registers_;
  std::string unusable_;               // why no level can be judged; ""
  const std::optional<Anomaly> lost_;  // The levels do not say how late a read may be.
  CheckResult observed_;               // reads that no level allows
  IsolationHistory history_;
  SessionLevels levels_{registers_, history_, options_, budget_};
};

}  // namespace

std::span<const ConsistencyLevelInfo> ConsistencyLevels() { return kLevels; }

bool KeepsConsistency(const ConsistencyLevelInfo& info, const TransactionColumns& columns,
                      const IsolationHistory& history, const CheckOptions& options,
                      const Budget& budget, CheckResult* result) {
  return SessionLevels(columns, history, options, budget).Holds(info, result);
}

CheckResult CheckConsistency(ConsistencyLevel level, const History& history,
                             const CheckOptions& options) {
  return ConsistencyJudge(history, options, Budget(options))
      .Judge(kLevels[static_cast<size_t>(level)]);
}

std::optional<std::vector<std::string>> StrongestConsistency(const History& history,
                                                             CheckOptions options,
                                                             const Budget& budget) {
  options.max_anomalies = 0;  // only the verdicts are of interest
  std::vector<Asked> holding;
  std::vector<std::string> names;
  std::optional<ConsistencyJudge> judge;
  try {
    judge.emplace(history, options, budget);
  } catch (const OverBudget&) {
    return std::nullopt;
  }
  for (const ConsistencyLevelInfo& info : kLevels) {
    const auto implies = [&](Asked held) { return Implies(held, info.level); };
    if (std::any_of(holding.begin(), holding.end(), implies)) continue;
    const Verdict verdict = judge->Judge(info).verdict;
    if (verdict == Verdict::kUnknown) return std::nullopt;
    if (verdict != Verdict::kValid) continue;
    holding.push_back(info.level);
    names.emplace_back(info.name);
  }
  return names;
}

}  // namespace cleave
