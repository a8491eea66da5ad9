// log: clients send unique records to a few logs, and poll them from an offset. The workload keeps
// the positions, one for each node and log, so a client that is replaced loses nothing. At the end
// one client per node polls every log from its beginning, and waits if its replica lags.
#include "workloads/log.h"

#include <map>
#include <optional>

#include "harness/history/convergence.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/log_drain.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kUsualLogs = 4;
constexpr int64_t kFinalPollTimeout = 10 * kSecond;
constexpr int64_t kFinalPollPause = 100 * kMillisecond;
constexpr int64_t kFinalPollsTime = 120 * kSecond;

/// What the answers have shown of the logs.
class LogPositions {
 public:
  explicit LogPositions(int nodes) : next_(nodes) {}

  void Take(int32_t thread, const std::string& f, const Json& key, const Json& result) {
    if (f == "txn") {
      for (const Json& step : result) {
        const bool placed = step.size() == 3 && step[2].is_array() && step[2].at(0).is_number();
        if (placed) Pass(step[2], &End(step[1]));
      }
    }
    if (key.is_null()) return;
    int64_t& end = End(key);
    if (f == "send") return Pass(result, &end);
    int64_t& next = Next(thread, key);
    for (const Json& record : result) Pass(record, &next);
    end = std::max(end, next);
  }
  /// Where the next poll of this thread begins. Threads are assigned to the nodes in turn.
  int64_t& Next(int32_t thread, const Json& key) {
    return next_[static_cast<size_t>(thread) % next_.size()][key.get<std::string>()];
  }
  /// The offset after the last record that anybody was told of.
  int64_t& End(const Json& key) { return ends_[key.get<std::string>()]; }
  void Rewind() { next_.assign(next_.size(), {}); }

 private:
  static void Pass(const Json& record, int64_t* position) {
    *position = std::max(*position, record.at(0).get<int64_t>() + 1);
  }

  std::vector<std::map<std::string, int64_t>> next_;
  std::map<std::string, int64_t> ends_;
};

/// Gives each poll the position of the thread that takes it.
class PositionedPolls : public Generator {
 public:
  PositionedPolls(std::shared_ptr<LogPositions> positions, GeneratorPtr ops)
      : positions_(std::move(positions)), ops_(std::move(ops)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step;
    if (gen::Blocked(context, self, &step)) return step;
    step = gen::Ask(ops_, context);
    if (step.op.f == "poll") step.op.value = positions_->Next(step.thread, step.op.key);
    step.next = std::make_shared<PositionedPolls>(positions_, std::move(step.next));
    return step;
  }

 private:
  std::shared_ptr<LogPositions> positions_;
  GeneratorPtr ops_;
};

/// One thread polls the logs in turn, each until its end or until it stands still for too long.
class FinalPolls : public Generator {
 public:
  FinalPolls(std::shared_ptr<LogPositions> positions, std::shared_ptr<LogDrain> drain,
             int64_t patience, int64_t lag)
      : positions_(std::move(positions)), drain_(std::move(drain)), patience_(patience), lag_(lag) {
    for (const int64_t log : drain_->Unread()) unread_.push_back({log});
  }

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (unread_.empty()) return gen::Done();
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    Op poll = MakeOp("poll", nullptr, KeyName(unread_.front().log));
    poll.value = positions_->Next(context.free.front(), poll.key);
    poll.timeout = kFinalPollTimeout;
    return gen::Emit(context, std::move(poll), self, unread_.front().due);
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr&) const override {
    auto next = std::make_shared<FinalPolls>(*this);
    if (event.type == EventType::kInvoke) {
      next->called_ = event.time;
      return next;
    }
    if (event.type == EventType::kOk || answered_ < 0) next->answered_ = event.time;
    if (event.time - next->answered_ >= patience_) return nullptr;
    next->unread_.erase(next->unread_.begin());
    if (const auto rest = RestAfter(event, unread_.front())) next->unread_.push_back(*rest);
    return next->unread_.empty() ? nullptr : next;
  }

 private:
  struct Unread {
    int64_t log = 0;
    int64_t due = 0;
    int64_t empty_since = -1;
  };

  std::optional<Unread> RestAfter(const GeneratorEvent& poll, Unread unread) const {
    unread.due = poll.time + kFinalPollPause;
    if (poll.type != EventType::kOk) return unread;
    const int64_t reached = positions_->Next(poll.thread, poll.op->key);
    if (reached > poll.op->value.get<int64_t>()) return Unread{unread.log};
    const bool whole = reached >= positions_->End(poll.op->key);
    if (unread.empty_since < 0) unread.empty_since = poll.time;
    if (!whole && called_ - unread.empty_since < lag_) return unread;
    drain_->ReadToEnd(unread.log, whole);
    return std::nullopt;
  }

  std::shared_ptr<LogPositions> positions_;
  std::shared_ptr<LogDrain> drain_;
  int64_t patience_;  // nanoseconds without an answer
  int64_t lag_;       // nanoseconds for which a log may end too early
  std::vector<Unread> unread_;
  int64_t called_ = 0, answered_ = -1;  // of the last poll, and of the last one that was ok
};

}  // namespace

