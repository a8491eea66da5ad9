// The runner. Three things drive it: a completion, the timer, and the start of a Run. Each of them
// posts Pump, which runs only once for all of them. So every completion that is ready is taken
// before new invocations.
#include "harness/run/runner.h"

#include <algorithm>

#include "harness/base/check.h"
#include "harness/run/asio.h"
#include "harness/run/clients/answers.h"
#include "harness/run/runner_state.h"

namespace cleave {
namespace {

// When a run is stopped, open operations get this much time.
constexpr int64_t kStopGrace = kSecond;
// The runner does not sleep for less than this, so operations that are due within it go together.
// At 20,000 operations a second, a sleep for each would triple the cost of an operation.
constexpr int64_t kCoalesce = kMillisecond;
// After so many invocations the other handlers get their turn. Otherwise clients that fail at once
// would keep out Ctrl-C.
constexpr int kInvocationsAtOnce = 256;
// Each overdue operation holds a connection, and perhaps a thread of the server. The oldest are
// kept, because they were under way when the fault began.
constexpr int kMostOverduePerThread = 3;

}  // namespace

Runner::Runner(asio::any_io_executor executor, RunnerConfig config)
    : executor_(executor),
      config_(std::move(config)),
      start_(std::chrono::steady_clock::now()),
      random_(Random::For(config_.seed, "runner")),
      timer_(executor),
      ended_(executor),
      self_(std::make_shared<Runner*>(this)) {
  CHECK(config_.journal != nullptr) << "a runner records what it does";
  if (config_.nemesis != nullptr) context_.threads.push_back(kNemesis);
  for (int32_t thread = 0; thread <= config_.concurrency; ++thread) {
    auto worker = std::make_unique<Worker>();
    worker->thread = thread < config_.concurrency ? thread : kNemesis;
    if (worker->thread >= 0) {
      context_.threads.push_back(thread);
      processes_.push_back(thread);
      if (config_.node_of) worker->node = config_.node_of(thread);
    }
    workers_.push_back(std::move(worker));
  }
  context_.free = context_.threads;
  context_.processes = &processes_;
  context_.chance = random_.Next();
}

Runner::~Runner() {
  *self_ = nullptr;
  for (const auto& worker : workers_) Abandon(*worker);
  for (const auto& [process, overdue] : overdue_) Abandon(overdue->worker);
}

Runner::Worker& Runner::WorkerOf(int32_t thread) {
  return thread < 0 ? *workers_.back() : *workers_[thread];
}

int64_t Runner::Now() const {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now() - start_).count();
}

asio::awaitable<void> Runner::Run(GeneratorPtr generator) {
  CHECK(!running_) << "one Run at a time";
  running_ = true;
  exhausted_ = false;
  error_ = nullptr;
  generator_ = std::move(generator);
  held_ = Step{};
  PumpSoon();
  while (running_) {
    ended_.expires_at(asio::steady_timer::time_point::max());
    boost::system::error_code ignored;
    co_await ended_.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  }
  if (error_) std::rethrow_exception(error_);
}

asio::awaitable<void> Runner::RunUnrecorded(GeneratorPtr generator,
                                            const std::function<void(const Event&)>& take) {
  unrecorded_ = take;  // until the Run ends
  return Run(std::move(generator));
}

void Runner::Exhaust() {
  if (!exhausted_) exhausted_at_ = Now();
  exhausted_ = true;
}

void Runner::Stop() {
  if (!running_) return;
  Exhaust();
  int64_t latest = Now() + kStopGrace;
  for (const auto& worker : workers_) {
    if (!worker->busy || worker->thread == kNemesis) continue;
    bool asleep = worker->op.kind == Op::Kind::kSleep;
    worker->deadline = std::min(worker->deadline, asleep ? int64_t{0} : latest);
    next_deadline_ = std::min(next_deadline_, worker->deadline);
  }
  if (workers_.back()->busy && workers_.back()->op.kind == Op::Kind::kSleep) {
    workers_.back()->deadline = next_deadline_ = 0;
  }
  PumpSoon();
}

void Runner::CloseClients() {
  for (const auto& worker : workers_) {
    if (worker->thread == kNemesis || worker->session == nullptr) continue;
    Abandon(*worker);
    Retire(worker->thread, processes_[worker->thread]);
  }
}

void Runner::Retire(int32_t thread, int32_t process) {
  do process += config_.concurrency;
  while (threadless_.contains(process));
  processes_[thread] = process;
}

