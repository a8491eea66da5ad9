// See rehearsal.h.
#include "harness/commands/doctor/rehearsal.h"

#include <algorithm>
#include <csignal>
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/commands/doctor/file_survey.h"
#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/controller/run_plan.h"
#include "harness/history/verdict_words.h"
#include "harness/project/build/build_layers.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/listeners.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/start_notice.h"
#include "harness/run/run_until_done.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

int64_t SteadyNanoseconds() { return std::chrono::steady_clock::now().time_since_epoch().count(); }

/// Returns the time that it took. Throws with a node that is not ready by the file's limit.
asio::awaitable<std::string> AwaitAllNodes(const RehearsedStore& rehearsed, Cluster& nodes,
                                           int64_t began) {
  const int64_t own = rehearsed.plan.target->start_timeout, limit = own > 0 ? own : 120 * kSecond;
  const bool never = false;
  StartNotice notice;
  notice.Begin(nodes, "start", began);
  for (;;) {
    const auto waiting = co_await WaitUntilReady(nodes, *rehearsed.whole, kSecond, &never, false);
    const int64_t now = SteadyNanoseconds();
    if (waiting.empty()) co_return Duration(now - began);
    if (now - began > limit)
      throw std::runtime_error(DescribeNode(*waiting.front(), *rehearsed.whole));
    notice.Waits(waiting);
    // `init` starts a store many times, and one that is merely slow would fill the screen.
    if (!notice.IsAlarming(now)) continue;
    const std::string words = notice.Take(*rehearsed.whole, now);
    if (!words.empty()) std::cerr << "cleave: " << words << "\n";
  }
}

asio::awaitable<void> RehearseStart(const RehearsedStore& rehearsed) {
  const int64_t began = SteadyNanoseconds();
  co_await rehearsed.whole->Prepare(rehearsed.cluster);
  std::string took;
  const std::function<asio::awaitable<void>(Cluster&)> await =
      [&](Cluster& nodes) -> asio::awaitable<void> {
    took = co_await AwaitAllNodes(rehearsed, nodes, began);
  };
  const bool never = false;
  co_await StartInOrder(rehearsed.cluster, *rehearsed.whole, await, &never);
  rehearsed.result.started = true;
  rehearsed.result.Add(
      Rehearsal::kFits, "start",
      Format("{} ready after {}", CountOf(rehearsed.cluster.nodes().size(), "node"), took));
  const Node& first = *rehearsed.serving.front();
  rehearsed.result.Add(Rehearsal::kFits, "ports",
                       Format("{} {}", first.name(), ListenersInWords(first)));
}

asio::awaitable<void> RestartInRehearsal(const RehearsedStore& rehearsed, Node& node) {
  const UserDescription& file = rehearsed.store.file();
  const std::chrono::milliseconds usual(5000);
  const auto grace = file.stop_timeout.count() > 0 ? file.stop_timeout : usual;
  const int64_t began = SteadyNanoseconds();
  co_await rehearsed.store.Stop(node, grace);
  if (node.Exit().signal == SIGKILL && file.stop_signal != SIGKILL) {
    rehearsed.result.Add(Rehearsal::kNote, "stop",
                         node.name() + R"( had to be killed: see "stop" and "stop_timeout")");
  }
  co_await rehearsed.store.Start(node);
  const std::string took = co_await AwaitAllNodes(rehearsed, rehearsed.cluster, began);
  rehearsed.result.Add(Rehearsal::kFits, "restart",
                       Format("{} was ready again after {}", node.name(), took));
}

