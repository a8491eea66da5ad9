// See audit.h. A difference counts only if it has stood still: lag is not divergence. What could
// not be read is "not checked", and never a difference.
#include "harness/run/audit/audit.h"

#include <algorithm>

#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict_words.h"
#include "harness/run/audit/audit_pace.h"
#include "harness/run/audit/audit_record.h"
#include "harness/run/audit/replicas.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

using Differences = std::vector<CopyDifference>;

/// For copies that have applied the same log.
constexpr int64_t kPatienceWithoutLag = 3 * kSecond;
constexpr auto kTimeOfCleanStop = std::chrono::seconds(20);
constexpr int kAttemptsOfCommand = 3;
constexpr char kOfLastWrites[] = "The data includes Cleave's last writes, which the history lacks.";

std::vector<std::string> NodesIn(const Dumps& dumps) {
  std::vector<std::string> nodes;
  for (const auto& [node, dump] : dumps) nodes.push_back(node);
  return nodes;
}

bool HasFailedOtherwise(const TestOutcome& outcome, bool unless_unready = false) {
  const Recovery& recovery = outcome.recovery;
  return outcome.interrupted || !outcome.violation.empty() || !outcome.error.empty() ||
         (!recovery.missing.empty() && !unless_unready) || !recovery.unreadable.empty() ||
         !recovery.unwritable.empty() || !recovery.untested.empty();
}

/// Why an audit could blame a correct store; "" if it cannot.
std::string WhyNoAudit(const TestSetup& setup, const LastPhase& phase, const Recovery& recovery) {
  if (phase.recovery.limit == 0) return "--recovery-time is 0";
  if (!recovery.excuses.empty()) return recovery.excuses.front();
  for (const auto& node : setup.cluster.nodes()) {
    if (!node->Running()) return node->name() + " does not run";
    if (setup.nemesis == nullptr || setup.options.audit) continue;
    for (const Excuse& excuse : setup.nemesis->ExcusesOf(node->name())) {
      if (excuse.worst == ExitKind::kMemoryError) return excuse.fault + " may have damaged data";
    }
  }
  return "";
}

}  // namespace

class AuditSteps {
 public:
  AuditSteps(const AuditPlan& plan, const TestSetup& setup, const RunMemory& memory,
             const LastPhase& phase, const bool& interrupted)
      : plan_(plan),
        setup_(setup),
        memory_(memory),
        phase_(phase),
        stop_([&phase, &interrupted] { return interrupted || *phase.recovery.give_up; }),
        limit_(std::max(phase.recovery.limit, 2 * plan.patience)),
        for_lag_(std::min(limit_, 6 * plan.patience)),
        ignored_{.patterns = plan.local} {}

  asio::awaitable<void> Look() {
    if (plan_.dump) at_rest_ = co_await CompareReplicas(false);
    if (record_.json().contains("failed")) record_.NoDump();
    if (plan_.integrity) co_await CheckIntegrity();
  }

  asio::awaitable<void> RestoreAndRestart() {
    const bool asked = setup_.options.audit;
    const AuditPlan::Restart restart = HowToRestart();
    const bool backups = !plan_.backups.empty() && (asked || setup_.cluster.nodes().size() == 1);
    if (asked && restart == AuditPlan::kNever)
      record_.NotOffered("a restart", "the store does not survive one");
    if (!at_rest_ || (!backups && restart == AuditPlan::kNever)) co_return;
    if (!dumps_.empty()) at_rest_ = co_await CompareReplicas(true);
    if (!at_rest_) co_return;
    ignored_.patterns.insert(ignored_.patterns.end(), plan_.not_kept.begin(), plan_.not_kept.end());
    if (backups && !dumps_.empty()) co_await CompareBackups();
    if (restart == AuditPlan::kNever) co_return;
    if (dumps_.empty()) {
      co_await CompareReadsAcross(restart);
    } else {
      co_await CompareDumpsAcross(restart);
    }
  }

  /// An audit that was cut short shows nothing but what it has found.
  Json Record() const {
    return stop_() && !record_.json().contains("findings") ? Json() : record_.json();
  }