ProcessClient Runner::GiveUpClient(const std::string& node) {
  for (const auto& worker : workers_) {
    if (running_ || node.empty() || worker->node != node || !worker->session) continue;
    const int32_t process = processes_[worker->thread];
    Retire(worker->thread, process);
    return {process, std::move(std::exchange(worker->session, nullptr)->owned)};
  }
  const int32_t last = threadless_.empty() ? 0 : *threadless_.rbegin();
  return {*threadless_.insert(std::max(last, std::ranges::max(processes_)) + 1).first, nullptr};
}

void Runner::PumpSoon() {
  if (pump_posted_ || !running_) return;
  pump_posted_ = true;
  asio::post(executor_, [self = self_] {
    if (*self != nullptr) (*self)->Pump();
  });
}

void Runner::Pump() {
  pump_posted_ = false;
  if (!running_) return;
  try {
    PumpOrThrow();
  } catch (...) {
    End(std::current_exception());
  }
}

void Runner::PumpOrThrow() {
  if (int64_t now = Now(); now >= next_deadline_) CheckDeadlines(now);
  for (int n = 0; running_ && !exhausted_ && AskAndInvoke(); ++n) {
    if (n == kInvocationsAtOnce) {
      PumpSoon();
      break;
    }
  }
  if (!running_) return;  // a completion could not be recorded, which ended the run
  if (exhausted_ && busy_ == 0) {
    End(nullptr);
    return;
  }
  Arm(next_deadline_);
}

bool Runner::AskAndInvoke() {
  context_.time = Now();
  if (held_.kind != Step::Kind::kOp) {
    held_ = generator_ ? generator_->Next(context_, generator_) : Step{};
  }
  if (held_.kind == Step::Kind::kDone) {
    Exhaust();
    return false;
  }
  if (held_.kind == Step::Kind::kOp && held_.time <= context_.time) {
    Step step = std::move(held_);
    held_ = Step{};
    Invoke(std::move(step));
    return true;
  }
  if (held_.kind == Step::Kind::kPending) {
    if (held_.time == INT64_MAX && context_.free.size() == context_.threads.size()) {
      throw std::logic_error("the generator waits, but nothing is open that it could wait for");
    }
    generator_ = std::move(held_.next);
  }
  Arm(std::max(held_.time, context_.time + kCoalesce));
  return false;
}

void Runner::Invoke(Step step) {
  Worker& worker = WorkerOf(step.thread);
  auto place = std::lower_bound(context_.free.begin(), context_.free.end(), step.thread);
  CHECK(place != context_.free.end() && *place == step.thread && !worker.busy)
      << "a generator chose thread " << step.thread << ", which is not free";
  context_.free.erase(place);
  context_.chance = random_.Next();
  worker.busy = true;
  worker.cancelled = false;
  worker.process = context_.Process(step.thread);
  worker.op = std::move(step.op);
  ++busy_;
  generator_ = std::move(step.next);
  int64_t now = Now();
  bool is_invocation = worker.op.kind == Op::Kind::kInvoke;
  if (is_invocation && worker.thread >= 0 && config_.node_of) {
    std::string node = config_.node_of(worker.thread);
    if (node != worker.node) worker.session = nullptr;  // The thread has moved to another node.
    worker.node = std::move(node);
  }
  if (is_invocation) Record(worker, EventType::kInvoke, nullptr, now);
  if (generator_) {
    GeneratorEvent event{EventType::kInvoke, &worker.op, worker.thread, worker.process, now};
    generator_ = generator_->Update(context_, event, generator_);
  }
  if (worker.op.kind == Op::Kind::kLog) {
    if (config_.log)
      config_.log(worker.op.value.is_string() ? worker.op.value.get<std::string>()
                                              : DumpJson(worker.op.value));
    Finish(worker, EventType::kOk);
    return;
  }
  const int64_t timeout =
      TimeoutOf(worker.op, worker.thread < 0 ? config_.nemesis_timeout : config_.op_timeout);
  const bool listens = config_.listen && worker.thread >= 0 && worker.op.patience == 0;
  worker.listen = listens && !unrecorded_ ? config_.listen() : 0;
  worker.deadline = now + (is_invocation ? timeout : worker.op.sleep);
  next_deadline_ = std::min(next_deadline_, worker.deadline);
  if (is_invocation) Start(worker);
}

