// Runs a workload that is a user's commands: --setup once, --run again and again, and --check
// before the faults, after them, and after the audit's restart. It only decides what runs when. The
// verdict comes from the marks: see workloads/own/commands/judge_commands.cc.
#include "harness/base/format.h"
#include "harness/base/hangup.h"
#include "harness/controller/assertions/assertion_watch.h"
#include "harness/controller/driver/command_starter.h"
#include "harness/controller/driver/exchanges.h"
#include "harness/controller/driver/recovery_write.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/history/verdict_words.h"
#include "harness/record/request/run_place.h"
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
/// At the end, an endless --run goes on for this long after the store has answered it again.
constexpr int64_t kLastLoad = 2 * kSecond;
/// Tools such as make fail with other codes than 1, but so does many a check that could not ask.
/// Such a failure is an anomaly once it has lasted this long.
constexpr int64_t kLastingFailure = 10 * kSecond;

std::vector<std::string> NamesOfServingNodes(const TestSetup& setup) {
  std::vector<std::string> names;
  for (const Node* node : NodesWithClients(setup)) names.push_back(node->name());
  return names;
}

class Driver : public RunPart, public std::enable_shared_from_this<Driver> {
 public:
  explicit Driver(const LiveRun& run)
      : setup_(run.setup),
        limit_(TimeForCommand(setup_.options)),
        signals_(run.io),
        traffic_(run.nemesis.context().clients, IsLocal(setup_.options)),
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