 private:
  /// A run whose faults have ended all servers demands durability already, unless only the user's
  /// own check knows what it demands.
  AuditPlan::Restart HowToRestart() const {
    if (plan_.restart != AuditPlan::kUnknown) return plan_.restart;
    const Workload& workload = setup_.workload;
    const bool demands = workload.follows_promise || setup_.options.audit;
    if (demands && memory_.restart() != AuditPlan::kUnknown) return memory_.restart();
    return setup_.options.audit ? AuditPlan::kStop : AuditPlan::kNever;
  }

  /// Repeats the command while the node is not ready, and a few times if it fails. With `dump`, its
  /// output must be one.
  asio::awaitable<AuditAnswer> Ask(const AuditCommand& command, Node& node, Dump* dump) {
    AuditPace pace;
    for (int failures = 0;;) {
      AuditAnswer answer = co_await command(node, stop_);
      try {
        if (answer.kind == AuditAnswer::kDone && dump != nullptr) *dump = ParseDump(answer.output);
      } catch (const std::runtime_error& error) {
        answer = {AuditAnswer::kFailed, "", error.what()};
      }
      if (dump != nullptr) ignored_.paths.merge(dump->transient);
      const bool again =
          answer.kind == AuditAnswer::kFailed
              ? ++failures < kAttemptsOfCommand
              : answer.kind == AuditAnswer::kNotReady && pace.waited() < plan_.patience;
      if (!again || stop_()) co_return answer;
      co_await pace.Pause();
    }
  }

  /// Nodes that give the same reason are named together.
  void NoteUnchecked(const std::string& what, const std::map<std::string, AuditAnswer>& answers) {
    std::map<std::pair<std::string, bool>, std::vector<std::string>> nodes;
    for (const auto& [node, answer] : answers) {
      nodes[{answer.words, answer.kind != AuditAnswer::kNotOffered}].push_back(node);
    }
    for (const auto& [reason, names] : nodes) {
      const auto note = reason.second ? &AuditRecord::Unfinished : &AuditRecord::NotOffered;
      (record_.*note)(what + " of " + Join(names), reason.first);
    }
  }

  /// A node without a dump is not asked again.
  asio::awaitable<Dumps> DumpNodes(bool restarted) {
    Dumps dumps;
    std::map<std::string, AuditAnswer> failures;
    const std::function<asio::awaitable<void>(Node&)> ask =
        [&](Node& node) -> asio::awaitable<void> {
      if (left_out_.contains(node.name())) co_return;
      Dump dump;
      const AuditAnswer answer = co_await Ask(plan_.dump, node, &dump);
      if (answer.kind == AuditAnswer::kDone) {
        dumps[node.name()] = std::move(dump);
      } else {
        failures[node.name()] = answer;
        left_out_.insert(node.name());
      }
    };
    co_await ForEachNode(setup_.cluster, ask);
    NoteUnchecked(restarted ? "the restart" : "the data", failures);
    co_return dumps;
  }

  /// Returns whether the dumps are at rest. `twice`: they must repeat, even if they agree.
  asio::awaitable<bool> CompareReplicas(bool twice) {
    std::map<std::string, double> goals, lagged;
    AuditPace pace;
    int64_t still_since = 0;
    for (bool first = true; !stop_(); first = false) {
      Dumps dumps = co_await DumpNodes(false);
      const Differences changes = ChangesOfNodes(dumps_, dumps, ignored_);
      dumps_ = std::move(dumps);
      const bool changed = first || !changes.empty();
      const ReplicaView now = LookAtReplicas(dumps_, ignored_, changed, &goals);
      if (now.differences.empty() && (!changed || !twice || dumps_.empty())) {
        if (now.replicated && !twice) {
          record_.Passed("the replicas on " + Join(NodesIn(dumps_)) + " agree on " +
                         CountOf(now.objects, "object"));
        }
        co_return true;
      }
      if (changed || std::exchange(lagged, now.lagging) != now.lagging) {
        still_since = pace.waited();
        if (still_since > limit_) {
          const std::string what = changes.empty() ? "a replica" : changes.front().path;
          record_.Unfinished("the data", what + " still changed after " + Duration(limit_));
          co_return false;
        }
      }
      const int64_t needed = !now.lagging.empty() ? for_lag_
                             : now.placed         ? std::min(plan_.patience, kPatienceWithoutLag)
                                                  : plan_.patience;
      if (pace.waited() - still_since >= needed) {
        ReportReplicas(now, needed);
        co_return true;
      }
      co_await pace.Pause();
    }
    co_return false;
  }

