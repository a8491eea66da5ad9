// See state_judge.h.
#include "harness/controller/directory/state_judge.h"

#include <algorithm>

#include "harness/controller/directory/cause_words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// How far the search for a cause may pass the time limit.
constexpr std::chrono::seconds kTimeToExplain(10);
constexpr size_t kMostCrashFindings = 10;

uint64_t KeyOfState(const FileTree& state, std::string_view lines) {
  return MixedHash(state->Hash(), std::hash<std::string_view>()(lines));
}

/// A reader follows the earliest example best.
auto RankOfExample(const FailedState& failed) {
  return std::tuple(!failed.finding.on_ext4, failed.ends_within_page, failed.lines.size(),
                    failed.point);
}

}  // namespace

Workspace::Outcome StateJudge::InTurn(const std::function<Workspace::Outcome()>& command,
                                      bool alone) {
  std::unique_lock waiting(turnstile_);
  if (alone || alone_) {
    const std::unique_lock turn(turn_);
    return command();
  }
  const std::shared_lock turn(turn_);
  waiting.unlock();
  return command();
}

void StateJudge::Passed(const FileTree& state, std::string_view lines) {
  const std::lock_guard lock(mutex_);
  known_[KeyOfState(state, lines)].fails = false;
}

StateJudge::Asked StateJudge::Ask(Workspace& workspace, const FileTree& state,
                                  std::string_view lines, Clock::time_point until, bool alone) {
  const auto enough = [&](std::chrono::nanoseconds age) {
    return age > limits_.longest_check || limits_.interrupted || Clock::now() > until;
  };
  const Workspace::Outcome outcome =
      InTurn([&] { return workspace.Check(state, lines, enough); }, alone);
  const RecordedCommand& command = outcome.command;
  // The time limit must not hide a check that hangs.
  const auto suspicious =
      std::max<std::chrono::nanoseconds>(10 * limits_.usual_check, std::chrono::seconds(1));
  const bool hangs = outcome.took > std::min(suspicious, limits_.longest_check) || outcome.too_long;
  Answer::Kind kind = Answer::kUndecided;
  if (command.stopped && (!hangs || limits_.interrupted)) kind = Answer::kCut;
  if (command.Succeeded()) kind = Answer::kPassed;
  if (command.Refutes(/*asks_store=*/false)) kind = Answer::kFailed;
  if (kind == Answer::kPassed || kind == Answer::kFailed) {
    const std::lock_guard lock(mutex_);
    known_[KeyOfState(state, lines)].fails = kind == Answer::kFailed;
  }
  return {{kind, outcome.traces}, command};
}

StateJudge::Answer StateJudge::Judge(Workspace& workspace, const Crash& crash,
                                     const FileTree& state) {
  {
    const uint64_t key = KeyOfState(state, crash.Lines());
    const std::lock_guard lock(mutex_);
    if (std::exchange(known_[key].judged, true)) return {Answer::kKnown};
  }
  const Answer answer = Decide(workspace, crash, state, false);
  states_ += answer.kind != Answer::kCut;
  return answer;
}

StateJudge::Answer StateJudge::Decide(Workspace& workspace, const Crash& crash,
                                      const FileTree& state, bool alone) {
  const bool was_alone = alone || alone_ || limits_.jobs == 1;
  const auto until = limits_.deadline + (alone ? kTimeToExplain : std::chrono::seconds(0));
  const auto [answer, check] = Ask(workspace, state, crash.Lines(), until, alone);
  if (answer.kind == Answer::kUndecided && check.stopped) {
    hung_ = true;
    NoteUndecided(crash, check, "The check hangs on a state that a crash can leave.");
  } else if (answer.kind == Answer::kUndecided) {
    if (!alone) return Decide(workspace, crash, state, true);
    NoteUndecided(crash, check,
                  "The check " + check.Ending() + " on a state that a crash can leave. It must " +
                      "exit with 0 if the data is right, and with 1 if it is not.");
  } else if (answer.kind == Answer::kFailed && !Explain(workspace, crash)) {
    if (was_alone) {
      NoteUndecided(crash, check, "The check both fails and passes on the same state.");
      return {Answer::kUndecided};
    }
    alone_ = true;
    {
      const std::lock_guard lock(mutex_);
      for (auto& [key, known] : known_) known.fails.reset();
    }
    return Decide(workspace, crash, state, true);
  }
  return answer;
}

void StateJudge::NoteUndecided(const Crash& crash, const RecordedCommand& check,
                               std::string headline) {
  FailedState failed = {DescribeCrash(crash), crash.State(), std::string(crash.Lines())};
  failed.finding.headline = std::move(headline);
  failed.finding.check = check;
  const std::lock_guard lock(mutex_);
  if (results_.undecided) {
    ++results_.undecided->finding.states;
  } else {
    results_.undecided = std::move(failed);
  }
}

bool StateJudge::Explain(Workspace& workspace, const Crash& crash) {
  bool cut = false;
  const Cause cause = FindCause(crash, [&](const FileTree& state, std::string_view lines) {
    {
      const std::lock_guard lock(mutex_);
      if (const std::optional<bool> fails = known_[KeyOfState(state, lines)].fails) return *fails;
    }
    if (cut) return false;
    const Asked asked = Ask(workspace, state, lines, limits_.deadline + kTimeToExplain, false);
    cut = asked.command.stopped;
    return asked.answer.kind == Answer::kFailed;
  });
  FailedState failed = {DescribeCause(cause), cause.crash.State(), std::string(cause.crash.Lines()),
                        cause.crash.point, cause.crash.EndsWithinPage()};
  if (cut) {
    failed.finding = DescribeCrash(cause.crash);
    failed.finding.name = kCheckFailed;
    failed.finding.headline = "The check fails on a state that a crash can leave.";
    failed.finding.advice = "The search for the cause was cut short. Raise --time-limit.";
  }
  std::vector<FailedState>& all = results_.failed;
  const auto same_cause = [&](const FailedState& one) {
    return one.finding.cause == failed.finding.cause;
  };
  {
    const std::lock_guard lock(mutex_);
    if (crash.rules == CrashRules::kKill && cause.kind == Cause::kMissingMsync) {
      ++results_.unseen_kills;
      return true;
    }
    const auto same = std::ranges::find_if(all, same_cause);
    if (same != all.end()) ++same->finding.states;
    if (same != all.end() ? RankOfExample(*same) <= RankOfExample(failed) : cut && !all.empty()) {
      return true;
    }
  }
  workspace.Clear();
  const Asked again = Ask(workspace, failed.state, failed.lines, Clock::time_point::max(), true);
  if (again.answer.kind != Answer::kFailed) return again.answer.kind == Answer::kCut;
  failed.finding.check = again.command;
  const std::lock_guard lock(mutex_);
  if (failed.finding.on_ext4) found_on_ext4_ = true;
  if (const auto same = std::ranges::find_if(all, same_cause); same == all.end()) {
    all.push_back(std::move(failed));
  } else if (RankOfExample(failed) < RankOfExample(*same)) {
    failed.finding.states = same->finding.states;
    *same = std::move(failed);
  }
  findings_ = all.size();
  return true;
}

StateJudge::Results StateJudge::Finish() {
  std::vector<FailedState>& all = results_.failed;
  std::ranges::sort(all, {}, [](const FailedState& one) {
    return std::pair(RankOfExample(one), one.finding.cause);
  });
  if (all.size() > kMostCrashFindings) all.resize(kMostCrashFindings);
  results_.ran_alone = alone_;
  return std::move(results_);
}

}  // namespace cleave