int64_t NumberOfLogs(const WorkloadOptions& options) {
  return options.key_count > 0 ? options.key_count : kUsualLogs;
}

Workload LogWorkload(const WorkloadOptions& options, gen::OpFunction make, SendOfOne send,
                     LastReader reader) {
  const int64_t logs = NumberOfLogs(options);
  const int nodes = options.nodes;
  const auto positions = std::make_shared<LogPositions>(nodes);
  Workload workload;
  workload.interface = "log";
  workload.generator = std::make_shared<PositionedPolls>(
      positions, gen::Fn(Random::For(options.seed, "log").Next(), std::move(make)));
  workload.on_result = std::bind_front(&LogPositions::Take, positions);
  const auto drain = std::make_shared<LogDrain>(logs, send, reader);
  workload.on_event = std::bind_front(&LogDrain::Take, drain);
  const int64_t lag = std::max(kConvergenceTime, options.reads_may_lag ? options.recovery_time : 0);
  const auto polls = [positions, drain, nodes, lag](int64_t patience) {
    return gen::OnThreads(
        [nodes](int32_t thread) { return thread < nodes; },
        gen::EachThread(std::make_shared<FinalPolls>(positions, drain, patience, lag)));
  };
  workload.final_generator = Late([positions, drain, polls] {
    positions->Rewind();
    drain->Rewind();
    return polls(kFinalPollTimeout);
  });
  workload.drain = [drain, polls](int64_t patience) {
    return gen::Then(polls(patience), LastRecords(drain, patience));
  };
  workload.backlog = std::bind_front(&LogDrain::Left, drain);
  workload.final_time = kFinalPollsTime + lag;
  workload.write_again = [send](int64_t n) { return std::vector{send(KeyName(0), n)}; };
  workload.write_used_keys = [logs, send](int64_t n) {
    std::vector<Op> ops;
    for (int64_t log = 0; log < std::min(logs, kMostKeysWrittenAgain); ++log) {
      ops.push_back(send(KeyName(log), n + log));
    }
    return ops;
  };
  workload.checkers = {"log", "stats", "availability", "vacuous"};
  return workload;
}

Workload MakeLog(const WorkloadOptions& options) {
  const auto send = [](const std::string& log, int64_t n) { return MakeOp("send", n, log); };
  const auto send_or_poll = [send, logs = NumberOfLogs(options)](int64_t n, Random& random) {
    const std::string key = KeyName(random.Between(0, logs - 1));
    return random.Chance(0.5) ? send(key, n) : MakeOp("poll", 0, key);
  };
  Workload workload = LogWorkload(options, send_or_poll, send);
  workload.functions = {"send", "poll"};
  return workload;
}

}  // namespace cleave