  void ReportReplicas(const ReplicaView& replicas, int64_t waited) {
    std::set<std::string> odd;
    for (const auto& [node, distance] : replicas.lagging) odd.insert(node);
    const bool stuck = !odd.empty();
    for (const CopyDifference& difference : replicas.differences) {
      if (!stuck) odd.insert(difference.others.begin(), difference.others.end());
    }
    const std::vector<std::string> nodes(odd.begin(), odd.end());
    const std::string why = "Every fault was healed, and no replica changed for " +
                            Duration(waited) + ". The dumps are in nodes/*/audit.";
    const std::string what = stuck ? "The data of " + Join(nodes) + " stays behind the others'"
                                   : "The data of " + Join(nodes) + " differs from the others'";
    Report(stuck ? "stuck-replica" : "diverged", what, why, nodes, replicas.differences);
  }

  /// A place that was reported would show up again in each later step.
  void Report(const std::string& anomaly, const std::string& what, const std::string& why,
              const std::vector<std::string>& nodes, const Differences& differences) {
    record_.Found(anomaly, what, why, nodes, differences);
    for (const CopyDifference& difference : differences) ignored_.paths.insert(difference.path);
    Keep(dumps_, "dump");
  }

  void Keep(const Dumps& dumps, const std::string& name) const {
    for (const auto& [node, dump] : dumps) {
      const std::filesystem::path folder = setup_.directory.path() / "nodes" / node / "audit";
      try {
        std::filesystem::create_directories(folder);
        WriteFile(folder / (name + ".jsonl"), Redact(dump.text));
      } catch (const std::exception& error) {
        phase_.recovery.warn(error.what());  // The finding stands without the file.
      }
    }
  }

  asio::awaitable<void> CheckIntegrity() {
    std::map<std::string, AuditAnswer> answers;
    const std::function<asio::awaitable<void>(Node&)> ask =
        [&](Node& node) -> asio::awaitable<void> {
      const AuditAnswer answer = co_await Ask(plan_.integrity, node, nullptr);
      answers[node.name()] = answer;
    };
    co_await ForEachNode(setup_.cluster, ask);
    std::vector<std::string> sound;
    for (const auto& [node, answer] : std::exchange(answers, {})) {
      if (answer.kind == AuditAnswer::kDone) {
        sound.push_back(node);
      } else if (answer.kind == AuditAnswer::kDamaged) {
        record_.Found("corrupt",
                      "The store's own integrity check fails on " + node + ".\n" + answer.words,
                      {node}, answer.words.substr(0, answer.words.find('\n')));
      } else {
        answers[node] = answer;
      }
    }
    if (!sound.empty()) record_.Passed("the store's integrity check passes on " + Join(sound));
    NoteUnchecked("the integrity", answers);
  }

  asio::awaitable<void> CompareBackups() {
    const std::optional<std::string> leader = co_await setup_.target.Leader();
    const std::string name = leader && dumps_.contains(*leader) ? *leader : dumps_.begin()->first;
    Node& node = **std::ranges::find_if(setup_.cluster.nodes(),
                                        [&name](const auto& one) { return one->name() == name; });
    const DumpedObjects original = dumps_.at(name).AllObjects();
    for (const auto& [kind, command] : plan_.backups) {
      const std::string backup = "backup \"" + kind + "\"";
      Dumps restored;
      const AuditAnswer answer = co_await Ask(command, node, &restored[name]);
      if (answer.kind == AuditAnswer::kDamaged) {
        record_.Found("backup-differs",
                      "The " + backup + " of " + name + " cannot be restored.\n" + answer.words,
                      {name});
        continue;
      }
      if (answer.kind != AuditAnswer::kDone) {
        NoteUnchecked("the " + backup, {{name, answer}});
        continue;
      }
      const DumpedObjects objects = restored[name].AllObjects();
      const Differences found =
          CompareCopies({{name, &original}, {"its backup", &objects}}, ignored_);
      if (found.empty()) {
        record_.Passed("the " + backup + " of " + name + " restores its data");
        continue;
      }
      Report("backup-differs", "The restored " + backup + " differs from " + name,
             "Both dumps are in nodes/" + name + "/audit.", {name}, found);
      Keep(restored, "backup-" + kind);
    }
  }

