// See recorded_command.h.
#include "harness/record/recorded_command.h"

#include <sysexits.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <ranges>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

constexpr std::array<std::string_view, 3> kCommandRoles = {"setup", "run", "check"};
constexpr std::array<std::string_view, 4> kCommandMoments = {"before-faults", "during-faults",
                                                             "after-faults", "after-restart"};
constexpr std::array<std::string_view, 3> kCommandStops = {"planned", "overdue", "cut-short"};
/// A shell adds this to the signal that has ended its child.
constexpr int kCodeOfSignal = 128, kRealTimeSignals = 32;

template <class Enum>
Enum EnumOfMark(const auto& names, const std::string& name) {
  return static_cast<Enum>((std::ranges::find(names, name) - names.begin()) % names.size());
}

}  // namespace

int RecordedCommand::Signal() const {
  const bool of_shell = code > kCodeOfSignal && code < kCodeOfSignal + kRealTimeSignals;
  return of_shell ? code - kCodeOfSignal : signal;
}

RecordedCommand::End RecordedCommand::HowItEnded() const {
  constexpr std::array kCrashes = {SIGSEGV, SIGBUS, SIGILL, SIGABRT, SIGFPE, SIGTRAP, SIGSYS};
  if (!assertion.empty()) return kAssertionFailed;
  if (stopped) return kStopped;
  if (code == 0) return doubt.empty() ? kPassed : kUnclear;
  if (code == 126 || code == 127) return kMissing;
  if (code == EX_TEMPFAIL) return kTryAgain;
  if (std::ranges::contains(kCrashes, Signal())) return kCrashed;
  return Signal() != 0 || code < 0 ? kKilled : kError;
}

bool RecordedCommand::Refutes(bool asks_store) const {
  return Inexcusable() || (HowItEnded() == kError && (answers > 0 || !asks_store));
}

std::string RecordedCommand::Option() const { return Format("--{}", kCommandRoles[role]); }

std::string RecordedCommand::Subject() const {
  return Format("{} `{}`", Option(), WithReplaced(line, '\n', ' '));
}

std::string RecordedCommand::Ending() const {
  if (!assertion.empty()) return Format("failed the assertion {}", assertion);
  if (stopped) return "was stopped by Cleave";
  if (HowItEnded() == kUnclear) return Format("exited with 0, but {}", doubt);
  if (HowItEnded() == kCrashed) return Format("died of SIG{}", sigabbrev_np(Signal()));
  if (code < 0) return Format("was killed by signal {}", signal);
  const char* const why = code == 127   ? " (a command was not found)"
                          : code == 126 ? " (a command cannot be executed)"
                                        : "";
  return Format("exited with {}{}", code, why);
}

Json RecordedCommand::ToJson() const {
  Json json = {{"option", kCommandRoles[role]},
               {"moment", kCommandMoments[moment]},
               {"line", line},
               {"began", began},
               {"answers", answers}};
  if (code >= 0) json["code"] = code;
  if (signal != 0) json["signal"] = signal;
  if (stopped) json["stopped"] = true;
  if (stop != kPlanned) json["stop"] = kCommandStops[stop];
  if (connected != 0) json["connected"] = connected;
  if (!said.empty()) json["said"] = said;
  if (!assertion.empty()) json["assertion"] = assertion;
  if (!doubt.empty()) json["doubt"] = doubt;
  if (met > 0) json["met"] = met;
  for (const MetRequest& request : requests) json["requests"].push_back(request.ToJson());
  return json;
}

RecordedCommand RecordedCommand::FromJson(const Json& json) {
  return {.role = EnumOfMark<Role>(kCommandRoles, TextAt(json, "option")),
          .moment = EnumOfMark<Moment>(kCommandMoments, TextAt(json, "moment")),
          .line = TextAt(json, "line"),
          .began = static_cast<int64_t>(CountAt(json, "began")),
          .code = json.contains("code") ? static_cast<int>(CountAt(json, "code")) : -1,
          .signal = static_cast<int>(CountAt(json, "signal")),
          .stopped = At(json, "stopped") == true,
          .stop = EnumOfMark<Stop>(kCommandStops, TextAt(json, "stop")),
          .answers = CountAt(json, "answers"),
          .connected = static_cast<int64_t>(CountAt(json, "connected")),
          .said = TextAt(json, "said"),
          .assertion = TextAt(json, "assertion"),
          .doubt = TextAt(json, "doubt"),
          .met = CountAt(json, "met"),
          .requests = {std::from_range,
                       ListAt(json, "requests") | std::views::transform(MetRequest::FromJson)}};
}

const std::string& LineOf(RecordedCommand::Role role, const TestOptions& options) {
  return role == RecordedCommand::kSetup ? options.setup
         : role == RecordedCommand::kRun ? options.run
                                         : options.check;
}

std::vector<MarkedCommand> CommandsOf(const History& history) {
  std::vector<MarkedCommand> commands;
  for (const RunMark& mark : history.course().Marks({kCommandMark}))
    commands.push_back({RecordedCommand::FromJson(mark.value), mark});
  return commands;
}

uint64_t AnswersInHistory(const History& history, int64_t until) {
  uint64_t answers = 0;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome != Outcome::kOk || op.output == kNoValue || history.times()[i].ret > until)
      continue;
    const Json count = history.values().ToJson(op.output);
    if (count.is_number_integer()) answers += count.get<uint64_t>();
  }
  return answers;
}

}  // namespace cleave
