// See audit_steps.h. A difference counts only if it has stood still: lag is not divergence. What
// could not be read is unfinished, and never a difference.
#include "harness/controller/phases/audit/audit_steps.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/controller/phases/audit/audit_haste.h"
#include "harness/controller/phases/audit/audit_pace.h"
#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/audit/left_out.h"
#include "harness/controller/phases/audit/reads_at_rest.h"
#include "harness/controller/phases/audit/replicas.h"
#include "harness/controller/phases/audit/restart_at_rest.h"
#include "harness/controller/phases/audit/waking_write.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/live/replica_nodes.h"

namespace cleave {
namespace {

using Differences = std::vector<CopyDifference>;

/// For copies that have applied the same log.
constexpr int64_t kPatienceWithoutLag = 3 * kSecond;
constexpr int kAttemptsOfCommand = 3;
constexpr char kOfLastWrites[] = "The data includes Cleave's last writes, which the history lacks.";

class StepsOnStore : public AuditSteps {
 public:
  StepsOnStore(const AuditPlan& plan, const TestSetup& setup, const RunMemory& memory,
               const LastPhase& phase, const bool& interrupted)
      : plan_(plan),
        setup_(setup),
        memory_(memory),
        phase_(phase),
        stop_([&phase, &interrupted] { return interrupted || *phase.recovery.give_up; }),
        limit_(std::max(phase.recovery.limit, 2 * plan.patience)),
        for_lag_(std::min(limit_, 6 * plan.patience)),
        left_out_(plan.local, plan.patience) {}

  asio::awaitable<void> Look() override {
    if (plan_.dump) at_rest_ = co_await CompareReplicas(false);
    if (!UnfinishedOfAudit(record_.json()).empty()) record_.NoDump();
    if (at_rest_ && !dumps_.empty() && !record_.json().contains("findings")) RequireData();
    if (plan_.integrity) co_await CheckIntegrity();
  }

  asio::awaitable<void> RestoreAndRestart(std::string why_not) override {
    if (HasteOfAudits() < plan_.patience && record_.json().contains("findings")) co_return;
    const bool asked = setup_.options.audit;
    const AuditPlan::Restart restart = HowToRestart(plan_, setup_, memory_.restart());
    const bool backups = !plan_.backups.empty() && (asked || setup_.cluster.nodes().size() == 1);
    if (asked && restart == AuditPlan::kNever)
      record_.NotOffered("a restart", "the store does not survive one");
    if (!at_rest_ || (!backups && restart == AuditPlan::kNever)) co_return;
    if (!why_not.empty()) {
      if (backups) record_.NotOffered("the backups", why_not);
      if (restart != AuditPlan::kNever) record_.NotOffered("a restart", why_not);
      co_return;
    }
    if (!dumps_.empty()) at_rest_ = co_await CompareReplicas(true);
    if (!at_rest_) co_return;
    left_out_.AddPatterns(plan_.not_kept);
    if (backups && !dumps_.empty()) co_await CompareBackups();
    if (restart == AuditPlan::kNever) co_return;
    if (dumps_.empty() && !setup_.options.check.empty()) {
      co_await Restart(restart);  // The user's check then looks at the data.
    } else if (dumps_.empty()) {
      co_await CompareReadsAcross(restart);
    } else {
      const bool back = co_await Restart(restart);
      if (!back) co_return;
      co_await CompareDumpsAcross(restart);
      co_await Serves(restart);  // Only now, because a read may change what a dump shows.
    }
  }

  std::string WaitsFor() const override {
    return waits_for_ +
           (asked_.empty() ? "" : Format(", from {}", Join({asked_.begin(), asked_.end()})));
  }

  Json Record() const override {
    if (stop_() && !record_.json().contains("findings")) return nullptr;
    AuditRecord record = record_;
    left_out_.Note(dumps_, &record);
    record.Judged(shows_data_ && record.json().contains("passed"));
    Json json = record.json();
    if (json.is_null() || dumps_.size() < 2) return json;
    json[kSettledMs] = settled_ / kMillisecond;
    json[kPatienceMs] = plan_.patience / kMillisecond;
    return json;
  }

