// Watches what the nodes tell of their state, records each change, and checks the invariants of
// replication at once: see docs/invariants.md. Terms go into the history. Positions and states go
// into a file of their own, because they change with every write.
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/controller/parts/parts.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/live/replica_nodes.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/server_logs.h"
#include "harness/run/spawn.h"
#include "harness/verdict/position_check.h"
#include "harness/verdict/rule_check.h"
#include "harness/verdict/term_check.h"
#include "targets/described/facts/fact_leaders.h"
#include "targets/described/facts/fact_pace.h"

namespace cleave {
namespace {

using WatchClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kBetweenLooksAtLogs{50};
/// After a stall, its thread and those that waited for the logger write in any order. Their time
/// is counted in looks, which a busy machine delays too.
constexpr int kLooksAfterStall = 6;

class ReplicaWatch : public RunPart, public std::enable_shared_from_this<ReplicaWatch> {
 public:
  ReplicaWatch(const TestSetup& setup, std::shared_ptr<const FactTeller> teller)
      : setup_(setup), teller_(std::move(teller)) {
    // Two builds need not compute the same digests.
    for (FactSource& source : sources_) {
      if (setup.options.upgrade_flags.empty()) break;
      for (FactPosition& position : source.positions) position.values.clear();
    }
    for (const FactSource& source : sources_) {
      paces_.try_emplace(&source, source, setup.options.running);
    }
  }

  asio::awaitable<void> BeforeClients() override {
    setup_.target.ReportTermsTo(recorder_);
    if (sources_.empty()) co_return;
    const GroupTeller* const groups = setup_.target.group_teller();
    if (groups != nullptr && groups->ListsMembers()) co_await setup_.view->groups().Ask();
    file_.open(setup_.directory.path() / kFactsFile);
    for (const FactSource& source : sources_) {
      if (!source.rules.Names().empty()) WriteForRules(LineOfRules(source.field, source.rules));
    }
    const auto executor = co_await asio::this_coro::executor;
    for (const FactSource& source : sources_) {
      if (source.ask.empty()) continue;
      for (Node* node : ReplicaNodes(setup_, NodesWithClients(setup_))) {
        Spawn(executor, "the watch of a replica", KeepAsking(shared_from_this(), *node, source));
      }
    }
    for (const auto& node : setup_.cluster.nodes()) {
      if (!nodes_.contains(node.get()))
        nodes_[node.get()].logs = ServerLogs(node->log_directory(), "");
    }
    Spawn(executor, "the watch of the logs", KeepReading(shared_from_this()));
  }

  void ServerStarts(const Node& node, const Program& program) override {
    if (sources_.empty()) return recorder_->NoteRestart(node.name());
    Watched& watched = nodes_[&node];
    ReadLog(node, watched, true);
    watched.unordered_looks = 0;
    watched.logs = ServerLogs(node.log_directory(), program.log);
    if (watched.life++ == 0) return;
    recorder_->NoteRestart(node.name());
    ForgetClaimOf(node);
    if (!std::ranges::all_of(sources_, &FactSource::stores_votes)) {
      recorder_->NoteLostVotes(node.name());
    }
  }

  void Take(const Event& event, RunPhase) override {
    if (event.process != kNemesis) return;
    epoch_ = WatchClock::now() - std::chrono::nanoseconds(event.time);
    const std::optional<Anomaly> found = terms_.Take(event.f, event.type, event.value, event.time);
    if (found && (event.value.contains("from") || !terms_.DoubtsProbe())) Violated(*found);
    if (event.f == "phase" && TextAt(event.value, "phase") == "final") asks_ = false;
    if (event.f != "start-command" && event.f != "stop-command") return;
    // The user's command may restart any server, at any time until it is healed.
    may_restart_ = event.f == "start-command" || event.type == EventType::kInvoke;
    for (auto& [node, watched] : nodes_) ++watched.life;
  }
  void TakeMark(const Event& event) override { Take(event, RunPhase::kMain); }