  /// Returns whether every node serves again.
  asio::awaitable<bool> Restart(AuditPlan::Restart how) {
    RecoveryPhase recovery = phase_.recovery;
    // Its warnings would blame a fault, and the record says the rest.
    recovery.warn = [this](const std::string& what) { setup_.directory.log().Write(what); };
    // A server may wait for its clients before it ends.
    if (how == AuditPlan::kStop) phase_.runner.CloseClients();
    const auto nodes = setup_.cluster.nodes();
    for (size_t turn = 0; turn < (plan_.rolling ? nodes.size() : 1) && !stop_(); ++turn) {
      const auto due = [&](const Node& node) { return !plan_.rolling || &node == &*nodes[turn]; };
      const std::function<asio::awaitable<void>(Node&)> end =
          [&](Node& node) -> asio::awaitable<void> {
        if (due(node) && how == AuditPlan::kKill) co_await node.Kill();
        if (due(node) && how != AuditPlan::kKill)
          co_await setup_.target.Stop(node, kTimeOfCleanStop);
      };
      setup_.directory.log().Write("audit: " + RestartWords(how) + " of " +
                                   (plan_.rolling ? nodes[turn]->name() : "all nodes"));
      co_await ForEachNode(setup_.cluster, end);
      const std::function<asio::awaitable<void>(Node&)> start =
          [&](Node& node) -> asio::awaitable<void> {
        if (due(node)) co_await setup_.target.Start(node);
      };
      co_await ForEachNode(setup_.cluster, start);
      const Recovery back = co_await AwaitRecovery(recovery);
      if (back.waited >= 0 && back.missing.empty()) continue;
      if (back.missing.empty() || !back.excuses.empty()) {
        record_.Unfinished("a restart", "not every node served again, which may need an operator");
        co_return false;
      }
      for (const auto& [node, seen] : back.missing) {
        record_.Found("did-not-recover",
                      node + " did not serve again within " + Duration(back.waited) + " after " +
                          RestartWords(how) + " at rest.\n" + seen,
                      {node});
      }
      co_return false;
    }
    co_return !stop_();
  }

  static std::string RestartWords(AuditPlan::Restart how) {
    return how == AuditPlan::kKill ? "a kill and restart" : "a clean restart";
  }

  void ReportRestart(AuditPlan::Restart how, Differences found, const Dumps& after,
                     const std::string& passed) {
    const size_t late = std::erase_if(
        found, [this](const CopyDifference& change) { return memory_.MayBeLateWrite(change); });
    if (late > 0) {
      record_.NotOffered(CountOf(late, "value"),
                         "a write of unknown outcome may have changed them");
    }
    if (found.empty()) {
      record_.Passed(passed + " after " + RestartWords(how));
      return;
    }
    Report("changed-by-restart", "The store was at rest, but " + RestartWords(how) + " changed it",
           kOfLastWrites, NodesIn(after), found);
    Keep(after, "after-restart");
  }

  asio::awaitable<void> CompareDumpsAcross(AuditPlan::Restart how) {
    const bool back = co_await Restart(how);
    if (!back) co_return;
    AuditPace pace;
    Dumps after;
    for (int64_t still_since = 0; !stop_();) {
      Dumps dumps = co_await DumpNodes(true);
      if (after.empty() || !ChangesOfNodes(after, dumps, ignored_).empty())
        still_since = pace.waited();
      after = std::move(dumps);
      if (after.empty()) co_return;
      Differences found = ChangesOfNodes(dumps_, after, ignored_);
      std::map<std::string, double> goals;
      const bool behind = plan_.position_restarts
                              ? !LookAtReplicas(after, ignored_, true, &goals).lagging.empty()
                              : SomeNodeIsBehind(dumps_, after);
      const int64_t needed = behind ? for_lag_ : plan_.patience;
      if (found.empty() || pace.waited() - still_since >= needed) {
        const size_t objects = after.begin()->second.AllObjects().size();
        ReportRestart(how, std::move(found), after,
                      after.size() > 1
                          ? "each of " + CountOf(after.size(), "node") + " has the same data"
                          : after.begin()->first + " has the same " + CountOf(objects, "object"));
        co_return;
      }
      if (still_since > limit_) {
        record_.Unfinished("the restart", found.front().path + " still changed");
        co_return;
      }
      co_await pace.Pause();
    }
  }