void Runner::Start(Worker& worker) {
  if (worker.session == nullptr) {
    auto session = std::make_shared<Session>();
    if (worker.thread == kNemesis) {
      session->client = config_.nemesis;
    } else {
      try {
        session->owned = config_.open(worker.process, worker.thread);
      } catch (...) {
        const std::exception_ptr error = std::current_exception();
        Complete(worker, IsEnvironmentError(error) ? error : nullptr, NotOpened(error));
        return;
      }
      session->client = session->owned.get();
    }
    worker.session = std::move(session);
  }
  std::shared_ptr<Session> session = worker.session;
  Invocation& invocation = session->invocation;
  invocation.f = worker.op.f;
  invocation.value = worker.op.value;
  invocation.key = worker.op.key;
  invocation.process = worker.process;
  invocation.thread = worker.thread;
  invocation.time = context_.time;
  invocation.deadline = worker.deadline + worker.listen;
  asio::awaitable<Completion> answer;
  try {
    answer = session->client->Invoke(invocation);
  } catch (...) {  // not a coroutine, or no memory for its frame
    Complete(worker, std::current_exception(), Completion{});
    return;
  }
  auto slot = session->cancel.slot();
  asio::co_spawn(executor_, std::move(answer),
                 asio::bind_cancellation_slot(slot, OnCompletion{self_, session, &worker}));
}

void Runner::Complete(Worker& worker, std::exception_ptr error, Completion completion) {
  if (!running_) return;
  try {
    if (error != nullptr) completion = worker.cancelled ? Unanswered("timeout") : Thrown(error);
    completion = Decide(worker.op.f, worker.op.value, std::move(completion));
    EventType type = worker.thread < 0 ? EventType::kInfo : TypeOf(completion.outcome);
    Record(worker, type, &completion, Now());
    bool retired = type == EventType::kInfo && worker.thread >= 0;
    // A client that was cancelled or has thrown may be in the middle of a conversation.
    if (retired || worker.cancelled || error != nullptr) worker.session = nullptr;
    Finish(worker, type, completion.served);
    if (IsEnvironmentError(error)) End(error);
  } catch (...) {
    End(std::current_exception());
  }
}

void Runner::Finish(Worker& worker, EventType type, bool served) {
  const int64_t now = Now();
  worker.busy = false;
  --busy_;
  held_ = Step{};
  if (served) {
    worker.pause = 0;
    Free(worker);
  } else {
    worker.pause = std::max(config_.pause, std::min(2 * worker.pause, config_.longest_pause));
    worker.deadline = now + worker.pause;
    next_deadline_ = std::min(next_deadline_, worker.deadline);
  }
  if (generator_) {
    GeneratorEvent event{type, &worker.op, worker.thread, worker.process, now, served};
    generator_ = generator_->Update(context_, event, generator_);
  }
  if (type == EventType::kInfo && worker.thread >= 0) {
    Retire(worker.thread, worker.process);
  }
  PumpSoon();
}

void Runner::Free(Worker& worker) {
  worker.deadline = INT64_MAX;
  auto& free = context_.free;
  free.insert(std::lower_bound(free.begin(), free.end(), worker.thread), worker.thread);
}

void Runner::CheckDeadlines(int64_t now) {
  for (const auto& worker : workers_) {
    if (worker->deadline <= now) Expire(*worker, now);
  }
  next_deadline_ = INT64_MAX;
  for (const auto& worker : workers_) next_deadline_ = std::min(next_deadline_, worker->deadline);
}

void Runner::Expire(Worker& worker, int64_t now) {
  if (!worker.busy) {
    held_ = Step{};  // the thread may have something to do before that
    Free(worker);
    return;
  }
  if (worker.op.kind == Op::Kind::kSleep) {
    Finish(worker, EventType::kOk);
    return;
  }
  const bool has_room = std::ssize(overdue_) < int64_t{kMostOverduePerThread} * config_.concurrency;
  if (worker.listen > 0 && has_room && !worker.cancelled) return KeepListening(worker);
  if (!worker.cancelled) {
    worker.cancelled = true;
    worker.deadline = now + (worker.thread < 0 ? config_.nemesis_grace : config_.grace);
    std::shared_ptr<Session> session = worker.session;
    session->cancel.emit(asio::cancellation_type::terminal);
    return;
  }
  Abandon(worker);
  Complete(worker, nullptr, Unanswered("timeout"));
}

