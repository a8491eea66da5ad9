// See state_judge.h.
#include "harness/controller/directory/state_judge.h"

#include "harness/base/format.h"
#include "harness/controller/directory/cause_words.h"
#include "harness/controller/directory/dumps.h"
#include "harness/record/findings/accepted.h"

namespace cleave {
namespace {

/// How far the search for a cause may pass the time limit.
constexpr std::chrono::seconds kTimeToExplain(10);
constexpr size_t kMostCrashFindings = 10;

}  // namespace

StateJudge::Judged StateJudge::Judge(Workspace& workspace, const Crash& crash,
                                     const FileTree& state) {
  const uint64_t key = MixedHash(state->Hash(), std::hash<std::string_view>()(crash.Lines()));
  const bool strict = crash.rules == CrashRules::kStrict;
  bool first = false;
  {
    const std::lock_guard lock(mutex_);
    const auto place = judged_.try_emplace(key, false);
    first = place.second;
    if (!first && (strict || !std::exchange(place.first->second, false))) return {Judged::kKnown};
  }
  const Judged judged = Decide(workspace, crash, state, false);
  states_ += first && judged.kind != Judged::kCut;
  if (strict && (judged.kind == Judged::kFailed || judged.kind == Judged::kFailedAgain)) {
    const std::lock_guard lock(mutex_);
    judged_[key] = true;
  }
  return judged;
}

StateJudge::Judged StateJudge::Decide(Workspace& workspace, const Crash& crash,
                                      const FileTree& state, bool alone) {
  using Answer = StateCheck::Answer;
  const bool was_alone = alone || check_.alone() || options_.concurrency == 1;
  const auto until = deadline_ + (alone ? kTimeToExplain : std::chrono::seconds(0));
  const Answer answer = check_.Ask(workspace, crash, state, until, alone);
  const RecordedCommand& command = answer.command;
  if (answer.kind == Answer::kPassed) return {Judged::kPassed, answer.traces};
  if (answer.kind == Answer::kCut) return {Judged::kCut};
  if (answer.unfit) {
    const Judged::Kind kind = Decide(workspace, *answer.unfit, answer.unfit->State(), alone).kind;
    return kind != Judged::kPassed ? Judged{kind} : Decide(workspace, crash, state, true);
  }
  if (answer.kind == Answer::kUndecided && command.stopped) {
    NoteUndecided(crash, command, "The check hangs on a state that a crash can leave.", true);
  } else if (answer.kind == Answer::kUndecided) {
    if (!alone) return Decide(workspace, crash, state, true);
    NoteUndecided(crash, command,
                  Format("The check {} on a state that a crash can leave. It must exit with 0 if "
                         "the data is right, and with 1 if it is not.",
                         command.Ending()));
  } else if (const std::optional<Judged::Kind> kind = Explain(workspace, crash)) {
    return {*kind};
  } else if (was_alone) {
    NoteUndecided(crash, command, "The check both fails and passes on the same state.");
  } else {
    check_.DistrustCompany();
    return Decide(workspace, crash, state, true);
  }
  return {Judged::kUndecided};
}

void StateJudge::NoteUndecided(const Crash& crash, const RecordedCommand& command,
                               std::string headline, bool hangs) {
  if (hangs) hung_ = true;
  FailedState failed = ExampleOf(DescribeCrash(crash), crash);
  failed.finding.headline = std::move(headline);
  failed.finding.check = command;
  const std::lock_guard lock(mutex_);
  if (results_.undecided) {
    ++results_.undecided->finding.states;
  } else {
    results_.undecided = std::move(failed);
  }
}

FailedState StateJudge::ExampleOf(CrashFinding finding, const Crash& crash) const {
  size_t troubles = 0;
  for (const Crash* one = &crash; one != nullptr; one = one->earlier.get()) {
    troubles += one->recording->failure() || one->Restart() ? 2 : 1;
  }
  finding.at_creation = options_.setup.empty() && crash.BeforeFirstLine();
  const std::array<size_t, 5> rank = {!finding.on_ext4, crash.EndsWithinSector(), troubles,
                                      crash.Lines().size(), crash.point};
  return {std::move(finding), crash.State(), std::string(crash.Lines()), {}, rank};
}

std::optional<StateJudge::Judged::Kind> StateJudge::Explain(Workspace& workspace,
                                                            const Crash& crash) {
  bool cut = false;
  const auto fails = [&](const Crash& other, const FileTree& state) -> std::optional<bool> {
    if (cut) return std::nullopt;
    const std::optional<bool> failed =
        check_.Fails(workspace, other, state, deadline_ + kTimeToExplain);
    cut = !failed;
    return failed;
  };
  const Cause cause = FindCause(crash, check_.setup().first_run, fails);
  FailedState failed =
      ExampleOf(cut ? DescribeCrash(cause.crash) : DescribeCause(cause), cause.crash);
  if (cut) {
    failed.finding.name = kCheckFailed;
    failed.finding.headline = "The check fails on a state that a crash can leave.";
    failed.finding.advice = "The search for the cause was cut short. Raise --time-limit.";
  }
  Judged::Kind kind = Judged::kFailed;
  {
    const std::lock_guard lock(mutex_);
    if (crash.rules == CrashRules::kKill && cause.kind == Cause::kMissingMsync) {
      ++results_.unseen_kills;
      return kind;
    }
    if (by_cause_.contains(failed.finding.cause) && !IsAccepted(failed.finding, options_.known)) {
      kind = Judged::kFailedAgain;
    }
    if (cut && !by_cause_.empty()) return Judged::kCut;
    if (!Count(failed)) return kind;
  }
  workspace.Clear();
  StateCheck::Answer again =
      check_.Ask(workspace, cause.crash, failed.state, Clock::time_point::max(), true);
  if (again.kind == StateCheck::Answer::kCut) return Judged::kCut;
  if (again.kind != StateCheck::Answer::kFailed) return std::nullopt;
  failed.finding.check = again.command;
  if (!again.right.empty()) failed.finding.difference = DifferenceOfDumps(again.dump, again.right);
  failed.right = std::move(again.right);
  Keep(std::move(failed));
  return kind;
}

void StateJudge::Report(CrashFinding finding, const Crash& crash) {
  FailedState failed = ExampleOf(std::move(finding), crash);
  failed.lines.reset();
  if (const std::lock_guard lock(mutex_); !Count(failed)) return;
  Keep(std::move(failed));
}

bool StateJudge::Count(const FailedState& failed) {
  const auto same = by_cause_.find(failed.finding.cause);
  if (same == by_cause_.end()) return true;
  CrashFinding& finding = same->second.finding;
  ++finding.states;
  finding.at_creation = finding.at_creation && failed.finding.at_creation;
  UpdateFound();
  return failed.rank < same->second.rank;
}

void StateJudge::Keep(FailedState failed) {
  const std::lock_guard lock(mutex_);
  FailedState& best = by_cause_.try_emplace(failed.finding.cause, failed).first->second;
  if (failed.rank < best.rank) {
    failed.finding.states = best.finding.states;
    failed.finding.at_creation = failed.finding.at_creation && best.finding.at_creation;
    best = std::move(failed);
  }
  UpdateFound();
}

void StateJudge::UpdateFound() {
  Found found;
  for (const auto& [cause, failed] : by_cause_) {
    found.at_creation = found.at_creation || failed.finding.at_creation;
    if (failed.finding.at_creation || IsAccepted(failed.finding, options_.known)) continue;
    found.any = true;
    found.on_ext4 = found.on_ext4 || failed.finding.on_ext4;
  }
  found_ = found;
}

StateJudge::Results StateJudge::Finish() {
  std::vector<FailedState>& all = results_.failed;
  for (auto& [cause, failed] : by_cause_) all.push_back(std::move(failed));
  const auto accepted = [this](const FailedState& one) {
    return IsAccepted(one.finding, options_.known);
  };
  std::ranges::stable_sort(all, {}, [&](const FailedState& one) {
    return std::tuple(accepted(one), one.finding.at_creation, one.rank);
  });
  const auto news = std::ranges::find_if(all, accepted);
  all.erase(std::ranges::next(all.begin(), kMostCrashFindings, news), news);
  return std::move(results_);
}

}  // namespace cleave
