// See append.h. The anomalies that are not cycles are reported first. Then the dependency graph
// decides strict serializability. If it does not hold, the classes of cycles are looked for.
#include "checkers/transactions/lists/append.h"

#include <algorithm>

#include "checkers/transactions/cycle_search.h"
#include "checkers/transactions/half_applied.h"
#include "checkers/transactions/lists/append_graph.h"
#include "checkers/transactions/lists/append_history.h"
#include "checkers/transactions/lists/append_levels.h"
#include "checkers/transactions/lists/append_words.h"
#include "checkers/transactions/outcome_lint.h"
#include "checkers/transactions/registers/order_witness.h"
#include "checkers/words.h"

namespace cleave {
namespace {

/// How far the check of a history came.
struct AppendLook {
  std::string undecided;  // why it did not come to the end; ""
  size_t stuck = 0;       // nodes that could not be put in order
  NameSet unsettled;      // cycles whose existence depends on an order that no read shows
  bool unseen_updates = false;  // whether a cycle may pass an EdgeType::kUpdate
};

/// The models that only cycles and the anomalies of observations can refute. Without sessions,
/// parallel snapshot isolation is the absence of cycles with one rw, and snapshot isolation is the
/// absence of cycles in which no two rw are in a row (Cerone & Gotsman 2018). Other demands of a
/// model, such as atomic visibility, are left to append_levels.h.
NameSet DecidedModels(const NameSet& unsettled) {
  NameSet models{"read-uncommitted",
                 "read-committed",
                 "cursor-stability",
                 "consistent-view",
                 "parallel-snapshot-isolation",
                 "snapshot-isolation",
                 "repeatable-read",
                 "serializable",
                 "strong-session-read-uncommitted",
                 "strong-session-read-committed",
                 "strong-session-parallel-snapshot-isolation",
                 "strong-session-snapshot-isolation",
                 "strong-session-serializable",
                 "strong-read-uncommitted",
                 "strong-read-committed",
                 "strong-snapshot-isolation",
                 "strict-serializable"};
  // If only the order of unseen appends is open, it can be chosen so that it suits serializability.
  // Then there are no such cycles at all, and nothing is unsettled.
  for (const std::string& cycle : unsettled) {
    for (const std::string& model : RuledOutModels({cycle})) models.erase(model);
  }
  return models;
}

/// The anomalies that are found if they are there, by their own names and those of their unions.
NameSet SearchedAnomalies(const NameSet& unsettled) {
  NameSet names{"G1",
                "G1-process",
                "G1-realtime",
                "G2",
                "G2-process",
                "G2-realtime",
                "G1a",
                "G1b",
                "internal",
                "future-read",
                "missed-own-write",
                "incompatible-order",
                "unwritten",
                "dirty-update",
                "duplicate-elements",
                "lost-append",
                "lost-update",
                "G-cursor",
                "cyclic-versions"};
  for (const CycleOrder order : kEveryOrder) {
    for (const CycleKind kind : {CycleKind::kG0, CycleKind::kG1c, CycleKind::kSingle,
                                 CycleKind::kNonadjacent, CycleKind::kG2}) {
      names.insert(CycleName({kind, order}, false));
      names.insert(CycleName({kind, order}, true));
    }
  }
  for (const std::string& cycle : unsettled) names.erase(cycle);
  return names;
}

/// Reports all classes of cycles among the transactions that could not be put in order.
void LookForCycles(const AppendHistory& appends, const AppendOrder& order,
                   const std::vector<uint32_t>& on_cycles, ModelVerdict* verdict,
                   AppendLook* look) {
  AppendGraph built = BuildAppendGraph(appends, order, on_cycles);
  built.graph.Acyclic();
  for (const uint32_t node : built.graph.Stuck()) {
    for (const Edge& e : built.graph.Out(node)) look->unseen_updates |= e.type == EdgeType::kUpdate;
  }
  const uint32_t first = order.stuck()[0];
  const uint32_t at = order.IsTransaction(first) ? first : 0;
  CycleSearch search(built.graph, std::move(built.process), std::move(built.unordered),
                     [&](uint64_t steps) { appends.Step(steps, at); });
  search.Run([&](CycleClass cycle, const CycleSearch::Evidence& evidence) {
    const std::string name = CycleName(cycle, false);
    if (!verdict->Count(name, CycleName(cycle, true))) return;
    std::vector<Edge> edges = evidence();
    for (Edge& e : edges) {
      e.from = built.transactions[e.from];
      e.to = built.transactions[e.to];
    }
    verdict->Explain(ExplainCycle(appends, name, edges));
  });
  for (const CycleOrder order_of_time : kEveryOrder) {
    for (const CycleKind kind : {CycleKind::kSingle, CycleKind::kNonadjacent}) {
      if (!search.Unsettled({kind, order_of_time})) continue;
      look->unsettled.insert(CycleName({kind, order_of_time}, false));
      look->unsettled.insert(CycleName({kind, order_of_time}, true));
    }
  }
}

/// Adds a short proof if all others are long. It is not counted, because a class that was found
/// implies it.
void AddShortProof(const AppendHistory& appends, ModelVerdict* verdict) {
  constexpr size_t kShortEnough = 4;  // operations
  const std::string name = CycleName({CycleKind::kSingle, CycleOrder::kRealtime}, false);
  if (!verdict->WantsShorterProof(name, kShortEnough)) return;
  const std::vector<Edge> cycle = FindHalfApplied(appends);
  if (!cycle.empty()) verdict->Explain(ExplainCycle(appends, name, cycle));
}

AppendLook Look(AppendHistory* appends, const Budget& budget, ModelVerdict* verdict) {
  AppendLook look;
  try {
    CheckObservations(appends, verdict);
    budget.Hold(AppendOrder::Memory(*appends), "the graph of the transactions");
    const AppendOrder order(*appends);
    const std::vector<uint32_t>& stuck = order.stuck();
    look.stuck = static_cast<size_t>(std::count_if(stuck.begin(), stuck.end(), [&](uint32_t node) {
      return order.IsTransaction(node) || order.IsRead(node);
    }));
    // Two updates of one version are a cycle if the key's versions have an order. So there is
    // nothing to find if all transactions are in order and no key is ambiguous.
    const bool ordered = std::none_of(appends->keys.begin(), appends->keys.end(),
                                      [](const AppendKey& key) { return key.ambiguous; });
    const std::vector<uint32_t> on_cycles = order.OnCycles();
    CheckFutureReads(appends, on_cycles, verdict);
    if (!stuck.empty() || !ordered) CheckUpdates(*appends, on_cycles, verdict);
    if (!stuck.empty()) LookForCycles(*appends, order, on_cycles, verdict, &look);
    AddShortProof(*appends, verdict);
  } catch (const OverBudget& late) {
    look.undecided = std::string("undecided: ") + late.what();
  }
  return look;
}

/// The models that hold by the search for cycles alone.
NameSet HoldByCycles(const AppendLook& look, const CheckOptions& options, const NameSet& found) {
  // Strict serializability fulfils every assumption about keys.
  if (!look.undecided.empty() || (AssumesKeys(options) && !found.empty())) return {};
  NameSet models = DecidedModels(look.unsettled);
  // CheckUpdates looks at the first read of a key, and at the order of the appends that were seen.
  if (look.unseen_updates || found.contains("internal")) models.erase("cursor-stability");
  for (const std::string& model : RuledOutModels(found)) models.erase(model);
  return ImpliedModels(models);
}

/// Decides the models that were asked for and are not in `holds`, and adds those that hold.
void DecideTheRest(const AppendHistory& appends, const CheckOptions& options, const Budget& budget,
                   ModelVerdict* verdict, AppendLook* look, NameSet* holds) {
  NameSet open = verdict->asked();
  std::erase_if(open, [&](const std::string& model) { return holds->contains(model); });
  if (open.empty()) return;
  try {
    std::optional<JudgedLevels> judged = JudgeAppendLevels(appends, open, options, budget, verdict);
    if (!judged) return;
    look->undecided = judged->undecided.empty() ? "" : "undecided: " + judged->undecided;
    holds->merge(judged->holds);
  } catch (const OverBudget& late) {
    look->undecided = std::string("undecided: ") + late.what();
  }
}

}  // namespace

CheckResult CheckAppend(const History& history, const CheckOptions& options) {
  CheckResult result;
  result.checker = "append";
  ModelVerdict verdict(options, &result);
  const Budget budget(options);
  AppendHistory appends(history, budget);
  AppendLook look = Look(&appends, budget, &verdict);
  const size_t reads = appends.reads();
  size_t ok = 0, happened = 0, ambiguous = 0, disordered = 0;
  for (uint32_t t = 0; t < appends.transactions.size(); ++t) {
    ok += appends.transactions[t].outcome == Outcome::kOk;
    happened += appends.Happened(t);
  }
  for (const AppendKey& key : appends.keys) {
    ambiguous += key.ambiguous && !key.disordered;
    disordered += key.disordered;
  }
  result.data = {{"transactions", appends.transactions.size()},
                 {"ok", ok},
                 {"happened", happened},
                 {"keys", appends.keys.size()},
                 {"appends", appends.appends()},
                 {"reads", reads},
                 {"ambiguous-keys", ambiguous},
                 {"not-orderable", look.stuck}};
  const bool searched = look.undecided.empty() && reads > 0;
  if (look.undecided.empty() && ambiguous > 0) {
    look.undecided = "an element was appended twice to " + NumberOf("key", ambiguous) +
                     ", whose versions therefore cannot be told apart; append each element once";
  } else if (look.undecided.empty() && disordered > 0) {
    look.undecided = "lists that contradict each other were read from " +
                     NumberOf("key", disordered) + ", whose versions therefore have no order";
  } else if (look.undecided.empty() && reads == 0) {
    look.undecided = "no read of a list completed, so nothing can be said of the appends";
  }
  NameSet holds = HoldByCycles(look, options, verdict.found());
  if (searched && result.anomaly_count == 0) {
    DecideTheRest(appends, options, budget, &verdict, &look, &holds);
  }
  verdict.Conclude(holds, SearchedAnomalies(look.unsettled), look.undecided);
  if (result.verdict == Verdict::kValid && look.stuck == 0 && verdict.found().empty()) {
    result.reason = "the " + std::to_string(happened) +
                    " transactions that happened can be put in one "
                    "order that respects real time";
  }
  if (options.witnesses != nullptr && result.verdict == Verdict::kValid)
    AddOrderWitnesses(appends, MakeIsolationHistory(appends), "list-append", options, &result);
  if (ambiguous > 0 || !verdict.found().empty()) LintOutcomes(appends, &result);
  return result;
}

}  // namespace cleave