 private:
  /// Dumps that agree on nothing prove nothing.
  void RequireData() {
    const DumpedObjects compared = left_out_.Compared(dumps_);
    shows_data_ = plan_.only_check ? memory_.ShowsRequests(compared) : !compared.empty();
    if (shows_data_) return;
    const bool empty = std::ranges::all_of(dumps_, [](const auto& node) {
      return node.second.transient.empty() && node.second.AllObjects().empty();
    });
    if (compared.empty() && left_out_.has_restless()) {
      record_.Unfinished("the data", "all of it kept changing");
      at_rest_ = false;
    } else if (plan_.only_check) {
      record_.NotOffered("what the requests have written", "no dump shows any of it");
    } else if (empty && memory_.MustHoldData()) {
      record_.Unfinished("the data", "every dump is empty, although writes were acknowledged");
      at_rest_ = false;
    } else if (empty) {
      record_.NotOffered("the data", "every dump is empty");
    }
  }

  /// Repeats the command while the node is not ready, and a few times if it fails. With `dump`, its
  /// output must be one.
  asio::awaitable<AuditAnswer> Ask(const AuditCommand& command, Node& node, Dump* dump,
                                   KnownDumpLines* known = nullptr) {
    AuditPace pace;
    for (int failures = 0;;) {
      asked_.insert(node.name());
      AuditAnswer answer = co_await command(node, stop_);
      asked_.erase(node.name());
      try {
        if (answer.kind == AuditAnswer::kDone && dump != nullptr)
          *dump = ParseDump(answer.output, known);
      } catch (const std::runtime_error& error) {
        answer = {AuditAnswer::kFailed, "", error.what()};
      }
      const bool again =
          answer.kind == AuditAnswer::kFailed
              ? ++failures < kAttemptsOfCommand
              : answer.kind == AuditAnswer::kNotReady && pace.elapsed() < plan_.patience;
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
      (record_.*note)(Format("{} of {}", what, Join(names)), reason.first);
    }
  }

  void ReportDamage(const std::string& what, const std::string& node, const AuditAnswer& answer) {
    record_.Found("corrupt", Format("{}.\n{}", what, answer.words), {node},
                  WhatHappened(answer.words));
  }

  /// A node without a dump is not asked again.
  asio::awaitable<Dumps> DumpNodes(bool restarted) {
    Dumps dumps;
    std::map<std::string, AuditAnswer> failures;
    KnownDumpLines lines;
    KnownDumpLines* const known = setup_.cluster.nodes().size() > 1 ? &lines : nullptr;
    const std::function<asio::awaitable<void>(Node&)> ask =
        [&](Node& node) -> asio::awaitable<void> {
      if (without_dump_.contains(node.name())) co_return;
      Dump dump;
      AuditAnswer answer = co_await Ask(plan_.dump, node, &dump, known);
      if (answer.kind == AuditAnswer::kDone) {
        dumps[node.name()] = std::move(dump);
        co_return;
      }
      without_dump_.insert(node.name());
      if (answer.kind == AuditAnswer::kDamaged) {
        ReportDamage(Format("The dump of {} reports damaged data", node.name()), node.name(),
                     answer);
        co_return;
      }
      // A node that has given a dump offers one.
      if (dumps_.contains(node.name())) answer.kind = AuditAnswer::kFailed;
      failures[node.name()] = answer;
    };
    co_await ForAllButRouters(setup_, ask);
    left_out_.TakeTransient(dumps);
    NoteUnchecked(restarted ? "the restart" : "the data", failures);
    co_return dumps;
  }