  asio::awaitable<void> BeforeClients() override {
    CloseAtSignals();
    if (!setup_.options.setup.empty()) {
      const RecordedCommand end =
          co_await starter_.Run(RecordedCommand::kSetup, RecordedCommand::kBeforeFaults,
                                OverdueAt(starter_.Now() + limit_));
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

  void BeforeStop() override {
    starter_.Close();
    signals_.cancel();
  }
  void Hurry() override { starter_.Close(); }

  std::string WaitsFor() const override {
    const std::string option = starter_.Running();
    if (option != "--run") return option.empty() ? "" : Format("the end of {}", option);
    return healed_ ? "the end of --run (give --endless for a load that need not end)" : "";
  }

  std::vector<std::string> Warnings() const override { return starter_.Warnings(); }

 private:
  using MayStop = CommandStarter::MayStop;

  /// An interrupted run cannot pass, so nobody need wait for a command.
  void CloseAtSignals() {
    for (const int signal : {SIGINT, SIGTERM}) signals_.add(signal);
    if (!HangupIsIgnored()) signals_.add(SIGHUP);
    signals_.async_wait([self = shared_from_this()](boost::system::error_code error, int) {
      if (!error) self->starter_.Close();
    });
  }

  CommandStarter::Enough OverdueAt(int64_t time) const {
    return [this, time](int64_t) {
      return starter_.Now() > time ? RecordedCommand::kOverdue : MayStop();
    };
  }

  bool has_check() const { return !setup_.options.check.empty(); }
  bool HasReachedStore() const { return traffic_.answers() > answers_before_run_; }
  bool HasReachedStoreAgain() const { return traffic_.answers() > answers_at_recovery_; }

  bool IsOver() const {
    if (error_) std::rethrow_exception(error_);
    return over_;
  }

  void Require(const RecordedCommand& end, const std::string& rule) const {
    if (end.Succeeded() || !end.assertion.empty() || starter_.closed()) return;
    const std::string late = Format(" did not end within --recovery-time, {}", Duration(limit_));
    throw WorkloadError(end.Subject() + (end.stopped ? late : Format(" {}{}", end.Ending(), rule)) +
                        end.Quote());
  }

  void Violate(const char* anomaly, const RecordedCommand& end) const {
    setup_.mark(kViolationMark,
                {{"what", Format("{} {}", end.Subject(), end.Ending())}, {"anomaly", anomaly}});
  }

  /// Repeats the check until it has decided, or the recovery time is over.
  asio::awaitable<RecordedCommand> Check(RecordedCommand::Moment moment) {
    const CommandStarter::Enough late = OverdueAt(starter_.Now() + limit_);
    for (int64_t lasts_at = INT64_MAX;;) {
      const RecordedCommand end = co_await starter_.Run(RecordedCommand::kCheck, moment, late);
      if (!end.Failed() || !end.assertion.empty()) co_return end;
      // Before the faults, the store is ready, so repeating a failed check would not help.
      const bool asks = end.HowItEnded() == RecordedCommand::kTryAgain;
      if (!asks && moment == RecordedCommand::kBeforeFaults) co_return end;
      if (end.Refutes(check_asks_store_)) {
        if (end.code == 1 || end.began > lasts_at) co_return end;
        lasts_at = std::min(lasts_at, end.began + kLastingFailure);
      }
      co_await Sleep(kAfterFailedCommand);
      if (late(0)) co_return end;
    }
  }

  asio::awaitable<void> JudgeByCheck(RecordedCommand::Moment moment) {
    const RecordedCommand end = co_await Check(moment);
    check_passed_ = end.Succeeded();
    const bool blames_stop = overdue_ && moment == RecordedCommand::kAfterFaults;
    if (end.Refutes(check_asks_store_) && end.assertion.empty() && !blames_stop)
      Violate(kCheckFailed, end);
  }

  /// Stopping --run can leave its work half done, and its last word unsaid. So it gets all of its
  /// time, whatever else judges the run, unless the user has said that it need not end.
  MayStop WhyStopRun(int64_t age) const {
    if (!recovered_at_) return {};
    if (violated_ || !HasReachedStore()) return RecordedCommand::kCutShort;
    const int64_t waited = std::min(age, starter_.Now() - *recovered_at_);
    if (!setup_.options.endless) return waited > limit_ ? RecordedCommand::kOverdue : MayStop();
    const bool shown = HasReachedStoreAgain() && waited > kLastLoad;
    return shown || waited > limit_ ? RecordedCommand::kPlanned : MayStop();
  }

  asio::awaitable<void> RunAgainAndAgain() {
    const CommandStarter::Enough enough = [this](int64_t age) { return WhyStopRun(age); };
    for (int starts = 1;; ++starts) {
      const bool after_faults = recovered_at_.has_value();
      const RecordedCommand end = co_await starter_.Run(
          RecordedCommand::kRun,
          after_faults ? RecordedCommand::kAfterFaults : RecordedCommand::kDuringFaults, enough);
      overdue_ = end.stopped && end.stop != RecordedCommand::kPlanned;
      if (end.IsMissing() && !FirstFault::HasBegun()) Require(end, "");
      if (starter_.closed() || (!HasReachedStore() && starts == kStartsWithoutStore)) co_return;
      // Whether a fault explains the failure is for the judge, who also knows what came later.
      const bool may_be_excused = has_check() && FirstFault::HasBegun() && !end.Inexcusable();
      if (end.Failed() && end.assertion.empty() && HasReachedStore() && !may_be_excused) {
        Violate(kCommandFailed, end);
        if (violated_) co_return;
      }
      if (setup_.options.once) co_return;
      if (end.Failed()) co_await Sleep(kAfterFailedCommand);
      if (!healed_) continue;
      while (!recovered_at_ && !starter_.closed()) co_await Sleep(StoreTraffic::kTick);
      if (!recovered_at_ || violated_ || end.stopped) co_return;
      // The last start must show that the command works again.
      const bool shown = after_faults || HasReachedStoreAgain() || !FirstFault::HasBegun();
      const bool works = !end.Failed() || !end.assertion.empty();  // That has decided the run.
      if ((shown && works) || starter_.Now() - *recovered_at_ > limit_) co_return;
    }
  }

  TestSetup& setup_;
  const int64_t limit_;  // nanoseconds for --setup, for --check, and for the end of --run
  asio::signal_set signals_;
  StoreTraffic traffic_;
  Exchanges exchanges_;
  AssertionWatch& assertions_;
  CommandStarter starter_;
  uint64_t answers_before_run_ = 0, answers_at_recovery_ = 0;
  std::optional<int64_t> recovered_at_;
  bool has_time_ = false, healed_ = false, over_ = false, violated_ = false;
  bool check_asks_store_ = false, check_passed_ = false;
  bool overdue_ = false;  // Cleave has stopped --run before its work was done.
  std::exception_ptr error_;
};

}  // namespace

void SetUpDriver(const LiveRun& run) {
  if (run.plan.options.run.empty()) return;
  run.setup.parts.push_back(std::make_shared<Driver>(run));
  SetUpRecoveryWrite(run);
}

}  // namespace cleave
