// See restart_at_rest.h.
#include "harness/controller/phases/audit/restart_at_rest.h"

#include <bit>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/controller/phases/audit/audit_pace.h"
#include "harness/controller/phases/final/final_answers.h"
#include "harness/controller/phases/final/write_check.h"
#include "harness/history/verdict_words.h"
#include "harness/record/standstill.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/target.h"

namespace cleave {
namespace {

constexpr auto kTimeOfCleanStop = std::chrono::seconds(20);

void NoteMissingNodes(const Recovery& back, AuditPlan::Restart how, AuditRecord* record) {
  if (back.missing.empty() || !back.excuses.empty()) {
    record->Unfinished("a restart", "not every node served again, which may need an operator");
    return;
  }
  const std::string when =
      Format("{} after {} at rest.\n", Duration(back.waited), RestartWords(how));
  for (const auto& [node, seen] : back.missing) {
    std::string text = Format("{} did not serve again within ", node);
    text += when + seen;
    record->Found("did-not-recover", text, {node});
  }
}

}  // namespace

AuditPlan::Restart HowToRestart(const AuditPlan& plan, const TestSetup& setup,
                                AuditPlan::Restart of_faults) {
  if (plan.restart != AuditPlan::kUnknown) return plan.restart;
  const bool demands = 
      setup.workload.follows_promise || setup.options.audit || !setup.options.check.empty();
  if (demands && of_faults != AuditPlan::kUnknown) return of_faults;
  return setup.options.audit ? AuditPlan::kStop : AuditPlan::kNever;
}

asio::awaitable<bool> RestartAtRest(AuditRestart restart, const std::function<bool()>& stop,
                                    AuditRecord* record) {
  const TestSetup& setup = restart.setup;
  const AuditPlan::Restart how = restart.how;
  RecoveryPhase recovery = restart.phase.recovery;
  // Its warnings would blame a fault, and the record says the rest.
  recovery.warn = [&setup](const std::string& what) { setup.directory.log().Write(what); };
  // A server may wait for its clients before it ends.
  if (how == AuditPlan::kStop) restart.phase.clients.Close();
  const bool must_end_cleanly =
      how == AuditPlan::kStop && !setup.target.Traits().stops_by_kill;
  const auto nodes = setup.cluster.nodes();
  for (size_t turn = 0; turn < (restart.rolling ? nodes.size() : 1) && !stop(); ++turn) {
    const auto due = [&](const Node& node) { return !restart.rolling || &node == &*nodes[turn]; };
    const std::function<asio::awaitable<void>(Node&)> end =
        [&](Node& node) -> asio::awaitable<void> {
      if (due(node) && how == AuditPlan::kKill) co_await node.Kill();
      if (due(node) && how != AuditPlan::kKill) co_await setup.target.Stop(node, kTimeOfCleanStop);
    };
    setup.directory.log().Write(Format("audit: {} of {}", RestartWords(how),
                                       restart.rolling ? nodes[turn]->name() : "all nodes"));
    co_await ForEachNode(setup.cluster, end);
    std::vector<std::string> killed;
    for (const auto& node : nodes) {
      if (due(*node) && node->Exit().signal == SIGKILL) killed.push_back(node->name());
    }
    const std::function<asio::awaitable<void>(Node&)> start =
        [&](Node& node) -> asio::awaitable<void> {
      if (due(node)) co_await setup.target.Start(node);
    };
    co_await ForEachNode(setup.cluster, start);
    const Recovery back = co_await AwaitRecovery(recovery);
    if (must_end_cleanly && !killed.empty()) {
      record->Unfinished(
          "a restart",
          Format("the server of {} did not stop in time, and had to be killed", Join(killed)));
      co_return false;
    }
    if (back.waited >= 0 && back.missing.empty()) continue;
    NoteMissingNodes(back, how, record);
    co_return false;
  }
  restart.phase.restarted = !stop();
  co_return restart.phase.restarted;
}

std::string RestartWords(AuditPlan::Restart how) {
  return how == AuditPlan::kKill ? "a kill and restart" : "a clean restart";
}

asio::awaitable<bool> RequireService(AuditRestart restart, const std::function<bool()>& stop,
                                     AuditRecord* record) {
  const LastPhase& phase = restart.phase;
  if (phase.calls.reads().empty() || !phase.workload.repeatable_reads) co_return true;
  NodeRequests probes;
  for (Node* node : phase.nodes) probes.push_back({node, phase.calls.reads().front()});
  const auto served = [](const NodeRequest& one) {
    return StoreAnswered(EventOf(one.op, &one.done));
  };
  const int64_t limit = std::max(phase.recovery.limit, kShortestStandstill);
  AuditPace pace;
  for (unsigned round = 0; round < 2 || pace.waited() < limit; ++round) {
    // A client may cling to its old connection, but a new one may be slow to start.
    if (std::has_single_bit(round)) phase.clients.Close();
    probes = co_await phase.clients.AskAll(probes);
    if (std::ranges::any_of(probes, served)) co_return true;
    if (stop()) co_return false;
    for (NodeRequest& one : probes) one.op.timeout = std::min(limit, kPatienceWithWrites);
    co_await pace.Pause();
  }
  std::vector<std::string> nodes;
  std::string text = Format("No node served again within {} after {} at rest.", Duration(limit),
                            RestartWords(restart.how));
  for (const NodeRequest& one : probes) {
    if (!restart.setup.target.MustRecover(*one.node)) {
      record->Unfinished("a restart", "no node served again, which may need an operator");
      co_return false;
    }
    nodes.push_back(one.node->name());
    text += Format("\n{} answered no read ({}). {}", nodes.back(),
                   ErrorInOneLine(EventOf(one.op, &one.done).error), EndOfNewestLog(*one.node));
  }
  record->Found("did-not-recover", text, nodes);
  co_return false;
}

}  // namespace cleave
