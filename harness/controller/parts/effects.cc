// Turns the lines of the nodes' logs that "effects" describes into operations of the history.
//
// A line has no time that all nodes share, so its operation gets the time at which Cleave reads it.
// Cleave reads all logs again and again until none has a new effect. What it has then is all that
// was written before some moment. Only the order within such a batch is unknown, and it is chosen
// so that it invents no overlap of two holders.
#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include "harness/base/colours.h"
#include "harness/base/format.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/plan/plan_stack.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/server_logs.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "harness/run/workload_error.h"
#include "targets/described/requests/response_value.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kBetweenLooksForEffects{5};

struct EffectPattern {
  std::string function;
  std::unique_ptr<RE2> pattern;
  int key = 0, value = 0;  // the numbers of their groups; 0: it has none
  bool matched = false;
};

std::vector<EffectPattern> EffectPatternsOf(const std::map<std::string, std::string>& effects) {
  std::vector<EffectPattern> patterns;
  for (const auto& [function, text] : effects) {
    EffectPattern& one =
        patterns.emplace_back(EffectPattern{function, std::make_unique<RE2>(text)});
    std::map<std::string, int> groups = one.pattern->NamedCapturingGroups();
    if (groups.empty() && one.pattern->NumberOfCapturingGroups() == 1) {
      groups[function == "acquire" || function == "release" ? "key" : "value"] = 1;
    }
    one.key = groups["key"];
    one.value = groups["value"];
  }
  return patterns;
}

/// Many loggers write each line to the console and to a file. Only one copy is an effect.
class Echoes {
 public:
  bool IsEcho(const Event& event, bool in_output) {
    // A killed child may leave a line in one log only. Counting would then take the acquires from
    // one log and the releases from the other, in any order. So a lock keeps to its first log.
    if (event.f == "acquire" || event.f == "release") {
      FirstLog& first = first_logs_.try_emplace(PlainText(event.key), in_output).first->second;
      if (first.is_output == in_output) {
        first.functions.insert(event.f);
      } else if (first.functions.contains(event.f)) {
        return true;
      }
    }
    const std::string effect = DumpJson(Json::array({event.f, event.key, event.value}));
    const int step = in_output ? 1 : -1;
    const int lead = lead_of_output_[effect] += step;
    if (lead == 0) lead_of_output_.erase(effect);
    return lead * step <= 0;
  }

 private:
  struct FirstLog {
    bool is_output;
    std::set<std::string> functions = {};  // that it has shown
  };

  std::map<std::string, FirstLog> first_logs_;  // by lock
  /// For each effect, how much more often the output has shown it than the other logs.
  std::map<std::string, int> lead_of_output_;
};

class Effects : public RunPart, public std::enable_shared_from_this<Effects> {
 public:
  Effects(const TestSetup& setup, const std::map<std::string, std::string>& effects)
      : setup_(setup), patterns_(EffectPatternsOf(effects)) {}

  void ServerStarts(const Node& node, const Program& program) override {
    if (!program.terminal) return;
    Node& own = **std::ranges::find(setup_.cluster.nodes(), &node, &std::unique_ptr<Node>::get);
    const auto [watched, is_new] = nodes_.try_emplace(node.name(), Watched{&own});
    if (is_new) watched->second.logs = ServerLogs(node.log_directory(), program.log);
    watched->second.output = program.log;
    if (!records_) return;
    Read(watched->second, /*ended=*/true);
    Look();
    watched->second.holders.clear();  // They have died with the program.
    watched->second.echoes = {};      // It may have died between the two copies of a line.
  }

  asio::awaitable<void> BeforeClients() override {
    records_ = true;
    Spawn(co_await asio::this_coro::executor, "the watch of effects", Watch(shared_from_this()));
  }

  /// Fails if no line has matched. A built-in check would blame the application for that, or pass.
  asio::awaitable<void> BeforeFinalReads(const LastPhase& last) override {
    Look();
    if (setup_.workload.file || nodes_.empty()) co_return;
    // In a short run, the first job may still be running.
    const int64_t end = last.runner.Now() + std::min(last.recovery.limit, 10 * kSecond);
    // A leader may never step down, but a worker that takes its lock again must have let go.
    const auto is_missing = [this](const EffectPattern& one) {
      return !one.matched && (one.function != "release" || takes_again_);
    };
    while (std::ranges::any_of(patterns_, is_missing) && last.runner.Now() < end &&
           !*last.recovery.give_up) {
      co_await Sleep(std::chrono::milliseconds(20));
      Look();
    }
    const auto unmatched = std::ranges::find_if(patterns_, is_missing);
    if (unmatched == patterns_.end()) co_return;
    const auto has_no_clients = [this](const auto& one) {
      return !std::ranges::contains(NodesWithClients(setup_), one.second.node);
    };
    const auto worker = std::ranges::find_if(nodes_, has_no_clients);
    throw WorkloadError(
        Format("no line of a log has matched the effect {}, {}. A logger that buffers must flush "
               "after that line. {}",
               unmatched->function, unmatched->pattern->pattern(),
               EndOfNewestLog(*(worker != nodes_.end() ? worker : nodes_.begin())->second.node)));
  }

