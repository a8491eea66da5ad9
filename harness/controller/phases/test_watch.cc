// What a test watches in every phase: exits of servers, signals, deadlines and lost machines.
#include <signal.h>

#include <algorithm>
#include <cstdio>

#include "harness/controller/phases/test_state.h"
#include "harness/history/convergence.h"
#include "harness/history/run_course.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/phase_file.h"
#include "harness/record/request/run_place.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

constexpr auto kRedraw = std::chrono::milliseconds(250);
/// An interrupted run cannot pass, and a CI job that sent SIGTERM soon sends SIGKILL.
constexpr int64_t kWaitAfterSignal = 7 * kSecond;
/// In a search. A store that has failed gets a few times as long as its start has taken.
constexpr int64_t kShortestMainPhase = 3 * kSecond, kWaitAfterFailure = 8 * kSecond;
constexpr int64_t kWaitsPerStart = 4;
constexpr char kCutShort[] =
    "stopped at a server that crashed at its start (use --keep-going to go on)";

}  // namespace

void RunningTest::NoteExit(Json exit) {
  if (start_time_ == 0 || held_) return;
  Log("server-exit " + DumpJson(exit));
  if (exit["cause"] == "crash" && EndsForDaemon(exit["node"])) return;
  if (exit["cause"] == "crash") Violated("a crash of the server of " + exit.value("node", ""));
  Mark(kServerExitMark, std::move(exit));
  // The run is invalid by now. Only the recovery can show whether the server ever starts again.
  const auto at_start = [this](const auto& node) { return crashes_.CrashedAtStart(*node); };
  const bool may_stop = Phase() == kMain && !setup_.options.keep_going;
  if (!may_stop || std::ranges::none_of(setup_.cluster.nodes(), at_start)) return;
  if (!std::exchange(cut_short_, true)) Warn(kCutShort);
  runner_.Stop();
}

bool RunningTest::EndsForDaemon(const Json& name) {
  const auto& nodes = setup_.cluster.nodes();
  const auto node = std::ranges::find_if(nodes, [&](const auto& n) { return name == n->name(); });
  if (node == nodes.end() || !(*node)->Exit().daemonized || FirstFault::HasBegun()) return false;
  Failed("node " + DescribeNode(**node));
  outcome_.error_cause = kSetupFailed;
  StopClients();
  return true;
}

void RunningTest::AwaitSignal() {
  signals_.async_wait([weak = weak_from_this()](boost::system::error_code error, int signal) {
    auto self = weak.lock();
    if (!error && self) self->OnSignal(signal);
  });
}

void RunningTest::OnSignal(int signal) {
  // A closing terminal sends SIGHUP more than once: its shell does, and the kernel.
  if (signal == SIGQUIT || (outcome_.interrupted && signal != SIGHUP)) hurry_ = true;
  outcome_.interrupted = true;
  interrupted_at_ = runner_.Now();
  Log("interrupted by signal " + std::to_string(signal) + (hurry_ ? " again" : ""));
  // Only a second signal stops final reads.
  if (!AtEnd() || hurry_) StopClients();
  AwaitSignal();
}

void RunningTest::HurryAfterSignal() {
  if (hurry_ || !outcome_.interrupted) return;
  if (runner_.Now() - interrupted_at_ < kWaitAfterSignal) return;
  Log("interrupted: waits no longer for the store");
  hurry_ = true;
  StopClients();
}

/// The store is not judged for what it fails to do in a shortened wait.
void RunningTest::SpareTimeOfSearch() {
  if (!setup_.search_ends || held_ || hurry_ || stopping_) return;
  const int64_t now = runner_.Now();
  if (Phase() == kMain) {
    const bool over = std::chrono::steady_clock::now() >= *setup_.search_ends;
    if (over && now - main_at_ >= kShortestMainPhase) runner_.Stop();
    return;
  }
  if (violation_.empty() || healed_at_ == 0 || setup_.accepts_failures) return;
  const int64_t patience = std::max(kWaitAfterFailure, kWaitsPerStart * start_time_);
  // The name of the failure depends on whether a missed write comes back.
  const int64_t settled_at = table_.first_miss() > 0 ? table_.first_miss() + kLongestLag : 0;
  if (now - std::max({healed_at_, violated_at_, settled_at}) < patience) return;
  Log("has failed already: waits no longer for the store");
  hurry_ = true;
  StopClients();
  if (!IsLocal(setup_.options)) return;  // Other machines must be healed in any case.
  for (const auto& part : parts_) part->Hurry();
}