asio::awaitable<void> RehearseRestart(const RehearsedStore& rehearsed) {
  const bool last_leads = rehearsed.result.writers == std::set{rehearsed.serving.back()->name()};
  Node& node = *rehearsed.serving[rehearsed.serving.size() -
                                  (last_leads && rehearsed.serving.size() > 1 ? 2 : 1)];
  co_await RestartInRehearsal(rehearsed, node);
  // The node that founds the cluster may have an option that works only once.
  const UserDescription& file = rehearsed.store.file();
  Node& founder = *rehearsed.cluster.nodes().front();
  const bool differs = file.StartOf(0).first.size() != file.starts.back().first.size();
  if (differs && &founder != &node) co_await RestartInRehearsal(rehearsed, founder);
  rehearsed.result.restarted = true;
  if (rehearsed.result.Fits()) co_await RehearseClients(rehearsed);
}

/// Most READMEs start a server in its own folder.
constexpr const char* kStartsInData =
    R"(a server starts in the empty folder {data}. If it needs your files, add )"
    R"("private_files": true, or write {dir}/ before their names)";

void NoteMisfits(Rehearsal* result) {
  std::set<std::string> named;
  for (const ResponseKind& kind : result->kinds) {
    const std::string& mend = kind.understood.mend;
    const bool misfit = kind.understood.grade == Understanding::kMisfit;
    if (kind.field.starts_with("facts")) continue;  // RehearseFacts knows which are owed.
    // The page of a probe may lack a value while the server starts.
    if (!kind.of_client && FieldHasGrade(result->kinds, kind.field, Understanding::kOk)) continue;
    if ((!misfit && mend.empty()) || !named.insert(kind.field + mend).second) continue;
    result->Add(misfit ? Rehearsal::kProblem : Rehearsal::kNote, kind.field,
                Format("`{}`{}{}", Shorten(kind.Quote(), 120),
                       misfit ? " " + kind.understood.words : "", mend.empty() ? "" : ": " + mend));
  }
}

std::vector<std::string> KeysThatCheckMore(const RehearsedStore& rehearsed) {
  const UserDescription& file = rehearsed.store.file();
  const bool several = rehearsed.serving.size() > 1;
  const auto lacks_function = [&](const char* name) {
    return std::ranges::contains(file.table, "write", &TableFunction::name) &&
           !std::ranges::contains(file.table, name, &TableFunction::name);
  };
  const bool unsure = std::ranges::any_of(rehearsed.result.kinds, [](const ResponseKind& kind) {
    return kind.of_client && !kind.of_read && kind.understood.grade == Understanding::kUnexplained;
  });
  const std::pair<bool, const char*> rows[] = {
      {unsure,
       R"("answers" can call a refusal definite, so that a write that happens anyway shows)"},
      {several && rehearsed.result.writers.size() == 1 && rehearsed.result.readers.size() == 1 &&
           !file.json.contains("leader_only"),
       R"("leader_only": true says that only one node serves)"},
      {several && !file.json.contains("leader") && file.facts.empty() && file.groups.ask.empty(),
       R"("leader" names the leader, which Cleave otherwise guesses)"},
      {several && file.HasLeader() && !file.consensus_terms && file.facts.empty(),
       R"("consensus_terms": true checks that a term has one leader, if "leader" gives the term)"},
      {!At(file.json, "audit").contains("dump"),
       R"("audit" with a "dump" compares the nodes' data)"},
      {several && file.facts.empty(), R"("facts" checks terms and positions during the run)"},
      {several && !rehearsed.plan.target->storms.in_search && file.table.empty() &&
           At(file.json, "leader_only") != true && (file.HasLeader() || !file.facts.empty()),
       R"("storm" lets a search play storms of elections)"},
      {lacks_function("cas"), lacks_function("delete")
                                  ? R"("cas" and "delete" in "client" test more of the store)"
                                  : R"("cas" in "client" tests more of the store)"}};
  constexpr size_t kFewKeys = 4;
  std::vector<std::string> keys;
  for (const auto& [helps, words] : rows) {
    if (helps && keys.size() < kFewKeys) keys.emplace_back(words);
  }
  return keys;
}

}  // namespace