  /// Returns whether the dumps are at rest. `twice`: they must repeat, even if they agree.
  asio::awaitable<bool> CompareReplicas(bool twice) {
    waits_for_ = "dumps that agree";
    std::map<std::string, double> goals, lagged;
    AuditPace pace;
    int64_t still_since = 0;
    for (bool first = true; !stop_(); first = false) {
      Dumps dumps = co_await DumpNodes(false);
      const Differences changes = left_out_.ChangesBetween(dumps_, dumps, clock_.elapsed());
      dumps_ = std::move(dumps);
      const bool changed = first || !changes.empty();
      const ReplicaView now = LookAtReplicas(dumps_, left_out_.ignored(), changed, &goals);
      if (!first && changed) settled_ = std::max(settled_, pace.elapsed());
      if (now.differences.empty() && (!changed || !twice || dumps_.empty())) {
        if (now.objects > 0 && !twice) {
          record_.Passed(Format("the replicas on {} agree on {}", Join(NodesIn(dumps_)),
                                CountOf(now.objects, "object")));
        }
        co_return true;
      }
      const bool progress = changed || lagged != now.lagging;
      lagged = now.lagging;
      if (progress) {
        still_since = pace.waited();
        if (!first && pace.elapsed() > limit_) {
          const std::string what = changes.empty() ? "a replica" : changes.front().path;
          record_.Unfinished("the data",
                             Format("{} still changed after {}", what, Duration(pace.elapsed())));
          co_return false;
        }
      }
      const int64_t patience = std::min(plan_.patience, HasteOfAudits());
      const int64_t needed = !now.lagging.empty() ? for_lag_
                             : now.placed         ? std::min(patience, kPatienceWithoutLag)
                                                  : patience;
      if (pace.waited() - still_since >= needed) {
        ReportReplicas(now, needed);
        co_return true;
      }
      if (pace.waited() - still_since >= plan_.patience / 2) {
        const bool reported = co_await ReportNodeAhead(now, plan_.patience / 2);
        if (reported) co_return true;
      }
      co_await pace.Pause();
    }
    co_return false;
  }

  /// In a store of one group, nobody can have committed what the leader and all other nodes lack.
  asio::awaitable<bool> ReportNodeAhead(const ReplicaView& replicas, int64_t waited) {
    std::vector<std::string> ahead = NodesIn(dumps_);
    std::erase_if(ahead, [&](const std::string& node) { return replicas.lagging.contains(node); });
    const bool grouped = setup_.view && setup_.view->groups().shape().grouped();
    if (grouped || ahead.size() != 1 || replicas.lagging.size() < 2) co_return false;
    const std::optional<std::string> leader = co_await setup_.target.Leader();
    if (!leader || !replicas.lagging.contains(*leader)) co_return false;
    Report("diverged", Format("{} has applied what the others never committed", ahead[0]),
           Format("It is ahead of the leader {}. No fault was active, and the difference stood "
                  "still for {}. The dumps are in nodes/*/audit.",
                  *leader, Duration(waited)),
           ahead, replicas.differences);
    co_return true;
  }

  void ReportReplicas(const ReplicaView& replicas, int64_t waited) {
    std::set<std::string> odd;
    for (const auto& [node, distance] : replicas.lagging) odd.insert(node);
    const bool stuck = !odd.empty();
    for (const CopyDifference& difference : replicas.differences) {
      if (!stuck) odd.insert(difference.others.begin(), difference.others.end());
    }
    const std::vector<std::string> nodes(odd.begin(), odd.end());
    std::string why = Format(
        "No fault was active, and the difference stood still for {}. The dumps are in "
        "nodes/*/audit.",
        Duration(waited));
    const std::string& object = replicas.differences.front().object;
    for (const auto& [node, dump] : dumps_) {
      if (dump.transient.contains(object)) why += Format(" On {}, this object is transient.", node);
    }
    // The sentence names one object, in which some of these nodes may be right.
    const bool always_them = std::ranges::all_of(replicas.differences, [&](const auto& one) {
      return std::ranges::is_permutation(one.others, nodes);
    });
    const std::string what = stuck ? Format("The data of {} stays behind the others'", Join(nodes))
                             : always_them
                                 ? Format("The data of {} differs from the others'", Join(nodes))
                                 : "The replicas differ";
    Report(stuck ? "stuck-replica" : "diverged", what, why, nodes, replicas.differences);
  }

