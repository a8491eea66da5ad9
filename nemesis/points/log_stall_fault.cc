// Each node has one trap at a time, so at most one of its threads stalls. The recorded schedule
// names each kind of line from its first stall on, so that a replay stalls the same kinds.
#include "nemesis/points/log_stall_fault.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/json_reader.h"
#include "harness/history/faults/log_stalls.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/faults/line_kind.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/choice.h"
#include "nemesis/points/point_book.h"
#include "nemesis/points/stall_choice.h"
#include "nemesis/points/trap_set.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

/// The stalls from a start to its stop. Times are milliseconds.
class StallProgress {
 public:
  StallProgress(FaultContext& context, PointBook& book, Json parameters, PointFault::Amend amend)
      : context_(context), book_(book), asked_(std::move(parameters)), amend_(std::move(amend)) {
    choice_.lines = asked_.value("lines", std::vector<std::string>());
    choice_.seed = asked_.at("seed");
    if (choice_.lines.empty()) choice_.earlier = book_.StrikesOf(kLogShape);
  }

  static void Begin(const std::shared_ptr<StallProgress>& self,
                    const asio::any_io_executor& executor, Node& node) {
    ++self->working_;
    asio::co_spawn(executor, self->StallAgainAndAgain(node),
                   [self](const std::exception_ptr& error) {
                     --self->working_;
                     ReportSpawnError("a stall at a log line", error);
                   });
  }

  /// The run is gone, so nothing of it may be touched any more.
  void Abandon() { ending_ = abandoned_ = true; }

  asio::awaitable<void> End() {
    const bool again = std::exchange(ending_, true);
    while (working_ > 0) co_await Sleep(kLookEvery);
    if (!again && choice_.lines.empty()) book_.Struck(choice_.taken, kLogShape);
  }

  Evidence evidence() const {
    int64_t stalls = 0;
    for (const auto& [kind, count] : choice_.taken) stalls += count;
    Evidence evidence = {{"stalls", stalls}, {"kinds", choice_.taken.size()}};
    if (stalls > 0) evidence["effective"] = true;
    if (!ending_) return evidence;
    evidence["healed"] = working_ == 0;
    if (stalls == 0) evidence["why"] = WhyNone();
    return evidence;
  }

 private:
  static constexpr std::chrono::milliseconds kLookEvery{10};

  static int64_t Now() {
    return std::chrono::steady_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  }

  std::string WhyNone() const {
    if (!error_.empty()) return error_;
    if (choice_.lines.empty()) return "no server wrote a log line, or its output is buffered";
    return Format("no server logged the words of {}", Shorten(DumpJson(choice_.lines), 200));
  }

  int64_t Timeout() const {
    // Without an election, the interval is all that tells of the store's pace.
    constexpr int64_t kTimeoutsOfInterval = 50, kShortestGuess = 60;
    if (asked_.contains("timeout-ms")) return asked_["timeout-ms"];
    if (const int64_t measured = context_.timeouts.ElectionTimeout() / kMillisecond) {
      return measured;
    }
    return std::max(kShortestGuess, book_.interval / kMillisecond / kTimeoutsOfInterval);
  }

  /// All nodes look at the same moments, so that the controller wakes only once for them.
  static asio::awaitable<void> Tick() {
    return Sleep(kLookEvery - std::chrono::steady_clock::now().time_since_epoch() % kLookEvery);
  }

  asio::awaitable<void> StallAgainAndAgain(Node& node) {
    const auto executor = co_await asio::this_coro::executor;
    const std::vector<Node*> only(1, &node);
    const auto may_stall = [this] {
      return !ending_ && Now() >= rested_ && holding_ < most_at_once_;
    };
    while (!ending_) {
      TrapSet traps(executor, only, choice_.Trap(Timeout()));
      while (may_stall() && traps.node() == nullptr && traps.error().empty()) co_await Tick();
      if (may_stall() && traps.node() != nullptr) co_await Hold(node, TextAt(traps.hit(), "text"));
      if (abandoned_) co_return;
      if (traps.node() != nullptr) NoteDelay(node);  // also if it was another node's turn
      traps.Lift();
      // The lines that follow at once belong to the same step, and the thread must get through it.
      const int64_t next = Now() + Timeout() / 2;
      while (!abandoned_ && !traps.Settled()) co_await Tick();
      while (!ending_ && (Now() < next || !may_stall())) co_await Tick();
      if (!traps.error().empty()) throw FaultError(error_ = traps.error());
    }
  }

