// The state of RunTest. test.cc has its phases, test_events.cc passes on its events, test_online.cc
// has them judged, and test_watch.cc has what else goes on beside them.
#pragma once

#include "harness/controller/phases/final/last_phase.h"
#include "harness/controller/phases/final/used_locks.h"
#include "harness/controller/phases/final/write_check.h"
#include "harness/controller/phases/phase_clock.h"
#include "harness/controller/phases/progress.h"
#include "harness/controller/phases/write_record.h"
#include "harness/history/journal.h"
#include "harness/run/clients/client_places.h"
#include "harness/run/nodes/crash_watch.h"
#include "harness/run/nodes/start_notice.h"
#include "harness/run/target.h"
#include "harness/run/test.h"

namespace cleave {

// Shared, because a handler of signals_ or redraw_ may be queued already when the test ends.
class RunningTest : public std::enable_shared_from_this<RunningTest> {
  using enum RunPhase;

 public:
  RunningTest(TestSetup& setup, asio::any_io_executor executor);
  asio::awaitable<TestOutcome> Run();

 private:
  RunnerConfig Config();
  NodeClients::Config ConfigOfNodeClients();
  std::unique_ptr<Client> Open(Node& node, int32_t process) const;
  /// Takes the runner's events.
  void Observe(const Event& event);
  void RecordEffect(Event event);  // see TestSetup::record
  /// Gives any recorded event to the parts.
  void Publish(const Event& event);
  /// Every violation comes here, whichever check has found it.
  void Violated(const std::string& what);
  void StopFor(const std::string& anomaly);
  void ObserveThread(const Event& event);
  void ObserveClient(const Event& event, const Node& asked);
  /// Not at once, because the runner is recording an event now.
  void StopSoon(RunPhase phase);
  /// The target may keep them for longer than the test lives.
  RunNotes Notes();
  /// After a violation only final reads are worth the wait. Once everything is healed, they show
  /// whether data that was missing during a fault is lost or was only late.
  /// After a hold they would also show what the user has done to the store.
  bool WantsMore() const { return !held_ && (!Convicted() || setup_.workload.final_generator); }

  /// Whether the test has found a violation and stops for it: nothing that the store still does can
  /// change the verdict.
  bool Convicted() const { return !outcome_.violation.empty() && !setup_.options.keep_going; }

  /// Stops the clients' operations, but never healing.
  void StopClients();
  void Log(const std::string& line) { setup_.directory.log().Write(line); }

  RunPhase Phase() const { return clock_.phase(); }
  /// The clients and the audit ask a store that should be well.
  bool AtEnd() const { return Phase() == kFinal || Phase() == kAudit; }

  void Enter(RunPhase phase);
  /// A server that ends before all are ready is a failure of the setup, and no verdict.
  void NoteExit(Json exit);
  /// So is a server that goes into the background, although it may be ready a moment before.
  bool EndsForDaemon(const Json& name);
  /// The journal may fail, e.g. because the disk is full.
  int64_t Mark(const std::string& what, Json value);  // returns its time
  // The first failure is the one to report: others may follow from it.
  void Failed(const std::string& why, const char* cause = nullptr);
  void Warn(const std::string& what);
  // Runs a step. If it fails, the later steps can still clean up.
  asio::awaitable<void> Guarded(asio::awaitable<void> (RunningTest::*step)());
  asio::awaitable<void> Body();
  void StartClock(int64_t now, bool in_vain);  // see WarmUp
  void StartClockOfFaults();
  /// Most checkers need a whole history, so they are asked before each step that changes the store.
  asio::awaitable<void> LookAtScene();
  asio::awaitable<void> AfterFaults();
  asio::awaitable<void> AtRest(const LastPhase& last, RunPart::Rest rest);
  int64_t RecoveryLimit() const;
  LaterWrites AwaitedWrites() const;
  asio::awaitable<void> Heal();
  asio::awaitable<void> AfterHeal();
  asio::awaitable<void> ReadAndWrite(const RecoveryPhase& phase);
  /// Returns whether the final reads have come to agree, with every acknowledged write.
  asio::awaitable<bool> Settle(const LastPhase& last);
  /// A run that has stopped at a violation may not have seen the failover that caused it.
  asio::awaitable<void> NoteLastLeader(bool only_new);
  asio::awaitable<void> BeforeStop();
  asio::awaitable<void> StopNodes();
  /// Whoever judges the run again must know what its history does not show.
  asio::awaitable<void> NoteEnd();
  void WriteTestJson() { RecordTest(setup_, outcome_, Phase() == kDone); }

  void Close();
  void AwaitSignal();
  void OnSignal(int signal);
  void HurryAfterSignal();
  void SpareTimeOfSearch();
  void ExplainWait();
  void RecordPhase(std::vector<std::string> late_nodes = {});
  void KeepDeadline();
  /// A lost machine or a full disk is the cause of all other failures, so the run ends at once.
  void NoticeLoss();
  void StartCheckIfDue();
  asio::awaitable<void> CheckOnline();
  asio::awaitable<void> AwaitOnlineCheck();
  void TickLater();
  void Draw();

  TestSetup& setup_;
  const RunParts parts_;
  const ClientOpener open_ = WrappedClients(setup_);
  PhaseClock clock_;
  StoreView& view_;
  ClientPlaces places_{setup_, view_.survey()};
  CrashWatch crashes_;
  FinalAnswers answers_{view_.survey()};
  FinalCalls calls_;
  EndTable table_{DataFormOf(setup_.workload), AwaitedWrites()};
  UsedLocks locks_{setup_.workload};
  std::optional<WriteCheck> writes_;
  QueuedElements queue_{setup_.workload};
  Journal journal_;
  Runner runner_;
  asio::signal_set signals_;
  asio::steady_timer redraw_;
  Progress progress_;
  StartNotice start_notice_;
  TestOutcome outcome_;
  std::string named_leader_;  // the last one that the history has
  std::string violation_;     // the first one, whichever check has found it
  bool prepared_ = false, hurry_ = false, cut_short_ = false, nemesis_works_ = false, held_ = false;
  bool stopping_ = false;
  int64_t start_time_ = 0;  // nanoseconds until all nodes were ready
  int64_t ballast_time_ = 0, interrupted_at_ = 0, stopped_at_ = 0, limit_at_ = 0;
  bool stood_still_ = false;  // see kStandstillMark
  int64_t warm_up_time_ = 0, main_at_ = 0, healed_at_ = 0, violated_at_ = 0;
  int64_t restarts_ = 0;  // of servers, before the final reads
  bool checking_ = false;  // TestSetup::online is at work
  int64_t next_check_ = 0;
  std::string verdict_so_far_;  // for the live line
};

}  // namespace cleave
