// See operations.h. The runner may ask a generator again and again before it takes an operation. So
// each thread keeps its next operation until the invocation is recorded.
#include "workloads/own/operations.h"

#include <deque>
#include <set>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/own/program.h"

namespace cleave {
namespace {

constexpr int kOwnThreadsPerKey = 5;
/// So many answers of each thread without an operation or a pause are an endless loop.
constexpr int64_t kMostIdleAnswers = 500;
constexpr int64_t kPauseOfFinal = 100 * kMillisecond;
/// A thread gives up its final operations after this time without an answer.
constexpr int64_t kPatienceOfFinal = 10 * kSecond;
/// One round of Workload::go_on ends after this time, or after so many operations for each thread.
constexpr int64_t kTimeToGoOn = kSecond, kOperationsToGoOn = 6;

/// The threads of one phase, in teams that share a key. In the final phase each is alone.
class OwnPhase {
 public:
  OwnPhase(std::shared_ptr<WorkloadProgram> program, OwnOperationsOptions options, int team_size,
           int team_count, OwnPhase* before)
      : program_(std::move(program)),
        options_(std::move(options)),
        before_(before),
        random_(Random::For(options_.workload.seed, before ? "own final" : "own operations")),
        threads_(options_.workload.concurrency) {
    for (int first = 0; first < std::ssize(threads_) && std::ssize(teams_) < team_count;) {
      const int end = std::min<int>(first + team_size, options_.workload.concurrency);
      for (int thread = first; thread < end; ++thread) threads_[thread].team = std::ssize(teams_);
      teams_.push_back({.first = first, .size = end - first});
      first = end;
    }
  }

  /// Before each round of the final phase. The newest keys come first, because time may run out.
  void BeginRound() {
    before_->rests_ = true;
    if (keys_ == 0) {
      keys_ = options_.keyed ? before_->keys_ : 1;
      for (int64_t key = keys_; key-- > 0;) waiting_.push_back(key);
    }
    for (Team& team : teams_) {
      // Its node is asked again, even if other nodes have answered for its keys since.
      if (team.over && team.failing_since >= 0 && waiting_.empty()) waiting_.push_back(team.key);
      team.over = false;
      team.failing_since = -1;
    }
  }

  /// Lets the main phase go on for a moment. With a new `shift`, the threads take new keys and pass
  /// their roles on. That needs a file that has changed its key before, because any other may rely
  /// on never beginning again.
  void GoOn(int shift, int64_t now) {
    rests_ = false;
    until_ = now + kTimeToGoOn;
    allowed_ = kOperationsToGoOn * std::ssize(threads_);
    if (shift == shift_ || !options_.keyed || keys_ <= std::ssize(teams_)) return;
    shift_ = shift;
    for (Thread& thread : threads_) thread.state = State::kDone;
  }

  Step Next(const Context& context, const GeneratorPtr& self) {
    if (context.time >= until_ || allowed_ <= 0) return gen::Done();
    for (bool changed = true; changed;) {
      changed = false;
      for (const int32_t thread : context.free) {
        if (thread >= 0 && threads_[thread].team >= 0) changed |= Advance(thread, context.time);
      }
    }
    const size_t free = context.free.size(), first = free == 0 ? 0 : gen::Draw(context, 1, free);
    int64_t due = until_;
    for (size_t i = 0; i < free; ++i) {
      const int32_t thread = context.free[(first + i) % free];
      if (thread < 0) continue;
      const Thread& own = threads_[thread];
      if (own.state == State::kThinks) due = std::min(due, own.due);
      if (own.state != State::kReady) continue;
      Step step = gen::Emit(context, own.op, self);
      step.thread = thread;
      return step;
    }
    const auto works = [this](int32_t thread) {
      return thread >= 0 && threads_[thread].team >= 0 && !teams_[threads_[thread].team].over;
    };
    return std::ranges::any_of(context.threads, works) ? gen::Pending(self, due) : gen::Done();
  }

  void Take(const Event& event) {
    if (rests_) return;
    Thread& thread = threads_[event.process % options_.workload.concurrency];
    if (event.type == EventType::kInvoke) {
      if (thread.state == State::kReady) thread.state = State::kBusy;
      --allowed_;
      return;
    }
    if (thread.state != State::kBusy) return;
    thread.state = State::kThinks;
    teams_[thread.team].unanswered |= !StoreAnswered(event);
    const Json& error = event.error.is_array() ? event.error.at(0) : event.error;
    Json last = {{"type", EventTypeName(event.type)}};
    if (event.type == EventType::kOk) last["result"] = event.value;
    if (event.has_observed && event.observed != error) last["result"] = event.observed;
    if (!error.is_null()) last["error"] = error;
    thread.last = DumpJson(last);
  }

