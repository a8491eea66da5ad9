// Sends the probes and the harmless actions of a target file to each node.
#include <algorithm>

#include "harness/base/words.h"
#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/controller/phases/audit/dump.h"
#include "harness/history/verdict_words.h"
#include "harness/run/nodes/group_teller.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/shard_mover.h"
#include "harness/run/sleep.h"
#include "targets/described/actions/described_actions.h"
#include "targets/described/audit/audit_file.h"
#include "targets/described/leader_probe.h"

namespace cleave {
namespace {

constexpr int kTriesOfProbe = 4;
constexpr std::chrono::milliseconds kBetweenProbes{500};

asio::awaitable<void> RehearseLeader(const RehearsedStore& stage) {
  const UserDescription& file = stage.store.file();
  std::optional<std::string> leader;
  for (int tries = 0; !leader && tries < kTriesOfProbe; ++tries) {
    if (tries > 0) co_await Sleep(kBetweenProbes);
    leader = co_await stage.store.Leader();
  }
  if (!leader) {
    stage.result.Add(Rehearsal::kProblem, "leader", Join(stage.store.Warnings(), "; "));
    co_return;
  }
  const std::set<std::string>& writers = stage.result.writers;
  if (writers.size() == 1 && !writers.contains(*leader)) {
    stage.result.Add(Rehearsal::kNote, "leader",
                     "it names " + *leader + ", but only " + *writers.begin() + " took writes");
  }
  for (const auto& node : stage.cluster.nodes()) {
    if (node->name() != *leader) continue;
    const ProbeAnswer answer = co_await stage.store.Ask(file.leader, *node, file.probe_timeout);
    const std::optional<uint64_t> term = TermOfLeaderProbe(answer);
    if (answer.yes() && !term && file.consensus_terms) {
      stage.result.Add(Rehearsal::kProblem, "leader", "it tells no term: it " + answer.Words());
    } else {
      stage.result.Add(Rehearsal::kFits, "leader",
                       *leader + " leads" + (term ? " in term " + std::to_string(*term) : ""));
    }
  }
}

asio::awaitable<void> RehearseGroups(const RehearsedStore& stage) {
  const std::vector<ReplicaGroup> groups = co_await stage.store.group_teller()->Groups();
  if (groups.empty()) {
    stage.result.Add(Rehearsal::kProblem, "groups", Join(stage.store.Warnings(), "; "));
  }
  for (const auto& [name, members, leader, guessed] : groups) {
    stage.result.Add(Rehearsal::kFits, "groups",
                     name + " has " + Join({members.begin(), members.end()}) +
                         (leader.empty() ? "" : ", and " + leader + " leads"));
  }
}

/// Adds the number of objects, or a finding.
asio::awaitable<void> RehearseDumpOf(const RehearsedStore& stage, const AuditPlan& audit,
                                     Node& node, std::map<std::string, size_t>* objects) {
  if (!std::ranges::contains(stage.serving, &node)) co_return;
  const std::function<bool()> never = [] { return false; };
  AuditAnswer answer = co_await audit.dump(node, never);
  for (int tries = 1; answer.kind == AuditAnswer::kNotReady && tries < kTriesOfProbe; ++tries) {
    co_await Sleep(kBetweenProbes);
    answer = co_await audit.dump(node, never);
  }
  const std::string subject = "dump of " + node.name();
  if (answer.kind != AuditAnswer::kDone) {
    const bool wrong = answer.kind > AuditAnswer::kNotOffered;
    stage.result.Add(wrong ? Rehearsal::kProblem : Rehearsal::kNote, subject, answer.words);
    co_return;
  }
  try {
    const size_t count = ParseDump(answer.output).AllObjects().size();
    (*objects)[node.name()] = count;
  } catch (const std::runtime_error& error) {
    stage.result.Add(Rehearsal::kProblem, subject, error.what());
  }
}

asio::awaitable<void> RehearseDumps(const RehearsedStore& stage) {
  TargetOptions options;
  options.flags = stage.plan.options.target_flags;
  options.interface = stage.plan.workload.interface;
  const AuditPlan audit = AuditPlanOf(*stage.plan.target, options, stage.store, stage.cluster);
  if (!audit.dump) co_return;
  std::map<std::string, size_t> objects;
  const std::function<asio::awaitable<void>(Node&)> dump = [&](Node& node) {
    return RehearseDumpOf(stage, audit, node, &objects);
  };
  co_await ForEachNode(stage.cluster, dump);
  if (objects.empty()) co_return;
  const auto most = std::ranges::max_element(objects, {}, [](auto& one) { return one.second; });
  const bool misses_writes = most->second == 0 && !stage.result.writers.empty();
  stage.result.Add(misses_writes ? Rehearsal::kProblem : Rehearsal::kFits, "dump",
                   most->first + " has " + CountOf(most->second, "object") + " after the writes");
}

/// A store may have nothing to do for an action, so only a request that no node knows is a problem.
asio::awaitable<void> RehearseActions(const RehearsedStore& stage) {
  constexpr std::chrono::seconds kLongestAction{2};
  const UserDescription& file = stage.store.file();
  for (const std::string& warning : WarningsOfShellVariables(file)) {
    stage.result.Add(Rehearsal::kNote, "actions", warning);
  }
  std::vector<std::string> left_out;
  for (const StoreAction& action : file.actions) {
    const auto probe = file.action_commands.find(FieldOfAction(action, false));
    if (probe == file.action_commands.end() || !probe->second.forms || action.disrupts ||
        action.undo || IsMove(action)) {
      left_out.push_back(action.name);
      continue;
    }
    size_t rejected = 0;
    ProbeAnswer answer;
    for (const auto& node : stage.cluster.nodes()) {
      answer = co_await stage.store.Ask(probe->second, *node, kLongestAction);
      rejected += answer.kind == ProbeAnswer::kRejected || answer.kind == ProbeAnswer::kFailed;
    }
    if (rejected < stage.cluster.nodes().size()) continue;
    stage.result.Add(Rehearsal::kProblem, probe->first, "it " + answer.Words());
  }
  if (left_out.empty()) co_return;
  stage.result.Add(Rehearsal::kNote, "not rehearsed", "--nemesis " + Join(left_out, ","));
}

}  // namespace

asio::awaitable<void> RehearseProbes(const RehearsedStore& stage) {
  if (stage.store.file().json.contains("groups")) co_await RehearseGroups(stage);
  if (stage.store.file().HasLeader()) co_await RehearseLeader(stage);
  co_await RehearseDumps(stage);
  co_await RehearseActions(stage);
}

}  // namespace cleave
