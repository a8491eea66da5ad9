// What an Explorer lets follow a crash: the recovery of the check, and further lives of --run.
#include <bit>

#include "harness/base/format.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/controller/directory/cause_words.h"
#include "harness/controller/directory/dumps.h"
#include "harness/controller/directory/explorer.h"

namespace cleave {
namespace {

constexpr size_t kMostLives = 3, kRoundsOfRecovery = 3;

/// Whether a write is torn, or may be the first of several that belong together.
bool LeavesHalfOfUpdate(const Crash& crash) {
  if (!crash.loss.empty()) return !crash.loss.back().IsWhole();
  return crash.point > 0 && crash.recording->calls()[crash.point - 1].kind == LoggedCall::kWrite;
}

/// What a recovery has to cope with: half an update, zeros, a whole loss or none.
std::string KindOfLoss(const Crash& crash) {
  if (crash.loss.empty() && LeavesHalfOfUpdate(crash)) {
    return KindOfCall(*crash.recording, crash.point - 1);
  }
  if (crash.loss.empty()) return crash.Failure() ? "error" : "nothing";
  const LostPart& last = crash.loss.back();
  return Format("{} {} {}", KindOfCall(*crash.recording, last.call), last.IsWhole(), last.zeros);
}

}  // namespace

/// The most is unsynced just before a sync.
void Explorer::AddKills() {
  if (faults_.rules.empty() || faults_.rules.back() == CrashRules::kKill) return;
  const auto is_sync = [](const LoggedCall& call) { return call.kind == LoggedCall::kSync; };
  const std::set<size_t> first = OneCallOfEachKind(*run_, is_sync);
  const auto add = [this](size_t round, DiskFault kill) {
    for (const size_t life : {kLifeOfCheck, size_t{2}}) {
      if (life != kLifeOfCheck && !first_.lives) continue;
      agenda_.Add({round, Agenda::kRecoveries}, [=, this](Workspace& workspace, Turn turn) {
        return KillAndRecover(workspace, turn, kill, life);
      });
    }
  };
  for (const auto& [point, round] : RoundsOfPoints(*run_, 1, options_.seed, is_sync)) {
    const LoggedCall& sync = run_->calls()[point - 1];
    if (!first.contains(point - 1) && round + 1 >= kRoundsOfRecovery) continue;
    add(first.contains(point - 1) ? 0 : round + 1, {DiskFault::kKill, sync.file, sync.number});
  }
  const size_t end = run_->calls().size();
  if (!CrashPoint(*run_, faults_.rules.back(), end).pending().empty()) add(0, {});
}

bool Explorer::KillAndRecover(Workspace& workspace, Turn turn, DiskFault kill, size_t life) {
  Workspace::RecordOptions options = OptionsOf(kill);
  options.next_life = life;
  options.after_fault += judge_.check().setup().longest;
  const std::optional<Workspace::Outcome> both = RunWith(workspace, turn, options);
  if (!both) return false;
  const std::optional<size_t> restart = both->recording->restart();
  if (!restart) return true;
  ++kills_;
  const std::vector<LoggedCall>& calls = both->recording->calls();
  if (std::none_of(calls.begin() + *restart, calls.end(), std::mem_fn(&LoggedCall::ChangesData))) {
    return true;
  }
  const Crash crash = {both->recording, CrashRules::kKill, *restart + 1};
  if (life != kLifeOfCheck && both->command.Failed()) {
    // A start on the same state by itself tells whether the program has that fault.
    agenda_.Add(turn,
                [kill = crash.At(CrashRules::kKill, *restart), this](Workspace& other, Turn now) {
                  return kill.point == 0 || LiveOn(other, now, kill);
                });
  }
  const Survey survey = {crash, faults_.rules, 1, life == kLifeOfCheck};
  return TryRecording(workspace, turn, survey);
}

/// Recording a check takes several times as long as running it. So among the checks that make the
/// same changes, only the 1st, 2nd, 4th, 8th and so on are recorded. One check without visible
/// changes is recorded too, because it may have written through a mapping or removed its own files.
/// A further life takes longer still, so each kind of state gets one.
void Explorer::NotePassed(const Crash& crash, uint64_t traces, Turn turn) {
  const bool of_run = crash.recording == run_;
  const size_t life = crash.LifeNow();
  std::vector<std::string> kinds;
  if (first_.lives && life != kLifeOfCheck && life < kMostLives && !faults_.rules.empty()) {
    // Further recordings would stay in memory, so they get few lives.
    kinds = {Format("{} {} {}", life, crash.Lines().empty(),
                    of_run ? KindOfLoss(crash) : std::to_string(crash.loss.empty()))};
    if (of_run) kinds.push_back(kinds[0] + KindOfPoint(*run_, crash.point));
  }
  const std::lock_guard lock(mutex_);
  const auto fresh =
      std::ranges::find_if(kinds, [&](auto& kind) { return !lived_.contains(kind); });
  if (fresh != kinds.end()) {
    const bool torn = LeavesHalfOfUpdate(crash);
    const size_t delay = !of_run || crash.Lines().empty() ? 1 : 0;
    agenda_.Add(
        {turn.round + delay + (fresh - kinds.begin()), torn ? Agenda::kTornLives : Agenda::kLives},
        [crash, this](Workspace& workspace, Turn now) { return LiveOn(workspace, now, crash); });
    lived_.insert_range(kinds);
  }
  if (!of_run) return;
  const size_t seen = ++traces_[{traces, std::min<size_t>(turn.round, 2)}];
  if (traces == 0 ? seen > 1 : !std::has_single_bit(seen)) return;
  agenda_.Add({turn.round, Agenda::kRecoveries}, [crash, this](Workspace& workspace, Turn now) {
    return CrashRecovery(workspace, now, crash);
  });
}

bool Explorer::CrashRecovery(Workspace& workspace, Turn turn, const Crash& crash) {
  const Workspace::Outcome check = judge_.check().InTurn([&] {
    const auto enough = [&](auto) { return !Wanted(turn); };
    return workspace.Record(RecordedCommand::kCheck, crash.State(), crash.Lines(), enough, {});
  });
  if (check.command.stopped && !check.too_long) return false;
  if (check.traces == 0) return true;
  {
    const std::lock_guard lock(mutex_);
    if (++shapes_[{check.traces, std::min<size_t>(turn.round, 2)}] > 1) return true;
  }
  ++recoveries_;
  const auto earlier = std::make_shared<const Crash>(crash);
  Survey survey = {{check.recording, crash.rules, 1, {}, earlier, kLifeOfCheck},
                   faults_.rules,
                   kRoundsOfRecovery,
                   true};
  std::erase_if(survey.rules, [&](CrashRules rules) { return rules < crash.rules; });
  return TryRecording(workspace, turn, survey);
}

std::optional<Workspace::Outcome> Explorer::RecordLife(Workspace& workspace, Turn turn,
                                                       const Crash& crash, bool alone) {
  const auto enough = [&](std::chrono::nanoseconds age) {
    return !Wanted(turn) || age > 20 * first_.took + judge_.check().setup().longest;
  };
  const auto record = [&] {
    return workspace.Record(RecordedCommand::kRun, crash.State(), crash.Lines(), enough,
                            {.life = crash.LifeNow() + 1});
  };
  Workspace::Outcome life = judge_.check().InTurn(record, alone);
  if (life.command.stopped && !Wanted(turn)) return std::nullopt;
  if (life.command.Succeeded() || life.command.Inexcusable() || alone) return life;
  return RecordLife(workspace, turn, crash, true);
}

bool Explorer::LiveOn(Workspace& workspace, Turn turn, const Crash& crash) {
  const std::optional<Workspace::Outcome> life = RecordLife(workspace, turn, crash, false);
  if (!life) return false;
  const Crash end = {life->recording,
                     CrashRules::kKill,
                     life->recording->calls().size(),
                     {},
                     std::make_shared<const Crash>(crash),
                     crash.LifeNow() + 1};
  ++lives_;
  if (life->command.Refutes(/*asks_store=*/false)) {
    judge_.Report(DescribeFailedStart(end, life->command), crash);
    return true;
  }
  if (!life->command.Succeeded()) {
    const std::string ending = life->command.stopped ? "does not end" : life->command.Ending();
    judge_.NoteUndecided(crash, life->command,
                         Format("--run {} on a state that a crash can leave.", ending),
                         life->command.stopped);
    return true;
  }
  if (judge_.check().setup().dumps && !FindLostCommit(workspace, turn, end)) return false;
  return TryRecording(workspace, turn, {end.At(CrashRules::kKill, 1), faults_.rules});
}

std::optional<std::vector<bool>> Explorer::ChangesOfDump(Workspace& workspace,
                                                         const Recording& life) {
  constexpr size_t kMostLines = 4;
  std::vector<bool> changes;
  std::optional<uint64_t> before =
      judge_.check().DumpOf(workspace, life.start(), judge_.deadline());
  for (const size_t line : PointsOfLines(life)) {
    const auto dump = judge_.check().DumpOf(workspace, life.CacheAt(line), judge_.deadline());
    if (!before || !dump) return std::nullopt;
    changes.push_back(std::exchange(before, dump) != dump);
    if (changes.size() >= kMostLines && std::ranges::contains(changes, true)) break;
  }
  return changes;
}

/// The dumps of a further life agree with each other even if all of its commits are lost. So they
/// must change where they do on a state without damage that has the same dump. And they must change
/// at all, if they do in a second life without any crash.
bool Explorer::FindLostCommit(Workspace& workspace, Turn turn, const Crash& life) {
  const auto changes = ChangesOfDump(workspace, *life.recording);
  if (!changes || !std::ranges::contains(*changes, false)) return Wanted(turn);
  std::vector<bool> right(changes->size(), first_.changes_again);
  if (!first_.changes_again || std::ranges::contains(*changes, true)) {
    const auto dump = [&](const FileTree& state) {
      return judge_.check().DumpOf(workspace, state, judge_.deadline());
    };
    const std::vector<Crash> kills = PromisedBy(*life.earlier, nullptr, *run_);
    const auto twin = std::ranges::find_if(kills, [&](const Crash& kill) {
      return dump(kill.State()) == dump(life.recording->start());
    });
    if (twin == kills.end() || !judge_.check().setup().repeats) return Wanted(turn);
    const std::optional<Workspace::Outcome> other = RecordLife(workspace, turn, *twin, false);
    if (!other) return false;
    right = ChangesOfDump(workspace, *other->recording).value_or(std::vector<bool>());
  }
  for (size_t i = 0; i < std::min(right.size(), changes->size()); ++i) {
    if (!right[i] || (*changes)[i]) continue;
    const Crash line = life.At(CrashRules::kKill, PointsOfLines(*life.recording)[i]);
    CrashFinding finding = DescribeLostCommit(line);
    finding.difference = "The dump does not change with this line, but without the crash it does.";
    judge_.Report(std::move(finding), line);
    break;
  }
  return true;
}

}  // namespace cleave
