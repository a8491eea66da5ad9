// See api_plan.h.
#include "workloads/own/api/api_plan.h"

#include <deque>
#include <map>
#include <optional>

#include "harness/base/suggest.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generator.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/own/api/requests.h"
#include "workloads/own/api/requests_again.h"
#include "workloads/own/own_plan.h"

namespace cleave {
namespace {

/// Sends the requests of a file again, for --requests.
///
/// Requests with times are sent beside the faults, and a busy machine can change their order.
/// Requests with steps take turns with the faults, so the order is the same on every machine.
class RequestReplay : public Generator, public std::enable_shared_from_this<RequestReplay> {
 public:
  RequestReplay(const ApiRequests& requests, int threads);

  /// Returns the run's generator of faults, which then waits for the steps. The replay lasts until
  /// the faults have had their time. `faults` may be nullptr.
  GeneratorPtr Beside(GeneratorPtr faults);
  Step Next(const Context& context, const GeneratorPtr& self) const override;
  /// Hears each event of a client.
  void Take(const Event& event);

 private:
  class FaultsInTurn;
  /// The requests of one scope and one client. The first stays until the store may have got it.
  struct Lane {
    std::deque<ApiRequest> left;
    int32_t thread = 0;
    int attempts = 0, misses = 0;
    int64_t paused_until = 0;
  };

  bool HasTurn(const Lane& lane) const { return !lane.left.empty() && lane.left[0].step <= step_; }
  bool StepIsOver() const;
  void TakeInSteps(const Event& event, Lane* lane);
  void TakeByTime(const Event& event, Lane* lane) const;