void RunningTest::ExplainWait() {
  const bool starts = Phase() == kSetup || Phase() == kRecovery;
  const std::string notice = starts ? start_notice_.Take(setup_.target, runner_.Now(), &crashes_)
                                    : clock_.Notice(runner_.Now(), parts_);
  if (notice.empty()) return;
  Log(notice);
  if (starts) RecordPhase(start_notice_.WaitingNames());
  if (starts && progress_.shown() && !start_notice_.IsAlarming(runner_.Now())) return;
  progress_.Clear();
  std::fprintf(stderr, "cleave: %s\n", notice.c_str());
}

void RunningTest::RecordPhase(std::vector<std::string> late_nodes) {
  try {
    const PhaseRecord record{PhaseName(Phase()), std::move(late_nodes)};
    if (Phase() != kDone) return setup_.directory.WriteFile(kPhaseFile, DumpJson(record.ToJson()));
    std::filesystem::remove(setup_.directory.path() / kPhaseFile);
  } catch (const std::runtime_error& error) {
    Log(error.what());  // Only a line of progress depends on the file.
  }
}

void RunningTest::KeepDeadline() {
  const std::string overdue = clock_.Overdue(runner_.Now(), parts_);
  if (overdue.empty()) return;
  Failed(overdue);
  hurry_ = true;
  StopClients();
  for (const auto& part : parts_) part->Hurry();
}

void RunningTest::NoticeLoss() {
  std::string lost;
  for (const auto& part : parts_) lost += part->Lost();
  if (lost.empty() && crashes_.FullDisk().empty()) return;
  outcome_.error = Redact(lost.empty() ? crashes_.FullDisk() : lost);
  if (outcome_.error_cause.empty()) outcome_.error_cause = kEnvironmentFailed;
  if (!lost.empty()) outcome_.error_cause = kMachineLost;
  outcome_.recovery = Recovery{};
  hurry_ = true;
  StopClients();
}

void RunningTest::TickLater() {
  redraw_.expires_after(kRedraw);
  redraw_.async_wait([weak = weak_from_this()](boost::system::error_code error) {
    auto self = weak.lock();
    if (error || !self || self->Phase() == kDone) return;
    if (self->start_time_ > 0) self->crashes_.ReadLogs();
    if (!self->held_ && !self->stopping_) self->ExplainWait();
    if (!self->held_) self->KeepDeadline();
    self->HurryAfterSignal();
    self->SpareTimeOfSearch();
    if (self->hurry_ && self->outcome_.interrupted) {
      for (const auto& part : self->parts_) part->Hurry();
    }
    self->NoticeLoss();
    self->StartCheckIfDue();
    if (!self->nemesis_works_ && self->AtEnd())  // During the faults, the supervisor does it.
      self->crashes_.RestartInterrupted(self->redraw_.get_executor(), self->setup_.cluster);
    if (self->progress_.shown() && !self->held_) self->Draw();
    self->TickLater();
  });
}

void RunningTest::Draw() {
  ProgressState state{
      .phase = PhaseName(Phase()), .elapsed = runner_.Now(), .counts = runner_.counts()};
  if (Phase() == kMain) {
    state.left = limit_at_ - state.elapsed;
    state.failovers = setup_.options.failovers;
  }
  state.has_counts = setup_.options.run.empty();
  state.verdict = verdict_so_far_;
  const bool starts = Phase() == kSetup || Phase() == kRecovery;
  if (starts && !start_notice_.InBrief().empty()) state.verdict = start_notice_.InBrief();
  if (setup_.nemesis != nullptr) state.faults = setup_.nemesis->Active();
  progress_.DrawWithRate(std::move(state));
}

}  // namespace cleave
