// See explorer.h.
#include "harness/controller/directory/explorer.h"

#include <algorithm>
#include <bit>

#include "harness/base/random.h"
#include "harness/cluster/states/losses.h"
#include "harness/controller/directory/cause_words.h"
#include "harness/history/faults/requested_fault.h"

namespace cleave {
namespace {

constexpr size_t kRoundOfFarLosses = SIZE_MAX / 2;
/// The selectors of crash-point, in the order of CrashRules.
constexpr std::array<std::string_view, 3> kSelectorOfRules = {"kill", "power-loss",
                                                              "power-loss-strict"};

/// Assigns each point to a round: see explorer.h. Only the calls from `first` on that `chosen`
/// accepts have points.
std::map<size_t, size_t> RoundsOfPoints(const Recording& recording, size_t first, uint64_t seed,
                                        const std::function<bool(const LoggedCall&)>& chosen) {
  std::map<std::pair<std::string, std::string>, std::vector<size_t>> kinds;
  std::string before;
  for (size_t point = first; point <= recording.calls().size(); ++point) {
    std::string kind = KindOfCall(recording, point - 1);
    if (chosen(recording.calls()[point - 1])) kinds[{before, kind}].push_back(point);
    before = std::move(kind);
  }
  Random random(seed);
  std::map<size_t, size_t> rounds;
  for (auto& [kind, points] : kinds) {
    rounds[points.back()] = 1;
    rounds[points.front()] = 0;
    std::erase_if(points, [&](size_t point) { return rounds.contains(point); });
    random.Shuffle(points);
    for (size_t i = 0; i < points.size(); ++i) rounds[points[i]] = i + 2;
  }
  return rounds;
}

bool AnyCall(const LoggedCall&) { return true; }

}  // namespace

ExploredFaults ExploredFaults::Of(const std::vector<std::string>& nemesis) {
  ExploredFaults faults;
  std::set<CrashRules> rules;
  for (const std::string& word : nemesis) {
    const RequestedFault requested(word);
    if (requested.fault == "error-point") {
      faults.failing_syncs = true;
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

Explorer::Explorer(std::shared_ptr<const Recording> run, std::chrono::nanoseconds took,
                   const TestOptions& options, StateJudge* judge)
    : run_(std::move(run)),
      took_(took),
      options_(options),
      faults_(ExploredFaults::Of(options.nemesis)),
      judge_(*judge) {
  for (const CrashRules rules : faults_.rules) {
    const bool later = rules == CrashRules::kStrict && faults_.rules.size() > 1;
    AddPoints(rules, later ? kOtherRules : kFirstRules);
  }
  if (faults_.failing_syncs) AddFailingSyncs();
}

void Explorer::AddPoints(CrashRules rules, Phase phase) {
  for (const auto& [point, round] : RoundsOfPoints(*run_, 1, options_.seed, AnyCall)) {
    const Crash crash = {run_, rules, point};
    const Turn turn = {round, phase};
    tasks_.emplace(turn, [=, this](Workspace& workspace) {
      if (!TryPoint(workspace, crash, turn, false)) return false;
      ++tried_(crash.rules);
      return true;
    });
  }
}

void Explorer::AddFailingSyncs() {
  const auto is_sync = [](const LoggedCall& call) { return call.kind == LoggedCall::kSync; };
  size_t number = 0;
  for (const auto& [point, round] : RoundsOfPoints(*run_, 1, options_.seed, is_sync)) {
    tasks_.emplace(Turn(round, kFailingSyncs),
                   [this, number = ++number, round = round](Workspace& b) {
                     return FailSync(b, number, round);
                   });
  }
}

/// After a finding, the search only looks briefly for other causes. If ext4 rules that finding out,
/// the search goes on by the rules of ext4, because a finding there matters more.
bool Explorer::Wanted(Turn turn) {
  if (stopped_ || judge_.Over()) return false;
  if (options_.keep_going || judge_.findings() == 0) return true;
  const auto [round, phase] = turn;
  const bool tries_ext4 = !faults_.rules.empty() && faults_.rules.front() != CrashRules::kStrict;
  if (tries_ext4 && !judge_.FoundOnExt4()) return phase != kOtherRules || round == 0;
  const auto now = StateJudge::Clock::now();
  auto unset = StateJudge::Clock::time_point::max();
  last_call_.compare_exchange_strong(unset, now + (now - began_) + std::chrono::seconds(1));
  return round <= 1 && phase <= kRecoveries && now < last_call_.load();
}

void Explorer::Work(Workspace& workspace) {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return stopped_ || !tasks_.empty() || working_ == 0; });
    if (stopped_ || tasks_.empty()) return;
    const auto task = tasks_.extract(tasks_.begin());
    ++working_;
    lock.unlock();
    const bool ended = Wanted(task.key()) && task.mapped()(workspace);
    lock.lock();
    --working_;
    if (!ended) first_open_round_ = std::min(first_open_round_, task.key().first);
    changed_.notify_all();
  }
}

void Explorer::Stop() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  changed_.notify_all();
}