  std::vector<Lane> lanes_;
  const int threads_;
  const size_t listed_;
  bool in_steps_ = false, has_faults_ = false, faults_over_ = false;
  int step_ = 1;
  std::optional<int64_t> last_progress_;
  mutable std::optional<int64_t> begin_;
  mutable std::map<int32_t, size_t> offered_;  // the lane of each thread's latest request
};

constexpr int64_t kTurnPoll = 10 * kMillisecond;

/// Holds each operation of the nemesis back until the step before it is over.
class RequestReplay::FaultsInTurn : public Generator {
 public:
  FaultsInTurn(std::shared_ptr<RequestReplay> replay, GeneratorPtr faults)
      : replay_(std::move(replay)), faults_(std::move(faults)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (context.free.empty() || !replay_->StepIsOver())
      return gen::Pending(self, context.time + kTurnPoll);
    Step step = gen::Ask(faults_, context);
    if (step.kind == Step::Kind::kDone) {
      replay_->faults_over_ = true;
      replay_->step_ = INT32_MAX;  // A schedule may have fewer operations than the file has steps.
    }
    step.next = std::make_shared<FaultsInTurn>(replay_, std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr&) const override {
    if (event.op->kind == Op::Kind::kInvoke && event.type != EventType::kInvoke) {
      ++replay_->step_;
      replay_->last_progress_.reset();
    }
    return std::make_shared<FaultsInTurn>(replay_, gen::Tell(faults_, context, event));
  }

 private:
  std::shared_ptr<RequestReplay> replay_;
  GeneratorPtr faults_;
};

RequestReplay::RequestReplay(const ApiRequests& requests, int threads)
    : threads_(threads), listed_(requests.size()) {
  std::map<std::pair<std::string, int>, size_t> places;
  for (const ApiRequest& one : requests) {
    const size_t place = places.try_emplace({one.scope, one.client}, places.size()).first->second;
    if (place == lanes_.size()) lanes_.push_back({{}, one.client % threads});
    lanes_[place].left.emplace_back(one).number = &one - requests.data() + 1;
    in_steps_ = in_steps_ || one.step > 0;
  }
}

GeneratorPtr RequestReplay::Beside(GeneratorPtr faults) {
  has_faults_ = faults != nullptr;
  if (!has_faults_) step_ = INT32_MAX;
  if (!has_faults_ || !in_steps_) return faults;
  return std::make_shared<FaultsInTurn>(shared_from_this(), std::move(faults));
}

bool RequestReplay::StepIsOver() const {
  return std::ranges::none_of(lanes_, [this](const Lane& lane) { return HasTurn(lane); });
}

Step RequestReplay::Next(const Context& context, const GeneratorPtr& self) const {
  if (!begin_) begin_ = context.time;
  int64_t due = in_steps_ ? context.time + kTurnPoll : INT64_MAX;
  // A scope that gets no answers must not keep the others from their client.
  const auto rank = [](const Lane& lane) { return std::pair(lane.attempts, lane.left[0].at); };
  const Lane* best = nullptr;
  for (const Lane& lane : lanes_) {
    if (!HasTurn(lane) || !std::ranges::binary_search(context.free, lane.thread)) continue;
    const int64_t time = std::max(*begin_ + lane.left[0].at, lane.paused_until);
    due = std::min(due, time);
    if (time <= context.time && (best == nullptr || rank(lane) < rank(*best))) best = &lane;
  }
  if (best == nullptr) {
    const bool done = StepIsOver() && (!has_faults_ || faults_over_);
    return done ? gen::Done() : gen::Pending(self, due);
  }
  const ApiRequest& next = best->left[0];
  const Json value = {{"kind", next.kind},
                      {"text", next.text},
                      {"scope", next.scope},
                      {"number", next.number},
                      {"of", listed_}};
  Step step = gen::Emit(context, MakeOp("request", value, next.scope), self);
  step.thread = best->thread;
  offered_[step.thread] = static_cast<size_t>(best - lanes_.data());
  return step;
}

void RequestReplay::Take(const Event& event) {
  if (!last_progress_ || StoreAnswered(event)) last_progress_ = event.time;
  const auto offered = offered_.find(event.process % threads_);
  if (event.type == EventType::kInvoke || offered == offered_.end()) return;
  Lane* lane = &lanes_[offered->second];
  offered_.erase(offered);
  if (in_steps_) {
    TakeInSteps(event, lane);
  } else {
    TakeByTime(event, lane);
  }
}

/// The fault may have struck the client's node or the scope's leader. So a request without an
/// answer goes to the next node, until the store has had time for an election.
void RequestReplay::TakeInSteps(const Event& event, Lane* lane) {
  constexpr int kMostAttempts = 100, kAttemptsOfTimeout = 15;
  constexpr int64_t kPause = 200 * kMillisecond, kLongestSilence = 15 * kSecond;
  lane->attempts += event.type == EventType::kFail ? 1 : kAttemptsOfTimeout;
  const bool silent = event.time - *last_progress_ > kLongestSilence;
  if (!StoreAnswered(event) && lane->attempts < kMostAttempts && !silent) {
    lane->thread = (lane->thread + 1) % threads_;
    lane->paused_until = event.time + kPause;
    return;
  }
  lane->attempts = 0;
  lane->left.pop_front();
  while (silent && HasTurn(*lane)) lane->left.pop_front();
}

void RequestReplay::TakeByTime(const Event& event, Lane* lane) const {
  constexpr int kMostAttempts = 50, kMostMisses = 3;
  const bool again =
      !StoreAnswered(event) && (event.type == EventType::kFail || lane->left[0].kind == kBeginKind);
  if (again && ++lane->attempts < kMostAttempts) return;
  lane->attempts = 0;
  lane->left.pop_front();
  // Without faults, such a scope is stuck, and each further request would wait for its timeout.
  lane->misses = StoreAnswered(event) ? 0 : lane->misses + 1;
  if (!has_faults_ && lane->misses >= kMostMisses) lane->left.clear();
}

void DemandRequestsAgain(const TestOptions& options, Workload* workload) {
  if (options.recovery_time == 0 || !workload->final_generator) return;
  const auto again = std::make_shared<RequestsAgain>(options.concurrency, options.recovery_time);
  workload->final_generator = gen::Then(workload->final_generator, again);
  workload->final_time += options.recovery_time;
  workload->on_event = [again, file = workload->on_event](const Event& event) {
    if (!again->Take(event)) file(event);
  };
  workload->after_fault = [again, before = workload->after_fault] {
    again->AfterFault();
    if (before) before();
  };
}

/// Lets the file's workload follow the options, once it is set up.
void SetUpRequests(const std::function<void(TestSetup*)>& as_usual, TestSetup* setup) {
  Workload& workload = setup->workload;
  const TestOptions& options = setup->options;
  WorkloadFile file = *workload.file;
  file.command.environment["CLEAVE_API_SKIP"] = Join(options.skip_requests, ",");
  file.command.environment["CLEAVE_API_BESIDE"] = options.beside;
  workload.file = std::make_shared<const WorkloadFile>(std::move(file));
  as_usual(setup);
  // These writes are not recorded, so a difference that they cause could not be shrunk.
  workload.go_on = nullptr;
  workload.write_used_keys = nullptr;
  workload.why_no_writes = "the final requests take their place";
  // A store's description of its API is long, and no request can be sent without it.
  const auto patient = [](Op op) {
    if (op.f == "description") op.timeout = 30 * kSecond;
    return op;
  };
  workload.generator = gen::Map(patient, workload.generator);
  if (options.requests.empty()) {
    DemandRequestsAgain(options, &workload);
    return;
  }
  const auto replay =
      std::make_shared<RequestReplay>(ReadRequestFile(options.requests), options.concurrency);
  const auto in_turn = [replay, has_faults = !options.nemesis.empty()](const GeneratorPtr& faults) {
    return replay->Beside(has_faults ? faults : nullptr);
  };
  setup->parts.push_back(PartOf({.wrap_faults = in_turn}));
  workload.generator = replay;
  workload.on_event = [replay](const Event& event) { replay->Take(event); };
  workload.final_generator = nullptr;
  workload.coverage = nullptr;
  workload.why_no_writes = "only the given requests are sent";
}

/// Requests with clients and a history of their own, so that no checker of a model sees them.
class BesideRequests : public RunPart, public std::enable_shared_from_this<BesideRequests> {
 public:
  explicit BesideRequests(TestSetup setup) : setup_(std::move(setup)) {
    parts_of_run_.swap(setup_.parts);
    const auto set_up = setup_.workload.set_up;
    set_up(&setup_);
  }