NodeClients RehearsedStore::ClientsFor(const std::string& type,
                                       std::chrono::nanoseconds timeout) const {
  const auto open = [this, type](Node& node, int32_t) { return store.OpenFor(node, type); };
  return NodeClients({open, serving, timeout.count()});
}

RehearsedStore::Clock::time_point RehearsedStore::EndOfElection() const {
  constexpr Clock::duration kUsualLimit = std::chrono::seconds(15);
  const Clock::duration own(plan.target->start_timeout);
  return Clock::now() + std::max(kUsualLimit, first_service ? 2 * *first_service : own);
}

Rehearsal Rehearse(const Plan& plan, const std::filesystem::path& folder,
                   const RehearsalStep& instead, const RehearsalOptions& options) {
  Rehearsal result;
  const std::shared_ptr<const Build> build = BuildOfDryRun(plan);
  const std::optional<PrivateFiles> files = options.files ? options.files : build->private_files;
  asio::io_context io(1);
  std::shared_ptr<Cluster> cluster;
  try {
    cluster = MakeClusterOfBuild(io, *build,
                                 {.nodes = plan.options.nodes,
                                  .run_directory = folder,
                                  .disks = options.disks,
                                  .files = files,
                                  .starts_in_data = !build->private_files});
  } catch (const ScriptFailure& error) {
    result.Add(Rehearsal::kProblem, "script", error.what());
    return result;
  }
  for (const std::string& warning : build->Warnings())
    result.Add(Rehearsal::kNote, "script", warning);
  const std::unique_ptr<Target> target = MakeTarget(plan);
  std::map<std::string, ServerLogs> logs;
  RehearsedStore rehearsed = {
      plan, *cluster, const_cast<DescribedStore&>(*target->described_store()), {}, result, logs};
  rehearsed.whole = target.get();
  const auto roles = RolesOfNodes(plan.target->roles, cluster->nodes().size());
  for (size_t i = 0; i < cluster->nodes().size(); ++i) {
    Node& node = *cluster->nodes()[i];
    if (roles.empty() || roles[i].clients) rehearsed.serving.push_back(&node);
    logs[node.name()] = ServerLogs(node.log_directory(), rehearsed.store.file().log);
  }

  std::vector<std::pair<const char*, RehearsalStep>> steps = {{"start", RehearseStart},
                                                              {"client", RehearseClients},
                                                              {"probes", RehearseProbes},
                                                              {"facts", RehearseFacts},
                                                              {"restart", RehearseRestart}};
  // The other steps are about the replicas of one store.
  const bool stack = !plan.target->stack.empty();
  if (stack) steps.resize(rehearsed.store.file().json.contains("client") ? 2 : 1);
  if (instead) steps = {steps.front(), {"client", instead}};
  for (const auto& [subject, step] : steps) {
    try {
      RunUntilDone(io, step(rehearsed));
    } catch (const std::runtime_error& error) {
      result.Add(Rehearsal::kProblem, subject, error.what());
    }
    if (!result.started) break;
  }
  if (stack && result.started) {
    // A worker is ready as soon as it runs, and may find only then that it lacks something.
    RunUntilDone(io, Sleep(std::chrono::seconds(1)));
    for (const auto& node : cluster->nodes()) {
      if (!node->Running() && node->Exit().code != 0)
        result.Add(Rehearsal::kProblem, "start", DescribeNode(*node));
    }
  }
  RunUntilDone(io, target->CleanUp());
  for (const auto& node : cluster->nodes()) RunUntilDone(io, node->Kill());
  if (options.at_end) options.at_end(rehearsed);

  result.kinds = rehearsed.store.responses()->Kinds();
  if (files && !files->survey) NotePrivateFiles(*cluster, &result);
  if (!files && !result.started) result.Add(Rehearsal::kNote, "start", kStartsInData);
  if (!instead) NoteMisfits(&result);
  if (!stack) result.more_keys = KeysThatCheckMore(rehearsed);
  return result;
}

}  // namespace cleave
