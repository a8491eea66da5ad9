// Runs a workload that is a user's commands: --setup once, --run again and again, and --check
// before the faults, after them, and after the audit's restart. It only decides what runs when. The
// verdict comes from the marks: see workloads/own/commands/judge_commands.cc.
#include "harness/controller/assertions/assertion_watch.h"
#include "harness/controller/driver/command_starter.h"
#include "harness/controller/driver/exchanges.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/history/verdict_words.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "harness/run/workload_error.h"
#include "workloads/own/commands/command_variables.h"

namespace cleave {
namespace {

/// A command that fails at once, because the store is down, must not fill the machine.
constexpr std::chrono::milliseconds kAfterFailedCommand{200};
/// A command that has ended so often without an answer of the store is not going to get one.
constexpr int kStartsWithoutStore = 3;
/// At the end, --run goes on for this long after the store has answered it again.
constexpr int64_t kLastLoad = 2 * kSecond;
/// A command that ends so soon after a healing may have met its error only then.
constexpr int64_t kErrorsOfFault = kSecond;

std::vector<std::string> NamesOfServingNodes(const TestSetup& setup) {
  std::vector<std::string> names;
  for (const Node* node : NodesWithClients(setup)) names.push_back(node->name());
  return names;
}

class Driver : public RunPart, public std::enable_shared_from_this<Driver> {
 public:
  explicit Driver(const LiveRun& run)
      : setup_(run.setup),
        nemesis_(run.nemesis),
        limit_(setup_.options.recovery_time > 0 ? setup_.options.recovery_time
                                                : TestOptions().recovery_time),
        traffic_(run.nemesis.context().clients),
        exchanges_(&traffic_, NamesOfServingNodes(setup_), setup_.options.op_timeout),
        assertions_(AssertionWatch::Of(setup_)),
        starter_(setup_, &traffic_, &assertions_, [&run](const Node& node) {
          return VariablesOfCommands(*run.plan.target, run.setup, node);
        }) {
    setup_.workload.generator = exchanges_.Until([this] { return IsOver(); });
  }

  ClientOpener WrapClients(ClientOpener) override {
    return [this](Node&, int32_t) { return exchanges_.Open(); };
  }

  void TakeMark(const Event& event) override {
    if (!std::exchange(has_time_, true)) starter_.SetTime(event.time);
  }

  void Take(const Event& event, RunPhase) override {
    if (event.process != kNemesis) return;
    const bool calm = event.type != EventType::kInvoke && nemesis_.HealOps().empty();
    calm_from_ = calm ? event.time + kErrorsOfFault : INT64_MAX;
  }

  asio::awaitable<void> BeforeClients() override {
    if (!setup_.options.setup.empty()) {
      const auto enough = [this](int64_t age) { return age > limit_; };
      const RecordedCommand end =
          co_await starter_.Run(RecordedCommand::kSetup, RecordedCommand::kBeforeFaults, enough);
      Require(end, "");
    }
    if (has_check()) {
      const RecordedCommand end = co_await Check(RecordedCommand::kBeforeFaults);
      Require(end, ", but it must pass before the first fault, on the data of --setup");
      check_asks_store_ = end.answers > 0;
    }
    exchanges_.SkipPast();
    answers_before_run_ = traffic_.answers();
    const auto executor = co_await asio::this_coro::executor;
    asio::co_spawn(executor, RunAgainAndAgain(),
                   [self = shared_from_this()](const std::exception_ptr& error) {
                     self->error_ = error;
                     self->over_ = true;
                   });
  }

  /// The time limit is not extended for a command that has never reached the store.
  GeneratorPtr AtTimeLimit(int64_t) override { return HasReachedStore() ? nullptr : gen::Sleep(1); }

  asio::awaitable<void> AfterFaults() override {
    healed_ = true;
    co_return;
  }

  void AfterRecovery(bool all_ready) override {
    if (!all_ready) starter_.Close();
  }

  asio::awaitable<void> BeforeFinalReads(const LastPhase& last) override {
    if (starter_.closed()) co_return;
    exchanges_.SkipPast();
    answers_at_recovery_ = traffic_.answers();
    recovered_at_ = starter_.Now();
    const GeneratorPtr rest = gen::Clients(setup_.workload.generator);
    co_await last.runner.Run(rest);
    if (has_check() && HasReachedStore()) co_await JudgeByCheck(RecordedCommand::kAfterFaults);
  }

  asio::awaitable<void> AtRest(const LastPhase& last, Rest rest, TestOutcome*) override {
    if (rest != kAfterLastWrites || !last.restarted || !check_passed_) co_return;
    co_await JudgeByCheck(RecordedCommand::kAfterRestart);
  }

  bool AtViolation(const std::string&) override {
    violated_ = !setup_.options.keep_going;
    return false;
  }

  void BeforeStop() override { starter_.Close(); }
  void Hurry() override { starter_.Close(); }

  std::string WaitsFor() const override {
    const std::string option = starter_.Running();
    return option.empty() || (option == "--run" && !healed_) ? "" : "the end of " + option;
  }

  std::vector<std::string> Warnings() const override { return starter_.Warnings(); }

