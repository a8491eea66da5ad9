// Watches what the nodes tell of their state, records each change, and checks the invariants of
// replication at once: see docs/invariants.md. Terms go into the history. Positions go into a file
// of their own, because they change with every write.
#include <fstream>

#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/controller/judge/position_check.h"
#include "harness/controller/judge/term_check.h"
#include "harness/controller/parts/parts.h"
#include "harness/history/verdict_words.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/server_logs.h"
#include "harness/run/spawn.h"
#include "targets/common/facts/fact_pace.h"

namespace cleave {
namespace {

using WatchClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kBetweenLooksAtLogs{50};
constexpr char kOfLog[] = "log";

/// The values with these names; null if one is missing. A long value becomes a digest.
Json NamedFacts(const Json& values, const std::vector<std::string>& names) {
  constexpr size_t kLongestFact = 500;
  Json named = Json::object();
  for (const std::string& name : names) {
    if (!values.contains(name)) return nullptr;
    named[name] = values[name];
    if (values[name].is_number()) continue;
    const std::string text = DumpJson(values[name]);
    if (text.size() <= kLongestFact) continue;
    named[name] = FirstBytes(text, 60) + "… #" + std::to_string(std::hash<std::string>()(text));
  }
  return named;
}

class ReplicaWatch : public RunPart, public std::enable_shared_from_this<ReplicaWatch> {
 public:
  ReplicaWatch(const TestSetup& setup, std::shared_ptr<const FactTeller> teller)
      : setup_(setup), teller_(std::move(teller)) {
    if (teller_) sources_ = teller_->fact_sources();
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
    if (sources_.empty()) co_return;
    file_.open(setup_.directory.path() / kFactsFile);
    const auto executor = co_await asio::this_coro::executor;
    for (const FactSource& source : sources_) {
      if (source.ask.empty()) continue;
      for (const Node* node : NodesWithClients(setup_)) {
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
    if (sources_.empty()) return;
    Watched& watched = nodes_[&node];
    ReadLog(node, watched, true);
    watched.logs = ServerLogs(node.log_directory(), program.log);
    if (watched.life++ == 0) return;
    for (const auto& [from, term] : std::exchange(watched.terms, {})) {
      setup_.mark("term", {{"node", node.name()}, {"from", from}, {"restarted", true}});
    }
    if (!std::ranges::all_of(sources_, &FactSource::stores_votes)) {
      setup_.mark("term", {{"node", node.name()}, {"new-disk", true}});
    }
  }

  void Take(const Event& event, RunPhase) override {
    if (event.process != kNemesis) return;
    epoch_ = WatchClock::now() - std::chrono::nanoseconds(event.time);
    const std::optional<Anomaly> found = terms_.Take(event.f, event.type, event.value, event.time);
    if (found && (event.value.contains("from") || !terms_.DoubtsProbe())) Violated(*found);
    if (event.f == "phase" && TextAt(event.value, "phase") == "final") asks_ = false;
  }
  void TakeMark(const Event& event) override { Take(event, RunPhase::kMain); }

  /// The replicas have come to rest, so now they are most likely at one position.
  asio::awaitable<void> AtRest(const LastPhase&, Rest rest, TestOutcome*) override {
    if (rest != kBeforeLastWrites) co_return;
    for (const FactSource& source : sources_) {
      for (const Node* node : NodesWithClients(setup_)) {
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
    for (const FactSource& source : sources_) {
      const bool heard = heard_.contains(source.field);
      if (!file_.is_open() || (heard && !paces_.at(&source).gave_up())) continue;
      std::string why = source.ask.empty() ? "no line of a log matches" : failures_[source.field];
      if (heard) why = "it was no longer asked once its answers had become useless";
      // A log may have nothing to say.
      const bool owed = !source.ask.empty() && !source.optional && !heard;
      const Json line = {
          {"silent", source.field}, {"why", Shorten(Redact(why), 300)}, {"owed", owed}};
      file_ << DumpJson(line) << '\n';
    }
    if (file_.is_open() && !file_.flush()) throw std::runtime_error("cannot write the facts");
    file_.close();
  }

 private:
  struct Watched {
    int life = 0;  // counts the starts of its server
    ServerLogs logs;
    uint64_t logged_term = 0;
    std::map<std::string, Json> terms;      // the last event of each source
    std::map<std::string, Json> positions;  // the last fact of each kind
  };

  static asio::awaitable<void> KeepAsking(std::shared_ptr<ReplicaWatch> self, const Node& node,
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
      for (auto& [node, watched] : self->nodes_) self->ReadLog(*node, watched, false);
      timer.expires_after(kBetweenLooksAtLogs);
      co_await timer.async_wait(asio::use_awaitable);
    }
  }

  asio::awaitable<ProbeAnswer::Kind> Ask(const Node& node, const FactSource& source) {
    Watched& watched = nodes_[&node];
    const int life = watched.life;
    const int64_t question = ++questions_[{&node, &source}];
    ProbeAnswer said = co_await teller_->AskForFacts(node, source);
    const Json values = source.ValuesOfAnswer(said);
    if (said.yes() && !source.one_moment) said = co_await teller_->AskForFacts(node, source);
    if (!heard_.contains(source.field)) {
      failures_[source.field] =
          "it " + (said.yes() ? "lacks the values: " + said.output : ProbeFailure(said));
    }
    // Of two questions that overlap, the one that ends later may have the older answer.
    const bool outdated = life != watched.life || question != questions_[{&node, &source}];
    if (!said.yes() || outdated || !reads_) co_return said.kind;
    TakeValues(node, source, values, source.one_moment ? values : source.ValuesOfAnswer(said));
    co_return heard_.contains(source.field) ? said.kind : ProbeAnswer::kUnusable;
  }

  void ReadLog(const Node& node, Watched& watched, bool ended) {
    const auto of_log = [](const FactSource& source) { return source.log != nullptr; };
    if (!reads_ || std::ranges::none_of(sources_, of_log)) return;
    watched.logs.Read(ended, [&](const ServerLogLine& line) {
      for (const FactSource& source : sources_) {
        Json values = source.log ? source.ValuesOfLine(line.text) : Json();
        if (!values.is_object()) continue;
        // A line such as "election won" is about the last term that the node has logged.
        if (At(values, "term").is_number_unsigned()) watched.logged_term = CountAt(values, "term");
        if (values.contains("role") && watched.logged_term > 0)
          values["term"] = watched.logged_term;
        TakeValues(node, source, values, values);
      }
    });
  }

  /// Takes only what both answers agree on. Then the values were read between two equal positions.
  void TakeValues(const Node& node, const FactSource& source, const Json& values,
                  const Json& again) {
    if (At(values, "term").is_number_unsigned() && At(values, "term") == At(again, "term") &&
        At(values, "role") == At(again, "role")) {
      heard_.insert(source.field);
      TakeTerm(node, source, CountAt(values, "term"), At(values, "role"));
    }
    for (const FactPosition& kind : source.positions) {
      const Json position = NamedFacts(values, kind.names);
      Json determined = NamedFacts(values, kind.values);
      if (position.is_null() || !position.front().is_number() || determined.is_null()) continue;
      heard_.insert(source.field);
      if (position != NamedFacts(again, kind.names) ||
          determined != NamedFacts(again, kind.values)) {
        determined = Json::object();
      }
      TakePosition(node, position, std::move(determined),
                   kind.committed && !LogComesLate(node, source));
    }
  }

  /// Then a line of the last life may arrive in this one.
  static bool LogComesLate(const Node& node, const FactSource& source) {
    return source.log != nullptr && node.site().remote;
  }

  void TakeTerm(const Node& node, const FactSource& source, uint64_t term, const Json& role) {
    // The only node needs no vote, so it may lead before its term is on the disk.
    if (setup_.cluster.nodes().size() == 1) return;
    const std::string from = source.log ? kOfLog : source.field;
    const std::string word = role.is_string() ? role.get<std::string>() : DumpJson(role);
    Json event = {{"node", node.name()},
                  {"from", from},
                  {"term", term},
                  {"leads", Lowercase(word) == source.leader}};
    Json& last = nodes_[&node].terms[from];
    if (event == last) return;
    const bool forgiven = LogComesLate(node, source) && term < CountAt(last, "term");
    last = event;
    if (forgiven) event["restarted"] = true;
    setup_.mark("term", std::move(event));
  }

  void TakePosition(const Node& node, const Json& position, Json values, bool committed) {
    if (!file_.is_open() || (values.empty() && !committed)) return;
    Watched& watched = nodes_[&node];
    RedactStrings(&values);
    Json fact = {{"node", node.name()}, {"life", watched.life}, {"position", position}};
    if (!values.empty()) fact["values"] = std::move(values);
    if (committed) fact["committed"] = true;
    if (std::exchange(watched.positions[position.begin().key()], fact) == fact) return;
    fact["time"] = std::chrono::nanoseconds(WatchClock::now() - epoch_).count();
    const std::string line = DumpJson(fact);
    file_ << line << '\n';
    // The judge reads the line, whose numbers may have another type than those of `fact`.
    if (const std::optional<Anomaly> found = positions_.Take(ParseJson(line))) Violated(*found);
  }

  void Violated(const Anomaly& anomaly) {
    file_.flush();
    if (std::exchange(violated_, true)) return;
    const std::string& text = anomaly.explanation;
    setup_.mark(kViolationMark, {{"what", anomaly.name + ": " + text.substr(0, text.find(".\n"))}});
  }

  const TestSetup& setup_;
  const std::shared_ptr<const FactTeller> teller_;
  std::vector<FactSource> sources_;
  std::map<const FactSource*, FactPace> paces_;
  std::map<const Node*, Watched> nodes_;
  std::map<std::pair<const Node*, const FactSource*>, int64_t> questions_;
  std::set<std::string> heard_;                  // the sources that have told something
  std::map<std::string, std::string> failures_;  // why the others have not
  std::ofstream file_;
  TermCheck terms_;
  PositionCheck positions_;
  WatchClock::time_point epoch_ = WatchClock::now();  // of the history
  bool asks_ = true, reads_ = true, violated_ = false;
};

}  // namespace

void SetUpReplicaWatch(const LiveRun& run) {
  const TestOptions& options = run.setup.options;
  const bool wanted = !options.no_facts && (options.facts || !options.running);
  auto teller = wanted ? FactTellerOf(*run.plan.target, run.setup.target) : nullptr;
  run.setup.parts.push_back(std::make_shared<ReplicaWatch>(run.setup, std::move(teller)));
}

}  // namespace cleave