  void Report(const std::string& anomaly, const std::string& what, const std::string& why,
              const std::vector<std::string>& nodes, const Differences& differences) {
    record_.Found(anomaly, what, why, nodes, differences);
    for (const CopyDifference& difference : differences) left_out_.AddReported(difference.path);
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
    waits_for_ = "the integrity check";
    std::map<std::string, AuditAnswer> answers;
    const std::function<asio::awaitable<void>(Node&)> ask =
        [&](Node& node) -> asio::awaitable<void> {
      const AuditAnswer answer = co_await Ask(plan_.integrity, node, nullptr);
      answers[node.name()] = answer;
    };
    co_await ForAllButRouters(setup_, ask);
    std::vector<std::string> sound;
    for (const auto& [node, answer] : std::exchange(answers, {})) {
      if (answer.kind == AuditAnswer::kDone) {
        sound.push_back(node);
      } else if (answer.kind == AuditAnswer::kDamaged) {
        ReportDamage(Format("The store's own integrity check fails on {}", node), node, answer);
      } else {
        answers[node] = answer;
      }
    }
    if (!sound.empty())
      record_.Passed(Format("the store's integrity check passes on {}", Join(sound)));
    NoteUnchecked("the integrity", answers);
  }

  asio::awaitable<void> CompareBackups() {
    waits_for_ = "a restored backup";
    const std::optional<std::string> leader = co_await setup_.target.Leader();
    const std::string name = leader && dumps_.contains(*leader) ? *leader : dumps_.begin()->first;
    Node& node = **std::ranges::find_if(setup_.cluster.nodes(),
                                        [&name](const auto& one) { return one->name() == name; });
    const DumpedObjects original = dumps_.at(name).AllObjects();
    for (const auto& [kind, command] : plan_.backups) {
      const std::string backup = Format("backup \"{}\"", kind);
      Dumps restored;
      const AuditAnswer answer = co_await Ask(command, node, &restored[name]);
      if (answer.kind == AuditAnswer::kDamaged) {
        record_.Found("backup-differs",
                      Format("The {} of {} cannot be restored.\n{}", backup, name, answer.words),
                      {name});
        continue;
      }
      if (answer.kind != AuditAnswer::kDone) {
        NoteUnchecked(Format("the {}", backup), {{name, answer}});
        continue;
      }
      left_out_.TakeTransient(restored);  // Time has passed since the node's dump.
      const DumpedObjects objects = restored[name].AllObjects();
      const Differences found =
          CompareCopies({{name, &original}, {"its backup", &objects}}, left_out_.ignored());
      if (found.empty()) {
        record_.Passed(Format("the {} of {} restores its data", backup, name));
        continue;
      }
      Report("backup-differs", Format("The restored {} differs from {}", backup, name),
             Format("Both dumps are in nodes/{}/audit.", name), {name}, found);
      Keep(restored, "backup-" + kind);
    }
  }

  /// Returns whether every node serves again.
  asio::awaitable<bool> Restart(AuditPlan::Restart how) {
    waits_for_ = "the same data after a restart";
    return RestartAtRest({setup_, phase_, how, plan_.rolling}, stop_, &record_);
  }

  asio::awaitable<bool> Serves(AuditPlan::Restart how) {
    return RequireService({setup_, phase_, how, plan_.rolling}, stop_, &record_);
  }

  void ReportRestart(AuditPlan::Restart how, Differences found, const Dumps& after,
                     const std::string& passed) {
    const size_t late = memory_.late_writes().Excuse(&found);
    if (late > 0) {
      record_.NotOffered(CountOf(late, "object"),
                         "a write of unknown outcome may explain the change");
    }
    if (found.empty()) {
      record_.Passed(Format("{} after {}", passed, RestartWords(how)));
      return;
    }
    const char* const what = plan_.dump ? " changed it" : " changed its answer";
    Report("changed-by-restart", Format("The store was at rest, but {}{}", RestartWords(how), what),
           kOfLastWrites, NodesIn(after), found);
    Keep(after, "after-restart");
  }