  /// The replicas have come to rest, so now they are most likely at one position.
  asio::awaitable<void> AtRest(const LastPhase&, Rest rest, TestOutcome*) override {
    if (rest != kBeforeLastWrites) co_return;
    for (const FactSource& source : sources_) {
      for (Node* node : ReplicaNodes(setup_, NodesWithClients(setup_))) {
        if (source.ask.empty() || !paces_.at(&source).Asks(node->name())) continue;
        if (node->Running()) co_await Ask(*node, source);
      }
    }
  }

  /// What a user does to a held store is no fault of the store.
  bool AtViolation(const std::string&) override {
    if (setup_.options.on_failure == "hold") asks_ = reads_ = false;
    return false;
  }

  void BeforeStop() override {
    for (auto& [node, watched] : nodes_) ReadLog(*node, watched, false);
    asks_ = reads_ = false;
    if (!file_.is_open()) return;
    std::vector<FactGap> gaps = reader_.Gaps();
    for (const auto& [source, pace] : paces_) {
      if (pace.gave_up())
        gaps.push_back({source->field, "it was given up, as its answers were of no use"});
    }
    for (const FactGap& gap : gaps) file_ << DumpJson(ToJson(gap)) << '\n';
    const std::vector<std::string> roles = reader_.RolesWithoutLeader();
    if (!roles.empty()) recorder_->NoteRoles(roles);
    if (!file_.flush()) throw std::runtime_error("cannot write the facts");
    file_.close();
  }

  /// See FaultContext::delays_log.
  void NoteDelayOfLog(const Node& node) {
    if (!sources_.empty()) nodes_[&node].unordered_looks = kLooksAfterStall;
  }

 private:
  struct Watched {
    uint64_t life = 0;  // see PositionFact
    uint64_t ready_life = 0;  // the last one in which its server was seen to be ready
    ServerLogs logs;
    int unordered_looks = 0;  // at the logs, until their order is the server's own again
    std::map<std::pair<TermStream, std::string>, Json> positions;  // the last fact of each kind
    std::map<std::pair<TermStream, std::string>, Json> states;     // the same of each source
  };

  static asio::awaitable<void> KeepAsking(std::shared_ptr<ReplicaWatch> self, Node& node,
                                          const FactSource& source) {
    asio::steady_timer timer(co_await asio::this_coro::executor);
    FactPace& pace = self->paces_.at(&source);
    while (self->asks_ && pace.Asks(node.name())) {
      const WatchClock::time_point began = WatchClock::now();
      ProbeAnswer::Kind kind = ProbeAnswer::kFailed;
      if (node.Running() && !node.Paused()) kind = co_await self->Ask(node, source);
      const WatchClock::time_point now = WatchClock::now();
      // The silence of a node that a fault has stopped says nothing about the question's cost.
      const bool stopped = !self->asks_ || !node.Running() || node.Paused();
      timer.expires_at(stopped ? source.NextQuestion(now, {})
                               : pace.Take(node.name(), kind, now, now - began));
      co_await timer.async_wait(asio::use_awaitable);
    }
  }

  static asio::awaitable<void> KeepReading(std::shared_ptr<ReplicaWatch> self) {
    asio::steady_timer timer(co_await asio::this_coro::executor);
    while (self->reads_) {
      for (auto& [node, watched] : self->nodes_) {
        self->ReadLog(*node, watched, false);
        if (watched.unordered_looks > 0 && !node->Paused()) --watched.unordered_looks;
        if (!node->Running()) self->ForgetClaimOf(*node);
      }
      timer.expires_after(kBetweenLooksAtLogs);
      co_await timer.async_wait(asio::use_awaitable);
    }
  }