  KeyCoverage Coverage() const {
    const auto unread = [this](int64_t key) { return !read_.contains(key); };
    return {keys_, std::ssize(read_), std::ranges::count_if(refused_, unread)};
  }

 private:
  enum class State : uint8_t { kThinks, kReady, kBusy, kAtBarrier, kDone };
  struct Thread {
    int64_t team = -1;  // -1: it is left over, and does nothing
    State state = State::kDone;
    int64_t step = 0, due = 0;
    std::string last = "null";
    Op op = {};
  };
  struct Team {
    int first = 0, size = 0;
    int64_t key = -1, operations = 0, idle = 0;
    // The rest is for the final phase.
    bool has_key = false, unanswered = false, ever_answered = false, over = false;
    int64_t failing_since = -1;
    std::set<int64_t> failed = {};
  };

  std::span<Thread> ThreadsOf(const Team& team) {
    return std::span(threads_).subspan(team.first, team.size);
  }
  Json KeyOf(const Team& team) const {
    return options_.keyed ? Json(Format("k{}", team.key)) : Json();
  }

  /// Brings a free thread closer to its next operation. Returns whether anything has changed.
  bool Advance(int32_t number, int64_t now) {
    Thread& thread = threads_[number];
    Team& team = teams_[thread.team];
    if (thread.state == State::kThinks) {
      if (thread.due <= now) Ask(number, now);
      return thread.state != State::kThinks && thread.state != State::kReady;
    }
    if (thread.state == State::kReady || team.over) return false;
    bool barrier = false;
    for (const Thread& other : ThreadsOf(team)) {
      if (other.state != State::kAtBarrier && other.state != State::kDone) return false;
      barrier |= other.state == State::kAtBarrier;
    }
    if (!barrier) return ChangeKey(team, now);
    for (Thread& other : ThreadsOf(team)) {
      if (other.state == State::kAtBarrier) other.state = State::kThinks;
    }
    return true;
  }

  bool ChangeKey(Team& team, int64_t now) {
    int64_t due = now;
    if (before_ == nullptr) {
      team.key = keys_++;
    } else {
      if (std::exchange(team.has_key, false) && !EndFinal(team, now)) {
        if (HandOver(team)) return true;
        due += kPauseOfFinal;
      }
      team.over = team.over || waiting_.empty();
      if (team.over) return false;
      team.key = waiting_.front();
      waiting_.pop_front();
      team.has_key = true;
      team.idle = 0;
    }
    team.operations = 0;
    team.unanswered = false;
    for (Thread& thread : ThreadsOf(team)) {
      thread = {.team = thread.team, .state = State::kThinks, .due = due};
    }
    return true;
  }

  /// A follower may refuse for ever, so a thread that has nothing left to do gets the key.
  bool HandOver(Team& failed) {
    const auto idle = std::ranges::find_if(
        teams_, [](const Team& team) { return team.over && team.failing_since < 0; });
    if (idle == teams_.end()) return false;
    idle->over = false;
    failed.over = true;
    return true;
  }

  /// Returns whether the store has answered everything. Otherwise the key gets another turn.
  bool EndFinal(Team& team, int64_t now) {
    if (!team.unanswered) {
      read_.insert(team.key);
      team.ever_answered |= team.operations > 0;
      if (team.operations > 0) team.failing_since = -1;
      return true;
    }
    waiting_.push_back(team.key);
    team.failed.insert(team.key);
    if (team.failing_since < 0) team.failing_since = now;
    team.over = now - team.failing_since >= kPatienceOfFinal;
    if (team.over && team.ever_answered) refused_.merge(team.failed);
    return false;
  }