  asio::awaitable<void> CompareDumpsAcross(AuditPlan::Restart how) {
    AuditPace pace;
    Dumps after;
    Differences asleep;  // before the first waking write
    bool awake = !setup_.workload.write_again;
    for (int64_t still_since = 0, writes = 0; !stop_();) {
      Dumps dumps = co_await DumpNodes(true);
      const bool changed = !left_out_.ChangesBetween(after, dumps, clock_.elapsed()).empty();
      if (after.empty() || changed) still_since = pace.waited();
      after = std::move(dumps);
      if (after.empty()) co_return;
      Differences found = ChangesOfNodes(dumps_, after, left_out_.ignored());
      if (!asleep.empty()) found = ChangesDespiteWrite(asleep, found);
      if (!found.empty() && !awake && pace.waited() - still_since >= plan_.patience / 3) {
        if (asleep.empty()) left_out_.ForgetUnrest();
        if (asleep.empty()) asleep = found;
        awake = co_await SendWakingWrite(phase_, &writes);
        if (awake) still_since = pace.waited();
      }
      std::map<std::string, double> goals;
      const bool behind =
          plan_.position_restarts
              ? !LookAtReplicas(after, left_out_.ignored(), true, &goals).lagging.empty()
              : SomeNodeIsBehind(dumps_, after);
      const int64_t needed = behind ? for_lag_ : plan_.patience;
      if (found.empty() || pace.waited() - still_since >= needed) {
        if (found.empty() && shows_data_ && left_out_.Compared(dumps_).empty()) {
          record_.Unfinished("the restart", "no object was left to compare");
          co_return;
        }
        const size_t objects = left_out_.Compared(after).size();
        ReportRestart(how, std::move(found), after, WordsOfSameData(after, objects));
        co_return;
      }
      if (changed && pace.elapsed() > limit_) {
        record_.Unfinished("the restart", Format("{} still changed", found.front().path));
        co_return;
      }
      co_await pace.Pause();
    }
  }

  asio::awaitable<void> CompareReadsAcross(AuditPlan::Restart how) {
    dumps_ = co_await ReadsAtRest(memory_, phase_, plan_, stop_, &record_);
    if (dumps_.empty()) co_return;
    const DumpedObjects& wanted = dumps_.begin()->second.shards.at("").objects;
    const bool back = co_await Restart(how);
    if (!back) co_return;
    const bool serves = co_await Serves(how);
    if (!serves) co_return;
    const int64_t for_reads = memory_.drains() ? 0 : kPatienceWithoutLag;
    const int64_t patience = plan_.reads_may_lag && !memory_.drains() ? limit_ : for_reads;
    AuditPace pace;
    for (int64_t unanswered_until = 0; !stop_();) {
      co_await pace.Pause();
      const Dumps after = co_await ReadAsDumps(memory_, phase_);
      const DumpedObjects& now = after.begin()->second.shards.at("").objects;
      const auto answered = static_cast<size_t>(std::ranges::count_if(
          wanted, [&now](const auto& read) { return now.contains(read.first); }));
      const bool all = answered == wanted.size();
      if (!all) unanswered_until = pace.waited();
      Differences found = ChangedAnswers(wanted, now);
      const bool settled = all && (found.empty() || pace.waited() - unanswered_until >= patience);
      if (!settled && pace.waited() < limit_) continue;
      // RequireService cannot ask a store whose reads change it.
      if (answered == 0 && setup_.target.MustRecover(*phase_.nodes.front())) {
        record_.Found("did-not-recover",
                      Format("No final read was answered within {} after {} at rest.",
                             Duration(limit_), RestartWords(how)),
                      {});
      } else if (!all) {
        record_.Unfinished(CountOf(wanted.size() - answered, "final read"),
                           "no answer came after a restart");
      }
      if (answered > 0) {
        ReportRestart(how, std::move(found), after,
                      Format("{} gave the same answer", CountOf(answered, "final read")));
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
  const AuditPace clock_;
  LeftOut left_out_;
  Dumps dumps_;  // the last ones before the restart
  std::set<std::string> without_dump_;
  int64_t settled_ = 0;  // nanoseconds until the dumps last changed
  bool at_rest_ = true, shows_data_ = false;
  std::string waits_for_;
  std::set<std::string> asked_;  // the nodes whose commands run now
};

}  // namespace

std::shared_ptr<AuditSteps> StepsOfAudit(const AuditPlan& plan, const TestSetup& setup,
                                         const RunMemory& memory, const LastPhase& phase,
                                         const bool& interrupted) {
  return std::make_shared<StepsOnStore>(plan, setup, memory, phase, interrupted);
}

}  // namespace cleave