  /// The answers to the final reads stand in for a dump. They are filed under the first node.
  asio::awaitable<Dumps> ReadAsDumps() {
    Dumps dumps;
    Dump dump = co_await memory_.ReadAgain(phase_, setup_.options.concurrency);
    dumps[phase_.nodes.front()->name()] = std::move(dump);
    co_return dumps;
  }

  asio::awaitable<void> CompareReadsAcross(AuditPlan::Restart how) {
    if (!memory_.has_reads()) {
      record_.NotOffered("a restart", "there is no dump, and no final read to repeat");
      co_return;
    }
    AuditPace pace;
    Dumps first = co_await ReadAsDumps();
    if (memory_.drains()) first = co_await ReadAsDumps();  // The last writes have left something.
    while (plan_.reads_may_lag && pace.waited() < kLongestLag && !stop_()) {
      co_await pace.Pause();
      first = co_await ReadAsDumps();
    }
    dumps_ = co_await ReadAsDumps();
    DumpedObjects& wanted = dumps_.begin()->second.shards[""].objects;
    KeepSettledAnswers(first.begin()->second.shards.at("").objects, &wanted);
    if (wanted.empty()) {
      record_.Unfinished("a restart", "no final read gave the same answer twice");
      co_return;
    }
    const bool back = co_await Restart(how);
    if (!back) co_return;
    const int64_t for_reads = memory_.drains() ? 0 : kPatienceWithoutLag;
    const int64_t patience = plan_.reads_may_lag ? plan_.patience : for_reads;
    pace = AuditPace();
    for (int64_t unanswered_until = 0; !stop_();) {
      co_await pace.Pause();
      const Dumps after = co_await ReadAsDumps();
      const DumpedObjects& now = after.begin()->second.shards.at("").objects;
      const auto answered = static_cast<size_t>(std::ranges::count_if(
          wanted, [&now](const auto& read) { return now.contains(read.first); }));
      const bool all = answered == wanted.size();
      if (!all) unanswered_until = pace.waited();
      Differences found = ChangedAnswers(wanted, now);
      const bool settled = all && (found.empty() || pace.waited() - unanswered_until >= patience);
      if (!settled && pace.waited() < limit_) continue;
      if (!all) {
        record_.Unfinished(CountOf(wanted.size() - answered, "final read"),
                           "no answer came after a restart");
      }
      if (answered > 0) {
        ReportRestart(how, std::move(found), after,
                      CountOf(answered, "final read") + " gave the same answer");
      }
      co_return;
    }
  }

  const AuditPlan& plan_;
  const TestSetup& setup_;
  const RunMemory& memory_;
  const LastPhase& phase_;
  const std::function<bool()> stop_;
  const int64_t limit_;    // nanoseconds for a store that makes progress
  const int64_t for_lag_;  // and for a node that makes none, but knows that it is behind
  Ignored ignored_;
  AuditRecord record_;
  Dumps dumps_;  // the last ones before the restart
  std::set<std::string> left_out_;
  bool at_rest_ = true;
};

asio::awaitable<void> Audit::BeforeLastWrites(const LastPhase& phase, TestOutcome* outcome) {
  // The shrinker plays many lists of requests in one run. A list that keeps a node from becoming
  // ready must not hide what the others have done.
  const bool shrinking = !setup_.options.requests.empty();
  if (HasFailedOtherwise(*outcome, shrinking) || *phase.recovery.give_up) co_return;
  const std::string why_not = WhyNoAudit(setup_, phase, outcome->recovery);
  if (why_not.empty()) {
    steps_ = std::make_shared<AuditSteps>(plan_, setup_, memory_, phase, outcome->interrupted);
    co_await steps_->Look();
    outcome->audit = steps_->Record();
  } else if (plan_.dump || setup_.options.audit) {
    AuditRecord record;
    record.NotOffered("the stored data", why_not);
    outcome->audit = record.json();
  }
}

asio::awaitable<void> Audit::AfterLastWrites(const LastPhase& phase, TestOutcome* outcome) {
  const std::shared_ptr<AuditSteps> steps = std::move(steps_);
  if (steps && !HasFailedOtherwise(*outcome) && !*phase.recovery.give_up) {
    co_await steps->RestoreAndRestart();
    outcome->audit = steps->Record();
  }
  if (!outcome->audit.contains("failed")) co_return;
  for (const Json& what : outcome->audit["failed"]) {
    phase.recovery.warn("the audit could not check " + what.get<std::string>());
  }
}

}  // namespace cleave