  void Ask(int32_t number, int64_t now) {
    Thread& thread = threads_[number];
    Team& team = teams_[thread.team];
    const int64_t limit = before_ == nullptr ? options_.workload.ops_per_key : 0;
    thread.state = State::kDone;
    if (limit > 0 && team.operations >= limit) return;
    const Json key = KeyOf(team);
    const int role = (number - team.first + team.size - shift_ % team.size) % team.size;
    std::string fields = Format(
        ",\"slot\":{},\"key\":{},\"thread\":{},\"threads\":{},\"step\":{},\"final\":{},\"seed\":{},"
        "\"last\":{}",
        number, DumpJson(key), role, team.size, thread.step, before_ != nullptr ? "true" : "false",
        random_.Next() >> 33, std::exchange(thread.last, "null"));
    if (thread.step++ == 0 && !options_.functions.empty()) {
      fields += ",\"functions\":" + DumpJson(options_.functions);
    }
    Json answer = program_->Ask("next", fields);
    if (answer["f"].is_string() && answer["f"] != "") {
      thread.op = MakeOp(answer["f"], std::move(answer["value"]), key);
      RequireFunction(thread.op.f);
      thread.state = State::kReady;
      ++team.operations;
      team.idle = 0;
    } else if (answer["sleep_ms"].is_number()) {
      const double milliseconds = std::clamp(answer["sleep_ms"].get<double>(), 0.001, 1e9);
      thread.due = now + static_cast<int64_t>(milliseconds * kMillisecond);
      thread.state = State::kThinks;
    } else if (answer["barrier"] != true && answer["done"] != true) {
      program_->Reject(R"(one with "f", "sleep_ms", "barrier":true or "done":true)");
    } else if (++team.idle > kMostIdleAnswers * team.size) {
      program_->Fail("its threads never come to an operation: they must yield op(…)");
    } else if (answer["barrier"] == true) {
      thread.state = State::kAtBarrier;
    }
  }

  void RequireFunction(const std::string& f) const {
    const std::vector<std::string>& functions = options_.functions;
    if (functions.empty() || std::ranges::contains(functions, f)) return;
    program_->Fail(Format("the target's client has no function '{}', only {}", f, Join(functions)));
  }

  const std::shared_ptr<WorkloadProgram> program_;
  const OwnOperationsOptions options_;
  OwnPhase* const before_;  // the main phase, if this is the final one
  Random random_;
  std::vector<Thread> threads_;
  std::vector<Team> teams_;
  int64_t keys_ = 0;
  std::deque<int64_t> waiting_;  // for their final operations
  std::set<int64_t> read_, refused_;
  // The rest is for the main phase.
  bool rests_ = false;  // during the final one
  int shift_ = 0;
  int64_t until_ = INT64_MAX, allowed_ = INT64_MAX;  // a time, and a number of operations
};

class OwnGenerator : public Generator {
 public:
  /// `begin` is called with the time when the generator is first asked. It may be empty.
  explicit OwnGenerator(std::shared_ptr<OwnPhase> phase,
                        std::function<void(int64_t)> begin = nullptr)
      : phase_(std::move(phase)), begin_(std::move(begin)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (!begin_) return phase_->Next(context, self);
    begin_(context.time);
    return phase_->Next(context, std::make_shared<OwnGenerator>(phase_));
  }

 private:
  const std::shared_ptr<OwnPhase> phase_;
  const std::function<void(int64_t)> begin_;
};

}  // namespace

std::function<void(const Event&)> AddOwnOperations(const WorkloadFile& file,
                                                   const OwnOperationsOptions& options,
                                                   Workload* workload) {
  const int threads = options.workload.concurrency;
  const int64_t keys = options.keyed ? options.workload.key_count : 1;
  int teams = static_cast<int>(std::min<int64_t>(keys > 0 ? keys : threads, threads));
  if (file.threads > 0) teams = std::min(teams, threads / file.threads);
  if (file.threads == 0 && keys == 0) teams = std::max(1, threads / kOwnThreadsPerKey);
  const int size = file.threads > 0 ? file.threads : (threads + teams - 1) / teams;
  const auto program = std::make_shared<WorkloadProgram>(file);
  const auto main = std::make_shared<OwnPhase>(program, options, size, teams, nullptr);
  const auto last = std::make_shared<OwnPhase>(program, options, 1, threads, main.get());
  workload->generator = std::make_shared<OwnGenerator>(main);
  workload->go_on = [main](int turn) {
    return std::make_shared<OwnGenerator>(main, std::bind_front(&OwnPhase::GoOn, main, turn));
  };
  if (file.has_final) {
    workload->final_generator =
        std::make_shared<OwnGenerator>(last, [last](int64_t) { last->BeginRound(); });
    workload->coverage = [last] { return last->Coverage(); };
  }
  return [main, last](const Event& event) {
    main->Take(event);
    last->Take(event);
  };
}

}  // namespace cleave