  asio::awaitable<void> BeforeClients() override {
    constexpr double kHighestRate = 300;
    for (const auto& part : setup_.parts) co_await part->BeforeClients();
    const auto executor = co_await asio::this_coro::executor;
    const TestOptions& options = setup_.options;
    runner_.emplace(executor, Config());
    ended_.emplace(executor, asio::steady_timer::time_point::max());
    const double rate = options.rate > 0 ? std::min(options.rate, kHighestRate) : kHighestRate;
    const GeneratorPtr paced =
        gen::Stagger(options.seed, static_cast<int64_t>(1e9 / rate), setup_.workload.generator);
    asio::co_spawn(executor, runner_->Run(paced),
                   [self = shared_from_this()](const std::exception_ptr& error) {
                     self->error_ = error;
                     self->over_ = true;
                     self->ended_->cancel();
                   });
  }

  asio::awaitable<void> AfterFaults() override {
    if (!runner_) co_return;
    // The runner may not have begun yet, and then it does not hear the first call.
    while (!over_) {
      runner_->Stop();
      boost::system::error_code cancelled;
      ended_->expires_after(std::chrono::milliseconds(100));
      co_await ended_->async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
    }
    runner_.reset();
    journal_->Close();
    if (error_) std::rethrow_exception(error_);
  }