  asio::awaitable<ProbeAnswer::Kind> Ask(Node& node, const FactSource& source) {
    Watched& watched = nodes_[&node];
    const uint64_t life = watched.life;
    const int64_t question = ++questions_[{&node, &source}];
    const ProbeAnswer first = co_await teller_->AskForFacts(node, source);
    const bool confirms = !source.one_moment && !source.ValuesOfAnswer(first).empty();
    ProbeAnswer second;
    if (confirms) second = co_await teller_->AskForFacts(node, source);
    const ProbeAnswer& again = confirms ? second : first;
    // Of two questions that overlap, the one that ends later may have the older answer.
    const bool outdated = life != watched.life || question != questions_[{&node, &source}];
    if (outdated || !reads_) co_return again.kind;

    ToldFacts told = reader_.TakeAnswers(node.name(), source, first, again);
    const Json state = std::exchange(told.state, nullptr);
    Record(node, told, false);
    const bool loading =
        life > 1 && watched.ready_life != life && source.rules.MayBeUnloaded(state);
    told.state = state;
    if ((first.yes() || first.kind == ProbeAnswer::kUnusable) && !loading) {
      RecordAskedState(node, source, told, source.ValuesOfAnswer(first));
    } else if (loading && first.answered()) {
      // Only an answer after that of the probe is known to be from a server that is ready.
      const bool ready = co_await setup_.target.Ready(node);
      if (ready) watched.ready_life = life;
    }
    // Others may restart a running store, and only its silence shows that.
    if (setup_.options.running && !again.answered()) {
      ++watched.life;
      recorder_->NoteRestart(node.name());
    }
    if (!again.yes() && again.kind != ProbeAnswer::kUnusable) co_return again.kind;
    co_return told.empty() ? ProbeAnswer::kUnusable : ProbeAnswer::kYes;
  }

  void ReadLog(const Node& node, Watched& watched, bool ended) {
    const auto of_log = [](const FactSource& source) { return source.log != nullptr; };
    if (!reads_ || std::ranges::none_of(sources_, of_log)) return;
    const bool delayed = watched.unordered_looks > 0;
    watched.logs.Read(ended, [&](const ServerLogLine& line) {
      for (const ToldFacts& told : reader_.TakeLine(node.name(), line.file, line.text, delayed)) {
        Record(node, told, node.site().remote);
      }
    });
  }

  void ForgetClaimOf(const Node& node) const {
    if (FactLeaders* leaders = teller_->leaders()) leaders->Forget(node.name());
  }

  /// Facts that name no group are about that of their node, because each group has its own terms.
  std::string OnlyGroupOf(const Node& node) const {
    const StoreShape shape = ListedShape(setup_);
    const ReplicaGroup* const group = shape.GroupWith({node.name()});
    return group == nullptr ? "" : group->name;
  }

  /// `may_be_late`: a line of the last life may arrive in this one.
  void Record(const Node& node, ToldFacts told, bool may_be_late) {
    RecordState(node, told, may_be_late);
    if (told.empty()) return;
    if (FactLeaders* leaders = teller_->leaders()) leaders->Take(told);
    if (told.stream.group.empty()) told.stream.group = OnlyGroupOf(node);
    const bool sure = told.term && !(told.delayed && told.term_inferred);
    // The only node needs no vote, so it may lead before its term is on the disk.
    if (sure && setup_.cluster.nodes().size() > 1) {
      const bool leads = told.leads.value_or(false);
      recorder_->Take({told.stream, *told.term, leads, told.quote, told.delayed}, may_be_late);
    }
    Watched& watched = nodes_[&node];
    for (const ToldPosition& position : told.positions) {
      PositionFact fact = {position, told.stream, watched.life};
      fact.committed = fact.committed && !may_be_late && !may_restart_ && !told.delayed;
      if (!file_.is_open() || (fact.values.empty() && !fact.committed)) continue;
      AliasStrings(&fact.values);
      Json& last = watched.positions[{fact.stream, fact.position.begin().key()}];
      if (const Json timeless = ToJson(fact); std::exchange(last, timeless) == timeless) continue;
      fact.time = std::chrono::nanoseconds(WatchClock::now() - epoch_).count();
      const std::string line = DumpJson(ToJson(fact));
      file_ << line << '\n';
      // The judge reads the line, whose numbers may have another type than those of `fact`.
      if (const auto found = positions_.Take(PositionFactOf(ParseJson(line)))) Violated(*found);
    }
  }