 private:
  bool has_check() const { return !setup_.options.check.empty(); }
  bool HasReachedStore() const { return traffic_.answers() > answers_before_run_; }
  bool HasReachedStoreAgain() const { return traffic_.answers() > answers_at_recovery_; }

  bool IsOver() const {
    if (error_) std::rethrow_exception(error_);
    return over_;
  }

  void Require(const RecordedCommand& end, const std::string& rule) const {
    if (end.Succeeded() || starter_.closed()) return;
    const std::string late = " did not end within --recovery-time, " + Duration(limit_);
    throw WorkloadError(end.Subject() + (end.stopped ? late : " " + end.Ending() + rule) +
                        end.Quote());
  }

  void Violate(const char* anomaly, const RecordedCommand& end) const {
    setup_.mark(kViolationMark,
                {{"what", end.Subject() + " " + end.Ending()}, {"anomaly", anomaly}});
  }

  /// Repeats the check until it has decided, or the recovery time is over.
  asio::awaitable<RecordedCommand> Check(RecordedCommand::Moment moment) {
    const int64_t until = starter_.Now() + limit_;
    const auto late = [this, until](int64_t) { return starter_.Now() > until; };
    for (;;) {
      const RecordedCommand end = co_await starter_.Run(RecordedCommand::kCheck, moment, late);
      const bool decided = end.Succeeded() || end.Refutes(check_asks_store_);
      // Before the faults, the store is ready, so repeating a failed check would not help.
      if (decided || end.stopped || moment == RecordedCommand::kBeforeFaults) co_return end;
      co_await Sleep(kAfterFailedCommand);
      if (late(0)) co_return end;
    }
  }

  asio::awaitable<void> JudgeByCheck(RecordedCommand::Moment moment) {
    const RecordedCommand end = co_await Check(moment);
    check_passed_ = end.Succeeded();
    if (end.Refutes(check_asks_store_)) Violate(kCheckFailed, end);
  }

  /// Stopping --run can leave its work half done, so a command that has ended by itself before may
  /// finish. Without --check or an Always it must finish, because only its exit code judges it.
  bool HasRunEnough(int64_t age) const {
    if (!recovered_at_) return false;
    const int64_t waited = std::min(age, starter_.Now() - *recovered_at_);
    if (waited > limit_ || violated_ || !HasReachedStore()) return true;
    return (has_check() || assertions_.JudgesRun()) && HasReachedStoreAgain() &&
           waited > kLastLoad && age > kLastLoad + (2 * longest_start_);
  }

  asio::awaitable<void> RunAgainAndAgain() {
    for (int starts = 1;; ++starts) {
      const bool after_faults = recovered_at_.has_value();
      const auto enough = [this](int64_t age) { return HasRunEnough(age); };
      RecordedCommand end = co_await starter_.Run(
          RecordedCommand::kRun,
          after_faults ? RecordedCommand::kAfterFaults : RecordedCommand::kDuringFaults, enough);
      // A start that a fault has cut short does not show how long the command takes.
      const bool whole = end.Succeeded() || (end.Failed() && starter_.Now() > calm_from_);
      if (whole) longest_start_ = std::max(longest_start_, starter_.Now() - end.began);
      if (end.IsMissing() && !FirstFault::HasBegun()) Require(end, "");
      if (starter_.closed() || (!HasReachedStore() && starts == kStartsWithoutStore)) co_return;
      const bool excused = has_check() && FirstFault::HasBegun() && !end.HadMemoryError();
      if (end.Failed() && HasReachedStore() && !excused) {
        Violate(kCommandFailed, end);
        if (violated_) co_return;
      }
      if (end.Failed()) co_await Sleep(kAfterFailedCommand);
      if (!healed_) continue;
      while (!recovered_at_ && !starter_.closed()) co_await Sleep(StoreTraffic::kTick);
      if (!recovered_at_ || violated_ || end.stopped) co_return;
      // The last start must show that the command works again.
      const bool shown = end.Succeeded() && (after_faults || HasReachedStoreAgain());
      const bool needless = end.Succeeded() && !FirstFault::HasBegun();
      if (shown || needless || starter_.Now() - *recovered_at_ > limit_) co_return;
    }
  }

  TestSetup& setup_;
  const Nemesis& nemesis_;
  const int64_t limit_;  // nanoseconds for --setup, for --check, and for the end of --run
  StoreTraffic traffic_;
  Exchanges exchanges_;
  AssertionWatch& assertions_;
  CommandStarter starter_;
  uint64_t answers_before_run_ = 0, answers_at_recovery_ = 0;
  int64_t longest_start_ = 0;
  int64_t calm_from_ = 0;  // when the last fault's errors were over; INT64_MAX during a fault
  std::optional<int64_t> recovered_at_;
  bool has_time_ = false, healed_ = false, over_ = false, violated_ = false;
  bool check_asks_store_ = false, check_passed_ = false;
  std::exception_ptr error_;
};

}  // namespace

void SetUpDriver(const LiveRun& run) {
  if (!run.plan.options.run.empty()) run.setup.parts.push_back(std::make_shared<Driver>(run));
}

}  // namespace cleave