bool Explorer::TryPoint(Workspace& workspace, Crash crash, Turn turn, bool far) {
  const CrashPoint point(*crash.recording, crash.rules, crash.point);
  const bool of_run = crash.recording == run_;
  if (of_run && !far && HasFarLosses(point)) {
    const Turn later = {kRoundOfFarLosses + turn.first, turn.second};
    const std::lock_guard lock(mutex_);
    tasks_.emplace(later,
                   [=, this](Workspace& other) { return TryPoint(other, crash, later, true); });
  }
  return (far ? EachFarLoss : EachNearLoss)(point, [&](const Loss& loss) {
    if (!Wanted(turn)) return false;
    crash.loss = loss;
    const auto [kind, traces] = judge_.Judge(workspace, crash, point.Leave(loss));
    if (of_run && kind == StateJudge::Answer::kPassed) NoteRecovery(crash, traces, turn.first);
    return kind != StateJudge::Answer::kCut;
  });
}

/// Tries the crashes of a recovery or of a run with a failed sync. There are many such recordings,
/// so each gets only its first rounds.
bool Explorer::TryRecording(Workspace& workspace, const Crash& crash, size_t first_point,
                            Turn turn) {
  constexpr size_t kRounds = 3;
  for (const auto& [point, round] :
       RoundsOfPoints(*crash.recording, first_point, options_.seed + turn.first, AnyCall)) {
    Crash there = crash;
    there.point = point;
    if (round < kRounds && !TryPoint(workspace, there, turn, false)) return false;
  }
  return true;
}

/// Recording a check takes several times as long as running it. So among the checks that make the
/// same changes, only the 1st, 2nd, 4th, 8th and so on are recorded. One check without visible
/// changes is recorded too, because it may have written through a mapping or removed its own files.
void Explorer::NoteRecovery(const Crash& crash, uint64_t traces, size_t round) {
  const std::lock_guard lock(mutex_);
  const size_t seen = ++traces_[{traces, std::min<size_t>(round, 2)}];
  if (traces == 0 ? seen > 1 : !std::has_single_bit(seen)) return;
  tasks_.emplace(Turn(round, kRecoveries), [=, this](Workspace& workspace) {
    return CrashRecovery(workspace, crash, round);
  });
  changed_.notify_all();
}

bool Explorer::CrashRecovery(Workspace& workspace, const Crash& crash, size_t round) {
  const Turn turn = {round, kRecoveries};
  const Workspace::Outcome check = judge_.InTurn([&] {
    const auto enough = [&](auto) { return !Wanted(turn); };
    return workspace.Record(RecordedCommand::kCheck, crash.State(), crash.Lines(), enough, {});
  });
  if (check.command.stopped && !check.too_long) return false;
  if (check.traces == 0) return true;
  {
    const std::lock_guard lock(mutex_);
    if (++shapes_[{check.traces, std::min<size_t>(round, 2)}] > 1) return true;
  }
  ++recoveries_;
  const auto earlier = std::make_shared<const Crash>(crash);
  for (const CrashRules rules : faults_.rules) {
    if (rules < crash.rules) continue;
    if (!TryRecording(workspace, {check.recording, rules, 0, {}, earlier}, 1, turn)) return false;
  }
  return true;
}

/// The effect of a failed sync is specific to Linux. So it is combined with the strict rules only
/// if the test has no other rules.
bool Explorer::FailSync(Workspace& workspace, size_t number, size_t round) {
  constexpr size_t kMoreCalls = 1000;
  const Turn turn = {round, kFailingSyncs};
  const Workspace::Outcome run = judge_.InTurn([&] {
    // A program may wait for ever after such an error.
    const auto enough = [&](std::chrono::nanoseconds age) {
      return age > 3 * took_ + std::chrono::seconds(2) || !Wanted(turn);
    };
    const Workspace::RecordOptions options = {number, run_->calls().size() + kMoreCalls};
    return workspace.Record(RecordedCommand::kRun, run_->start(), "", enough, options);
  });
  const std::optional<size_t> failed = run.recording->failed_sync();
  if (!failed) return Wanted(turn);  // This run has made fewer syncs than the first.
  const bool on_ext4 =
      faults_.rules.empty() || std::ranges::count(faults_.rules, CrashRules::kExt4);
  const CrashRules rules = on_ext4 ? CrashRules::kExt4 : faults_.rules.back();
  if (!TryRecording(workspace, {run.recording, rules}, *failed + 1, turn)) return false;
  ++failed_syncs_;
  return true;
}

void Explorer::Count(DirectoryRecord* record) {
  record->coverage.clear();
  for (const CrashRules rules : faults_.rules) {
    const std::string selector(kSelectorOfRules[static_cast<size_t>(rules)]);
    record->coverage.push_back({selector, run_->calls().size(), tried_(rules)});
  }
  record->states = judge_.states();
  record->recoveries = recoveries_;
  record->failed_syncs = failed_syncs_;
  const std::lock_guard lock(mutex_);
  const bool ended = tasks_.empty() && working_ == 0;
  record->tried_each_kind = ended && first_open_round_ > 0;
  record->complete = ended && first_open_round_ == SIZE_MAX;
}

}  // namespace cleave