  /// An answer that lacks all values counts too, once the node has told any.
  void RecordAskedState(const Node& node, const FactSource& source, ToldFacts told,
                        const Json& values) {
    const TermStream stream = {node.name(), source.field, "", source.group};
    if (values.empty() && nodes_[&node].states.contains({stream, source.field})) {
      told.stream = stream;
      told.source = source.field;
      told.state = Json::object();
    }
    RecordState(node, told, false, source.rules.MissingAmong(values));
  }

  void RecordState(const Node& node, const ToldFacts& told, bool may_be_late,
                   const Json& missing = nullptr) {
    if (told.state.is_null() || !file_.is_open()) return;
    Watched& watched = nodes_[&node];
    StateFact fact = {told.stream, told.source, told.state, watched.life};
    fact.restarted = watched.life > (setup_.options.running ? 0U : 1U);
    fact.missing = missing;
    fact.lost_disk = terms_.MayHaveLostDisk(node.name());
    fact.late = told.delayed || (fact.restarted && (may_be_late || may_restart_));
    Json& last = watched.states[{fact.stream, fact.source}];
    if (const Json timeless = ToJson(fact); std::exchange(last, timeless) == timeless) return;
    fact.time = std::chrono::nanoseconds(WatchClock::now() - epoch_).count();
    WriteForRules(ToJson(fact));
  }

  void WriteForRules(const Json& json) {
    const std::string line = DumpJson(json);
    file_ << line << '\n';
    if (const auto found = rules_.TakeLine(ParseJson(line))) Violated(*found);
  }

  void Violated(const Anomaly& anomaly) {
    file_.flush();
    if (std::exchange(violated_, true)) return;
    const std::string& text = anomaly.explanation;
    setup_.mark(kViolationMark,
                {{"what", Format("{}: {}", anomaly.name, text.substr(0, text.find(".\n")))},
                 {"anomaly", anomaly.name}});
  }

  const TestSetup& setup_;
  const std::shared_ptr<const FactTeller> teller_;
  std::vector<FactSource> sources_ = teller_ ? teller_->fact_sources() : std::vector<FactSource>();
  FactReader reader_{sources_};
  const std::shared_ptr<TermRecorder> recorder_ =
      std::make_shared<TermRecorder>([&setup = setup_](const std::string& what, Json value) {
        setup.mark(what, std::move(value));
      });
  std::map<const FactSource*, FactPace> paces_;
  std::map<const Node*, Watched> nodes_;
  std::map<std::pair<const Node*, const FactSource*>, int64_t> questions_;
  std::ofstream file_;
  TermCheck terms_;
  PositionCheck positions_;
  RuleCheck rules_;
  WatchClock::time_point epoch_ = WatchClock::now();  // of the history
  bool asks_ = true, reads_ = true, violated_ = false, may_restart_ = false;
};

}  // namespace

void SetUpReplicaWatch(const LiveRun& run) {
  const TestOptions& options = run.setup.options;
  const bool wanted = !options.no_facts && (options.facts || !options.running);
  auto teller = wanted ? FactTellerOf(*run.plan.target, run.setup.target) : nullptr;
  const auto watch = std::make_shared<ReplicaWatch>(run.setup, std::move(teller));
  run.nemesis.context().delays_log = [watch = watch.get()](const Node& node) {
    watch->NoteDelayOfLog(node);
  };
  run.setup.parts.push_back(watch);
}

}  // namespace cleave
