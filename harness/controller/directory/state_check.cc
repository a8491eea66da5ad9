// See state_check.h.
#include "harness/controller/directory/state_check.h"

#include "harness/controller/directory/dumps.h"

namespace cleave {

Workspace::Outcome StateCheck::InTurn(const std::function<Workspace::Outcome()>& command,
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

void StateCheck::DistrustCompany() {
  alone_ = true;
  const std::lock_guard lock(mutex_);
  answers_.clear();
}

uint64_t StateCheck::KeyOf(const FileTree& state, std::string_view lines) const {
  return MixedHash(state->Hash(), setup_.dumps ? 0 : std::hash<std::string_view>()(lines));
}

StateCheck::Answer StateCheck::Run(Workspace& workspace, const FileTree& state,
                                   std::string_view lines, Clock::time_point until, bool alone) {
  if (setup_.interrupted || Clock::now() > until) return {Answer::kCut};
  const auto enough = [&](std::chrono::nanoseconds age) {
    return age > setup_.longest || setup_.interrupted || Clock::now() > until;
  };
  Workspace::Outcome outcome = InTurn([&] { return workspace.Check(state, lines, enough); }, alone);
  const RecordedCommand& command = outcome.command;
  // The time limit must not hide a check that hangs.
  const auto suspicious =
      std::max<std::chrono::nanoseconds>(10 * setup_.usual, std::chrono::seconds(1));
  const bool hangs = outcome.took > std::min(suspicious, setup_.longest) || outcome.too_long;
  Answer::Kind kind = Answer::kUndecided;
  if (command.stopped && (!hangs || setup_.interrupted)) kind = Answer::kCut;
  if (command.Succeeded()) kind = Answer::kPassed;
  if (command.Refutes(/*asks_store=*/false)) kind = Answer::kFailed;
  if (kind == Answer::kPassed || kind == Answer::kFailed) {
    const uint64_t key = KeyOf(state, lines), dump = std::hash<std::string>()(outcome.dump);
    const std::lock_guard lock(mutex_);
    answers_[key] = {kind, dump};
  }
  return {kind, outcome.traces, command, std::move(outcome.dump)};
}

StateCheck::Remembered StateCheck::Recall(Workspace& workspace, const FileTree& state,
                                          std::string_view lines, Clock::time_point until) {
  {
    const uint64_t key = KeyOf(state, lines);
    const std::lock_guard lock(mutex_);
    if (const auto known = answers_.find(key); known != answers_.end()) return known->second;
  }
  const Answer answer = Run(workspace, state, lines, until, false);
  return {answer.command.stopped ? Answer::kCut : answer.kind,
          std::hash<std::string>()(answer.dump)};
}

std::optional<uint64_t> StateCheck::DumpOf(Workspace& workspace, const FileTree& state,
                                           Clock::time_point until) {
  const Remembered known = Recall(workspace, state, "", until);
  return known.kind == Answer::kPassed ? std::optional(known.dump) : std::nullopt;
}

void StateCheck::Compare(Workspace& workspace, const Crash& crash, uint64_t dump,
                         Clock::time_point until, bool alone, Answer* answer) {
  const std::shared_ptr<const Recording> twin = setup_.repeats ? setup_.first_run : nullptr;
  answer->kind = Answer::kFailed;
  for (const Crash& kill : PromisedBy(crash, twin, *setup_.first_run)) {
    const FileTree state = kill.State();
    if (alone) answer->right.push_back(Run(workspace, state, "", until, true).dump);
    const Remembered right = Recall(workspace, state, "", until);
    if (right.kind == Answer::kPassed && right.dump == dump) {
      answer->kind = Answer::kPassed;
      answer->unfit.reset();
      return;
    }
    if (right.kind != Answer::kPassed) answer->unfit = kill;
  }
}

StateCheck::Answer StateCheck::Ask(Workspace& workspace, const Crash& crash, const FileTree& state,
                                   Clock::time_point until, bool alone) {
  Answer answer = Run(workspace, state, crash.Lines(), until, alone);
  if (setup_.dumps && answer.kind == Answer::kPassed) {
    Compare(workspace, crash, std::hash<std::string>()(answer.dump), until, alone, &answer);
  }
  return answer;
}

std::optional<bool> StateCheck::Fails(Workspace& workspace, const Crash& crash,
                                      const FileTree& state, Clock::time_point until) {
  if (Clock::now() > until) return std::nullopt;
  const Remembered known = Recall(workspace, state, crash.Lines(), until);
  if (known.kind == Answer::kCut) return std::nullopt;
  Answer answer = {known.kind};
  if (setup_.dumps && known.kind == Answer::kPassed) {
    Compare(workspace, crash, known.dump, until, false, &answer);
  }
  return answer.kind == Answer::kFailed && !answer.unfit;
}

}  // namespace cleave
