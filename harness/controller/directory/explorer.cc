// See explorer.h.
#include "harness/controller/directory/explorer.h"

#include "harness/cluster/states/losses.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/history/faults/requested_fault.h"

namespace cleave {
namespace {

constexpr size_t kRoundOfFarLosses = SIZE_MAX / 2;
/// The selectors of crash-point, in the order of CrashRules.
constexpr std::array<std::string_view, 3> kSelectorOfRules = {"kill", "power-loss",
                                                              "power-loss-strict"};

bool LoseEverything(const CrashPoint& point, const LossVisitor& visit) {
  return visit(TotalLoss(point));
}

bool LoseNothingOrEverything(const CrashPoint& point, const LossVisitor& visit) {
  return visit({}) && visit(TotalLoss(point));
}

/// Keeps the last write, and loses the newest one to another file. A file that the program never
/// syncs is usually a log for people, and has its turn later.
bool LoseOvertakenWrite(const CrashPoint& point, const LossVisitor& visit) {
  const std::vector<LoggedCall>& calls = point.recording().calls();
  const std::vector<size_t>& pending = point.pending();
  std::set<FileId> synced;
  for (const LoggedCall& call : calls) {
    if (call.kind == LoggedCall::kSync) synced.insert(call.file);
  }
  const auto overtaken = std::ranges::find_last_if(pending, [&](size_t place) {
    const LoggedCall& write = calls[place];
    return write.kind == LoggedCall::kWrite && write.file != calls[pending.back()].file &&
           synced.contains(write.file);
  });
  return overtaken.empty() || visit({{overtaken.front()}});
}

/// Keeps the removal of a file, and loses the rename that has made that file obsolete.
bool LoseOvertakenRename(const CrashPoint& point, const LossVisitor& visit) {
  const auto overtaken = std::ranges::find_last_if(point.pending(), [&](size_t place) {
    return point.recording().calls()[place].kind == LoggedCall::kRename;
  });
  return overtaken.empty() || visit({{overtaken.front()}});
}

bool EachWholeOrNearLoss(const CrashPoint& point, const LossVisitor& visit) {
  return EachWholeLoss(point, visit) && EachNearLoss(point, visit);
}

}  // namespace

ExploredFaults ExploredFaults::Of(const std::vector<std::string>& nemesis) {
  using enum DiskFault::Kind;
  ExploredFaults faults;
  std::set<CrashRules> rules;
  for (const std::string& word : nemesis) {
    const RequestedFault requested(word);
    const auto has = [&](const char* shape) { return requested.shape.value_or(shape) == shape; };
    if (requested.fault == "error-point") {
      if (has("eio")) faults.errors.insert({kFailedSync, kFailedWrite});
      if (has("short-write")) faults.errors.insert(kShortWrite);
      if (has("enospc")) faults.errors.insert(kFullDisk);
    } else if (!requested.shape) {
      rules.insert({CrashRules::kExt4, CrashRules::kStrict});
    } else {
      const auto named = std::ranges::find(kSelectorOfRules, *requested.shape);
      rules.insert(static_cast<CrashRules>(named - kSelectorOfRules.begin()));
    }
  }
  faults.rules = {rules.begin(), rules.end()};
  return faults;
}

Explorer::Explorer(FirstRun first, const TestOptions& options, StateJudge* judge)
    : first_(std::move(first)),
      options_(options),
      faults_(ExploredFaults::Of(options.nemesis)),
      judge_(*judge) {
  AddPoints();
  AddFaults();
  AddKills();
}

void Explorer::AddPoints() {
  constexpr size_t kRoundsOfPromises = 16;  // of the lines that come before any other state
  std::vector<std::pair<size_t, size_t>> rounds(std::from_range,
                                                RoundsOfPoints(*run_, 1, options_.seed));
  // A crash can break a promise only after the first line, so the points before it come last.
  std::ranges::stable_partition(
      rounds, [this](const auto& one) { return !run_->LinesAt(one.first).empty(); });
  std::multimap<size_t, size_t> promises;
  for (const auto [point, round] : rounds) {
    const bool line = run_->calls()[point - 1].kind == LoggedCall::kLine;
    if (line && round < kRoundsOfPromises) promises.emplace(round, point);
    const bool writes = run_->calls()[point - 1].kind == LoggedCall::kWrite;
    const bool removes = run_->calls()[point - 1].kind == LoggedCall::kRemove;
    if ((writes || removes) && round <= 1 && !run_->LinesAt(point).empty() &&
        !faults_.rules.empty()) {
      agenda_.Add({0, Agenda::kOvertakes}, [=, this](Workspace& workspace, Turn turn) {
        const CrashRules rules = writes ? faults_.rules.front() : faults_.rules.back();
        return TryLosses(workspace, turn, {run_, rules, point},
                         writes ? LoseOvertakenWrite : LoseOvertakenRename);
      });
    }
    for (const CrashRules rules : faults_.rules) {
      const bool later = rules == CrashRules::kStrict && faults_.rules.size() > 1;
      const auto add = [&](Agenda::Phase phase, bool whole) {
        agenda_.Add({round, phase}, [=, this](Workspace& workspace, Turn turn) {
          return TryFirstRun(workspace, turn, rules, point, whole);
        });
      };
      if (round == 0) add(Agenda::kWholeLosses, true);
      add(later ? Agenda::kStrictTears : Agenda::kTears, false);
    }
  }
  for (const auto [round, point] : promises) {
    for (const CrashRules rules : faults_.rules) {
      agenda_.Add({0, Agenda::kPromises}, [=, this](Workspace& workspace, Turn turn) {
        return TryLosses(workspace, turn, {run_, rules, point}, LoseEverything);
      });
    }
  }
}

/// After a finding, the search only gives each kind of crash its first and its last turn. If ext4
/// rules that finding out, it goes on by the rules of ext4, because a finding there matters more.
bool Explorer::Wanted(Turn turn) const {
  if (agenda_.stopped() || judge_.Over()) return false;
  const StateJudge::Found found = judge_.found();
  if (options_.keep_going || !found.any || turn.round <= 1) return true;
  const bool tries_ext4 = !faults_.rules.empty() && faults_.rules.front() != CrashRules::kStrict;
  return tries_ext4 && !found.on_ext4 && turn.phase != Agenda::kStrictTears;
}

void Explorer::Work(Workspace& workspace) {
  agenda_.Work(workspace, [this](Turn turn) { return Wanted(turn); });
}

bool Explorer::TryFirstRun(Workspace& workspace, Turn turn, CrashRules rules, size_t point,
                           bool whole) {
  const Crash crash = {run_, rules, point};
  if (turn.phase != Agenda::kCreation && judge_.found().at_creation && crash.BeforeFirstLine()) {
    agenda_.Add({turn.round, Agenda::kCreation}, [=, this](Workspace& other, Turn later) {
      return TryFirstRun(other, later, rules, point, whole);
    });
    return true;
  }
  if (whole) return TryLosses(workspace, turn, crash, EachWholeLoss);
  if (HasFarLosses(CrashPoint(*run_, rules, point))) {
    agenda_.Add({kRoundOfFarLosses + turn.round, turn.phase},
                [crash, this](Workspace& other, Turn later) {
                  return TryLosses(other, later, crash, EachFarLoss);
                });
  }
  if (!TryLosses(workspace, turn, crash, turn.round == 0 ? EachNearLoss : EachWholeOrNearLoss)) {
    return false;
  }
  ++tried_[std::to_underlying(rules)];
  return true;
}

/// To find a cause takes several checks. So a point is left once it has shown an old one again.
bool Explorer::TryLosses(Workspace& workspace, Turn turn, Crash crash, Losses losses) {
  using Judged = StateJudge::Judged;
  const CrashPoint point(*crash.recording, crash.rules, crash.point);
  size_t repetitions = 0;
  return losses(point, [&](const Loss& loss) {
    constexpr size_t kMostRepetitions = 2;
    if (!Wanted(turn) || (repetitions == kMostRepetitions && !options_.keep_going)) return false;
    crash.loss = loss;
    const auto [kind, traces] = judge_.Judge(workspace, crash, point.Leave(loss));
    if (kind == Judged::kPassed) NotePassed(crash, traces, turn);
    if (kind == Judged::kFailedAgain) ++repetitions;
    return kind != Judged::kCut;
  });
}

bool Explorer::TryPromises(Workspace& workspace, Turn turn, const Survey& survey) {
  const std::vector<LoggedCall>& calls = survey.crash.recording->calls();
  const std::vector<size_t> lines = PointsOfLines(*survey.crash.recording, survey.crash.point);
  std::set<size_t> points = {calls.size()};
  if (!lines.empty()) points.insert({lines.front(), lines.back()});
  // The pages of a failed sync may as well stay in the cache, where the next start finds them.
  const auto evicts = std::ranges::find(calls, LoggedCall::kEvict, &LoggedCall::kind);
  const size_t cached = evicts - calls.begin();
  if (survey.crash.recording->failure() &&
      !TryLosses(workspace, turn, survey.crash.At(CrashRules::kKill, cached), LoseEverything)) {
    return false;
  }
  return std::ranges::all_of(points, [&](size_t point) {
    return point == 0 || std::ranges::all_of(survey.rules, [&](CrashRules rules) {
             return TryLosses(workspace, turn, survey.crash.At(rules, point),
                              LoseNothingOrEverything);
           });
  });
}

bool Explorer::TryPoints(Workspace& workspace, Turn turn, const Survey& survey) {
  const Crash& crash = survey.crash;
  for (const auto& [point, round] :
       RoundsOfPoints(*crash.recording, crash.point, options_.seed + turn.round)) {
    if (round >= survey.rounds) continue;
    for (const CrashRules rules : survey.rules) {
      const Losses losses = survey.tears ? EachWholeOrNearLoss : EachWholeLoss;
      if (!TryLosses(workspace, turn, crash.At(rules, point), losses)) return false;
    }
  }
  return true;
}

/// A recording that waits for its turn takes memory, so a large one does not wait.
bool Explorer::TryRecording(Workspace& workspace, Turn turn, const Survey& survey) {
  constexpr uint64_t kLargestWaitingRecording = 2 << 20;
  if (!TryPromises(workspace, turn, survey)) return false;
  if (turn.round > 1 || survey.crash.recording->Weight() > kLargestWaitingRecording) {
    return TryPoints(workspace, turn, survey);
  }
  agenda_.Add({turn.round + 1, Agenda::kMoreFaults}, [survey, this](Workspace& other, Turn later) {
    return TryPoints(other, later, survey);
  });
  return true;
}

void Explorer::Count(DirectoryRecord* record) {
  record->coverage.clear();
  for (const CrashRules rules : faults_.rules) {
    const size_t place = std::to_underlying(rules);
    record->coverage.push_back(
        {std::string(kSelectorOfRules[place]), run_->calls().size(), tried_[place]});
  }
  record->states = judge_.states();
  record->recoveries = recoveries_;
  record->lives = lives_;
  record->kills = kills_;
  record->failed_syncs = failed_syncs_;
  record->planned_writes = planned_writes_;
  record->failed_writes = failed_writes_;
  record->unmet_faults = unmet_;
  record->stopped_starts = stopped_;
  const Agenda::Progress progress = agenda_.progress();
  record->tried_each_kind = progress.first_round;
  record->complete = progress.complete;
  record->rest_milliseconds =
      progress.rest / std::chrono::milliseconds(1) / std::max<uint64_t>(record->jobs, 1);
}

}  // namespace cleave