  /// Stops reading the logs. The last writes are not in the history, so their effects stay out too.
  asio::awaitable<void> AtRest(const LastPhase&, Rest, TestOutcome*) override {
    BeforeStop();
    co_return;
  }
  void BeforeStop() override {
    if (records_) Look();
    records_ = false;
  }

 private:
  struct Watched {
    Node* node;
    ServerLogs logs = {};
    std::string output = {};  // the name of that log
    Echoes echoes = {};
    std::vector<int32_t> idle = {};                            // processes
    std::map<std::string, std::vector<int32_t>> holders = {};  // by key, the latest one last
  };
  struct Seen {
    Watched* on;
    Event event;
  };

  static asio::awaitable<void> Watch(std::shared_ptr<Effects> self) {
    for (;;) {
      co_await Sleep(kBetweenLooksForEffects);
      if (!self->records_) co_return;
      self->Look();
    }
  }

  void Look() {
    constexpr int kMostPasses = 50;  // Otherwise the next look completes the batch.
    for (int pass = 0; pass < kMostPasses; ++pass) {
      const size_t before = batch_.size();
      for (auto& [name, watched] : nodes_) Read(watched, /*ended=*/false);
      if (batch_.size() == before) return RecordBatch();
    }
  }

  void Read(Watched& watched, bool ended) {
    watched.node->FlushOutput();
    watched.logs.Read(ended, [&](const ServerLogLine& line) {
      const std::string text = WithoutColours(line.text);
      for (EffectPattern& one : patterns_) {
        std::vector<re2::StringPiece> groups(one.pattern->NumberOfCapturingGroups() + 1);
        const int size = static_cast<int>(groups.size());
        if (!one.pattern->Match(text, 0, text.size(), RE2::UNANCHORED, groups.data(), size))
          continue;
        one.matched = true;
        Event event;
        event.f = one.function;
        event.node = watched.node->name();
        if (one.key > 0) event.key = WithAliases(std::string(groups[one.key]));
        if (one.value > 0) event.value = NumberOrText(std::string(groups[one.value]));
        if (watched.echoes.IsEcho(event, line.file == watched.output)) continue;
        batch_.push_back({&watched, std::move(event)});
      }
    });
  }

  static Json NumberOrText(const std::string& text) {
    int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    const bool whole = error == std::errc() && end == text.data() + text.size();
    return whole ? Json(number) : Json(WithAliases(text));
  }

  /// Records three groups in this order: the releases of locks from earlier batches, the holdings
  /// that begin and end in this batch, and the acquires that stay open. A release belongs to the
  /// latest acquire of its node and key.
  void RecordBatch() {
    std::vector<Seen> open;
    std::vector<std::pair<Seen, Seen>> whole;
    for (Seen& seen : std::exchange(batch_, {})) {
      const auto same = [&seen](const Seen& one) {
        return one.on == seen.on && one.event.key == seen.event.key;
      };
      const auto begun = std::find_if(open.rbegin(), open.rend(), same);
      if (seen.event.f == "acquire") {
        open.push_back(std::move(seen));
      } else if (seen.event.f == "release" && begun != open.rend()) {
        whole.emplace_back(std::move(*begun), std::move(seen));
        open.erase(std::prev(begun.base()));
      } else {
        Record(seen);
      }
    }
    for (const auto& [acquire, release] : whole) {
      Record(acquire);
      Record(release);
    }
    for (const Seen& acquire : open) Record(acquire);
  }

  /// A holder keeps its process until it has released the lock.
  void Record(const Seen& seen) {
    Event event = seen.event;
    std::vector<int32_t>& idle = seen.on->idle;
    const bool locks = event.f == "acquire" || event.f == "release";
    std::vector<int32_t>& holders = locks ? seen.on->holders[PlainText(event.key)] : idle;
    std::vector<int32_t>& from = event.f == "release" ? holders : idle;
    if (from.empty() && event.f == "release") return;  // A worker may release what it has not got.
    takes_again_ = takes_again_ || (event.f == "acquire" && !holders.empty());
    if (from.empty()) from.push_back(setup_.new_process());
    event.process = from.back();
    from.pop_back();
    (event.f == "acquire" ? holders : idle).push_back(event.process);
    setup_.record(event);
    event.type = EventType::kOk;
    setup_.record(std::move(event));
  }

  const TestSetup& setup_;
  std::vector<EffectPattern> patterns_;
  std::map<std::string, Watched> nodes_;
  std::vector<Seen> batch_;
  bool records_ = false, takes_again_ = false;
};

}  // namespace

/// The other built-in checks would not know these operations.
void SetUpEffects(const LiveRun& run) {
  const std::map<std::string, std::string>& effects = run.plan.target->traits.effects;
  if (effects.empty() || !RecordsEffects(run.plan)) return;
  run.setup.parts.push_back(std::make_shared<Effects>(run.setup, effects));
}

}  // namespace cleave