  asio::awaitable<void> Hold(Node& node, std::string line) {
    constexpr size_t kLongestQuote = 400;
    line = Redact(std::move(line));
    const std::string kind = KindOfLine(line);
    const int64_t began = Now(), end = began + asked_.value("ms", choice_.Take(kind, Timeout()));
    if (choice_.taken[kind] == 1) AmendSchedule();
    ++holding_;
    while (!ending_ && Now() < end && node.Running()) {
      NoteDelay(node);
      co_await Tick();
    }
    --holding_;
    if (abandoned_) co_return;
    const int64_t length = Now() - began;
    const LogStall stall = {node.name(), kind, Shorten(line, kLongestQuote), length * kMillisecond};
    if (context_.mark) context_.mark(kLogStallEvent, stall.ToJson());
    rested_ = std::max(rested_, Now() + choice_.RestAfter(length, working_, Timeout()));
  }

  void NoteDelay(const Node& node) const {
    if (context_.delays_log) context_.delays_log(node);
  }

  void AmendSchedule() const {
    Json parameters = asked_;
    if (!parameters.contains("ms")) parameters["timeout-ms"] = Timeout();
    for (const auto& [kind, count] : choice_.taken) {
      if (choice_.lines.empty() && !kind.empty()) parameters["lines"].push_back(kind);
    }
    amend_(parameters, false);
  }

  FaultContext& context_;
  PointBook& book_;
  const Json asked_;
  const PointFault::Amend amend_;
  /// A race needs a majority that goes on without the stalled nodes.
  const int most_at_once_ = std::max(1, ShapeOfStore(context_).Tolerates());
  StallChoice choice_;
  std::string error_;
  int64_t rested_ = 0;  // when the last rest of all nodes ends
  int working_ = 0;     // nodes
  int holding_ = 0;     // those that stall just now
  bool ending_ = false, abandoned_ = false;
};

std::vector<std::string> NamedLines(const Json& parameters) {
  std::vector<std::string> lines;
  try {
    lines = JsonReader(parameters).Texts("lines");
  } catch (const UsageError& error) {
    throw FaultError(error.what());
  }
  if (lines.empty()) throw FaultError("\"lines\" is empty; leave it out to stall at any line");
  for (const std::string& line : lines) {
    if (LineHas(line, line)) continue;
    throw FaultError(
        Format("{} names no log line, because only words without digits count", DumpJson(line)));
  }
  return lines;
}

class LogStallFault : public PointFault {
 public:
  ~LogStallFault() override {
    if (course_) course_->Abandon();
  }

  void Attach(PointBook* book, std::string, Amend amend) override {
    book_ = book;
    amend_ = std::move(amend);
  }

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    constexpr int64_t kAnHour = 3'600'000;
    RequireMembers(parameters, {"shape", "how", "nodes", "lines", "ms", "timeout-ms", "seed"});
    for (const char* selector : {"shape", "how"}) {
      const Json named = TakeMember(selector, &parameters);
      if (named.is_null() || named == Json(kLogShape)) continue;
      throw FaultError(Format("a stall at log lines cannot have the selector {}", DumpJson(named)));
    }
    parameters["shape"] = kLogShape;
    if (parameters.contains("nodes")) NodesFromJson(context.cluster, parameters["nodes"], "nodes");
    if (parameters.contains("lines")) parameters["lines"] = NamedLines(parameters);
    for (const char* time : {"ms", "timeout-ms"}) {
      if (parameters.contains(time))
        CompleteNumber({time, 1, 1, kAnHour}, context.random, &parameters);
    }
    CompleteNumber(kSeedNumber, context.random, &parameters);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    const auto executor = co_await asio::this_coro::executor;
    course_ = std::make_shared<StallProgress>(context, *book_, parameters, amend_);
    const Json& named = ListAt(parameters, "nodes");
    for (const auto& node : context.cluster.nodes().first(context.StoreNodes())) {
      if (named.empty() || std::count(named.begin(), named.end(), node->name()) > 0) {
        StallProgress::Begin(course_, executor, *node);
      }
    }
  }

  asio::awaitable<void> Heal(FaultContext&) override {
    if (course_) co_await course_->End();
  }

  asio::awaitable<Evidence> Observe(FaultContext&) override {
    if (course_) co_return course_->evidence();
    const Evidence nothing = {{"healed", true}};
    co_return nothing;
  }

 private:
  PointBook* book_ = nullptr;
  Amend amend_;
  std::shared_ptr<StallProgress> course_;
};

}  // namespace

bool StallsAtLogs(const Json& parameters) {
  return ResolveFault(kStallPoint, parameters)->selector == kLogShape;
}

std::unique_ptr<PointFault> MakeLogStallFault() { return std::make_unique<LogStallFault>(); }

}  // namespace cleave