void Runner::KeepListening(Worker& worker) {
  auto& overdue = overdue_[worker.process];
  overdue = std::make_unique<Overdue>(Overdue{worker, asio::steady_timer(executor_)});
  overdue->timer.expires_after(std::chrono::nanoseconds(worker.listen));
  overdue->timer.async_wait([self = self_, process = worker.process](boost::system::error_code) {
    if (*self == nullptr || !(*self)->IsOverdue(process)) return;
    (*self)->CompleteOverdue(process, Unanswered("timeout"));
  });
  worker.session = nullptr;

  const Completion timeout = Decide(worker.op.f, worker.op.value, Unanswered("timeout"));
  const EventType type = TypeOf(timeout.outcome);
  FillEvent(worker, type, &timeout, Now());
  if (config_.overdue) config_.overdue(event_);
  Finish(worker, type);
  // A process has only one open operation, so here a read ends it too.
  Retire(worker.thread, worker.process);
}

void Runner::CompleteOverdue(int32_t process, Completion completion) {
  Worker& worker = overdue_.at(process)->worker;
  Abandon(worker);
  completion = Decide(worker.op.f, worker.op.value, std::move(completion));
  try {
    Record(worker, TypeOf(completion.outcome), &completion, Now());
  } catch (...) {
    End(std::current_exception());  // Between two Runs it stays open, which means info.
  }
  overdue_.erase(process);
}

void Runner::StopListening() {
  while (!overdue_.empty()) CompleteOverdue(overdue_.begin()->first, Unanswered("timeout"));
}

void Runner::Abandon(Worker& worker) {
  if (worker.session == nullptr) return;
  std::shared_ptr<Session> session = std::move(worker.session);
  session->abandoned = true;
  if (worker.busy) session->cancel.emit(asio::cancellation_type::terminal);
}

void Runner::GiveUp(Worker& worker) {
  Abandon(worker);
  if (!worker.busy) return;
  worker.busy = false;
  --busy_;
  // Its operation stays open in the history, so nothing else may come from its process.
  if (worker.thread >= 0) Retire(worker.thread, worker.process);
}

void Runner::FillEvent(const Worker& worker, EventType type, const Completion* completion,
                       int64_t now) {
  DescribeOperation(worker.op, completion, &event_);
  event_.time = now;
  event_.process = worker.thread < 0 ? kNemesis : worker.process;
  event_.type = type;
  if (event_.node.empty()) event_.node = worker.node;
}

void Runner::Record(const Worker& worker, EventType type, const Completion* completion,
                    int64_t now) {
  FillEvent(worker, type, completion, now);
  if (unrecorded_ && !IsOverdue(worker.process)) return unrecorded_(event_);
  Append(&event_);
  if (config_.observe) config_.observe(event_);
}

void Runner::Append(Event* event) {
  event->index = index_++;
  std::string node;
  if (!config_.records_nodes) node.swap(event->node);
  config_.journal->Append(*event);
  if (!config_.records_nodes) node.swap(event->node);
  if (event->process == kNemesis) return;
  switch (event->type) {
    case EventType::kInvoke: ++counts_.invoked; break;
    case EventType::kOk: ++counts_.ok; break;
    case EventType::kFail: ++counts_.fail; break;
    case EventType::kInfo: ++counts_.info; break;
  }
}

int64_t Runner::Mark(std::string_view what, Json value) {
  event_ = Event{};
  event_.time = Now();
  event_.process = kNemesis;
  event_.type = EventType::kInfo;
  event_.f = what;
  event_.value = std::move(value);
  Append(&event_);
  return event_.time;
}

void Runner::Arm(int64_t time) {
  if (time == INT64_MAX || time >= armed_) return;
  armed_ = time;
  timer_.expires_at(start_ + std::chrono::nanoseconds(time));
  timer_.async_wait([self = self_](boost::system::error_code error) {
    if (error || *self == nullptr) return;
    (*self)->armed_ = INT64_MAX;
    (*self)->PumpSoon();
  });
}

void Runner::End(std::exception_ptr error) {
  if (!running_) return;  // the first failure is the one to report
  Exhaust();
  running_ = false;
  error_ = error;
  generator_ = nullptr;
  unrecorded_ = nullptr;
  held_ = Step{};
  for (const auto& worker : workers_) {
    if (error != nullptr) GiveUp(*worker);
    worker->deadline = INT64_MAX;  // pauses end with the run
    worker->pause = 0;
  }
  context_.free = context_.threads;
  timer_.cancel();
  armed_ = INT64_MAX;
  ended_.cancel();
}

}  // namespace cleave