 private:
  RunnerConfig Config() {
    const auto node_of = [nodes = NodesWithClients(setup_)](int32_t thread) {
      return nodes[static_cast<size_t>(thread) % nodes.size()];
    };
    RunnerConfig config;
    config.concurrency = setup_.options.concurrency;
    config.op_timeout = setup_.options.op_timeout;
    config.seed = setup_.options.seed;
    config.open = [open = WrappedClients(setup_), node_of](int32_t process, int32_t thread) {
      return open(*node_of(thread), process);
    };
    config.node_of = [node_of](int32_t thread) { return node_of(thread)->name(); };
    config.journal = &journal_.emplace(setup_.directory.path() / kBesideHistory);
    config.observe = [this](const Event& event) {
      setup_.workload.on_event(event);
      if (event.type != EventType::kInfo) return;
      for (const auto& part : parts_of_run_) part->TakeUnrecorded(event);
    };
    return config;
  }

  TestSetup setup_;  // with only the parts of these requests
  RunParts parts_of_run_;
  std::optional<Journal> journal_;
  std::optional<Runner> runner_;
  std::optional<asio::steady_timer> ended_;
  std::exception_ptr error_;
  bool over_ = false;
};

void SetUpBeside(const std::shared_ptr<const TargetInfo>& target,
                 const std::shared_ptr<const WorkloadFile>& file, TestSetup* setup) {
  constexpr int kClients = 3;
  TestSetup own = *setup;
  own.options.concurrency = std::max(kClients, file->threads);
  own.workload = WorkloadOfFile(file, target,
                                {.seed = own.options.seed, .concurrency = own.options.concurrency});
  own.workload.set_up = std::bind_front(SetUpRequests, own.workload.set_up);
  setup->parts.push_back(std::make_shared<BesideRequests>(std::move(own)));
}

}  // namespace

std::shared_ptr<const WorkloadFile> RequireRequestsFile(
    const TargetInfo& target, const std::string& word,
    const std::map<std::string, std::string>& settings) {
  if (word != kApiWorkload && !IsWorkloadPath(word)) {
    throw UsageError("--beside takes api, or a file of requests such as ./" + word + ".py");
  }
  if (word == kApiWorkload && target.api.empty()) {
    throw UsageError("target " + target.name + " has no requests for the workload api: " +
                     (target.file.empty() ? "give a file of your own in its place"
                                          : target.file.string() + " needs \"api\" for that"));
  }
  auto file =
      LoadWorkloadFile(word == kApiWorkload ? target.api.string() : word, target.name, settings);
  if (file->HasRequests() && file->has_client) return file;
  throw UsageError(file->path.string() + " is no file of requests: it needs a class that derives " +
                   "from cleave_api.Api, and a class Client");
}

int ClientsOfRequests(const TargetInfo& target, int nodes) {
  const int team = std::max(1, RequireRequestsFile(target, kApiWorkload)->threads);
  return (std::max(2, nodes) + team - 1) / team * team;
}

void PlanRequests(const std::shared_ptr<const TargetInfo>& target, const TestOptions& options,
                  Workload* workload) {
  const bool alone = workload->file && workload->file->HasRequests();
  const bool beside = !options.beside.empty();
  if (!alone && !options.requests.empty()) throw UsageError("--requests needs --workload api");
  if (!alone && !beside) {
    if (options.skip_requests.empty()) return;
    throw UsageError("--skip-requests needs --workload api or --beside api");
  }
  if (options.running || !options.connect.empty()) {
    throw UsageError(
        "the workload api is not safe on a store that is running already: it sends random "
        "requests, administration included. Let Cleave start the store");
  }
  if (alone && beside) throw UsageError("--beside needs a --workload with a model, such as set");
  if (!target->steps.empty()) throw UsageError("a migration cannot run the workload api");
  if (alone) {
    if (!options.requests.empty()) ReadRequestFile(options.requests);
    workload->set_up = std::bind_front(SetUpRequests, workload->set_up);
    return;
  }
  workload->set_up = [target, file = RequireRequestsFile(*target, options.beside),
                      first = workload->set_up](TestSetup* setup) {
    if (first) first(setup);
    SetUpBeside(target, file, setup);
  };
}

}  // namespace cleave
