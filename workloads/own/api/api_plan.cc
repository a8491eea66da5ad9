// See api_plan.h.
#include "workloads/own/api/api_plan.h"

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "workloads/own/api/request_replay.h"
#include "workloads/own/api/requests_again.h"
#include "workloads/own/own_plan.h"

namespace cleave {
namespace {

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
    throw UsageError(Format("--beside takes api, or a file of requests such as ./{}.py", word));
  }
  if (word == kApiWorkload && target.api.empty()) {
    throw UsageError(Format("target {} has no requests for the workload api: {}", target.name,
                            target.file.empty()
                                ? "give a file of your own in its place"
                                : Format("{} needs \"api\" for that", target.file.string())));
  }
  auto file =
      LoadWorkloadFile(word == kApiWorkload ? target.api.string() : word, target.name, settings);
  if (file->HasRequests() && file->has_client) return file;
  throw UsageError(
      Format("{} is no file of requests: it needs a class that derives from cleave_api.Api, and a "
             "class Client",
             file->path.string()));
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
