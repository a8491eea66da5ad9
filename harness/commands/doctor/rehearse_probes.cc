// Sends the probes and the harmless actions of a target file to each node.
#include <algorithm>

#include "harness/base/format.h"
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

asio::awaitable<void> RehearseLeader(const RehearsedStore& rehearsed) {
  const UserDescription& file = rehearsed.store.file();
  std::optional<std::string> leader;
  for (int tries = 0; !leader && tries < kTriesOfProbe; ++tries) {
    if (tries > 0) co_await Sleep(kBetweenProbes);
    leader = co_await rehearsed.store.Leader();
  }
  if (!leader) {
    rehearsed.result.Add(Rehearsal::kProblem, "leader", Join(rehearsed.store.Warnings(), "; "));
    co_return;
  }
  const std::set<std::string>& writers = rehearsed.result.writers;
  if (writers.size() == 1 && !writers.contains(*leader)) {
    rehearsed.result.Add(Rehearsal::kNote, "leader",
                         Format("it names {}, but only {} took writes", *leader, *writers.begin()));
  }
  for (const auto& node : rehearsed.cluster.nodes()) {
    if (node->name() != *leader) continue;
    const ProbeAnswer answer = co_await rehearsed.store.Ask(file.leader, *node, file.probe_timeout);
    const std::optional<uint64_t> term = TermOfLeaderProbe(answer);
    if (answer.yes() && !term && file.consensus_terms) {
      rehearsed.result.Add(Rehearsal::kProblem, "leader",
                           Format("it tells no term: it {}", answer.Words()));
    } else {
      rehearsed.result.Add(Rehearsal::kFits, "leader",
                           Format("{} leads{}", *leader, term ? Format(" in term {}", *term) : ""));
    }
  }
}

asio::awaitable<void> RehearseGroups(const RehearsedStore& rehearsed) {
  const std::vector<ReplicaGroup> groups = co_await rehearsed.store.group_teller()->Groups();
  if (groups.empty()) {
    rehearsed.result.Add(Rehearsal::kProblem, "groups", Join(rehearsed.store.Warnings(), "; "));
  }
  for (const auto& [name, members, leader, guessed] : groups) {
    rehearsed.result.Add(Rehearsal::kFits, "groups",
                         Format("{} has {}{}", name, Join({members.begin(), members.end()}),
                                leader.empty() ? "" : Format(", and {} leads", leader)));
  }
}

/// Adds the number of objects, or a finding.
asio::awaitable<void> RehearseDumpOf(const RehearsedStore& rehearsed, const AuditPlan& audit,
                                     Node& node, std::map<std::string, size_t>* objects) {
  if (!std::ranges::contains(rehearsed.serving, &node)) co_return;
  const std::function<bool()> never = [] { return false; };
  AuditAnswer answer = co_await audit.dump(node, never);
  for (int tries = 1; answer.kind == AuditAnswer::kNotReady && tries < kTriesOfProbe; ++tries) {
    co_await Sleep(kBetweenProbes);
    answer = co_await audit.dump(node, never);
  }
  const std::string subject = Format("dump of {}", node.name());
  if (answer.kind != AuditAnswer::kDone) {
    const bool wrong = answer.kind > AuditAnswer::kNotOffered;
    rehearsed.result.Add(wrong ? Rehearsal::kProblem : Rehearsal::kNote, subject, answer.words);
    co_return;
  }
  try {
    const size_t count = ParseDump(answer.output).AllObjects().size();
    (*objects)[node.name()] = count;
  } catch (const std::runtime_error& error) {
    rehearsed.result.Add(Rehearsal::kProblem, subject, error.what());
  }
}

asio::awaitable<void> RehearseDumps(const RehearsedStore& rehearsed) {
  TargetOptions options;
  options.flags = rehearsed.plan.options.target_flags;
  options.interface = rehearsed.plan.workload.interface;
  const AuditPlan audit =
      AuditPlanOf(*rehearsed.plan.target, options, rehearsed.store, rehearsed.cluster);
  if (!audit.dump) co_return;
  std::map<std::string, size_t> objects;
  const std::function<asio::awaitable<void>(Node&)> dump = [&](Node& node) {
    return RehearseDumpOf(rehearsed, audit, node, &objects);
  };
  co_await ForEachNode(rehearsed.cluster, dump);
  if (objects.empty()) co_return;
  const auto most = std::ranges::max_element(objects, {}, [](auto& one) { return one.second; });
  const bool misses_writes = most->second == 0 && !rehearsed.result.writers.empty();
  rehearsed.result.Add(
      misses_writes ? Rehearsal::kProblem : Rehearsal::kFits, "dump",
      Format("{} has {} after the writes", most->first, CountOf(most->second, "object")));
}

/// A store may have nothing to do for an action, so only a request that no node knows is a problem.
asio::awaitable<void> RehearseActions(const RehearsedStore& rehearsed) {
  constexpr std::chrono::seconds kLongestAction{2};
  const UserDescription& file = rehearsed.store.file();
  for (const std::string& warning : WarningsOfShellVariables(file)) {
    rehearsed.result.Add(Rehearsal::kNote, "actions", warning);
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
    for (const auto& node : rehearsed.cluster.nodes()) {
      answer = co_await rehearsed.store.Ask(probe->second, *node, kLongestAction);
      rejected += answer.kind == ProbeAnswer::kRejected || answer.kind == ProbeAnswer::kFailed;
    }
    if (rejected < rehearsed.cluster.nodes().size()) continue;
    rehearsed.result.Add(Rehearsal::kProblem, probe->first, Format("it {}", answer.Words()));
  }
  if (left_out.empty()) co_return;
  rehearsed.result.Add(Rehearsal::kNote, "not rehearsed",
                       Format("--nemesis {}", Join(left_out, ",")));
}

}  // namespace

asio::awaitable<void> RehearseProbes(const RehearsedStore& rehearsed) {
  if (rehearsed.store.file().json.contains("groups")) co_await RehearseGroups(rehearsed);
  if (rehearsed.store.file().HasLeader()) co_await RehearseLeader(rehearsed);
  co_await RehearseDumps(rehearsed);
  co_await RehearseActions(rehearsed);
}

}  // namespace cleave
