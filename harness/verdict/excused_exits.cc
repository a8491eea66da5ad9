// Servers word their errors freely, so a match of words decides only about a warning, and never
// about a verdict.
#include "harness/verdict/excused_exits.h"

#include <re2/re2.h>

#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/crash_words.h"
#include "harness/verdict/crash_name.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

/// A shell reports a signal as the code 128 + signal.
bool EndedBySignal(const Json& exit, int signal) {
  return signal != 0 && (At(exit, "signal") == signal || At(exit, "code") == 128 + signal);
}

bool NamesErrorOfFault(const Json& exit, const CrashName& name, const ExitSigns& signs) {
  // An error that the server has logged and survived does not explain a later panic.
  std::string words = TextAt(exit, "whole-log", TextAt(exit, "log"));
  if (!name.message.empty() && name.last_line.empty()) {
    words = Format("{}\n{}", name.message,
                   words.substr(std::min(words.find(name.message), words.size())));
  }
  return EndedBySignal(exit, signs.signal) ||
         (!signs.words.empty() && RE2::PartialMatch(Lowercase(words), signs.words));
}

}  // namespace

std::string WarningOfExcusedExit(const Json& exit) {
  constexpr size_t kLongestMessage = 300;
  const std::string fault = TextAt(exit, "fault");
  if (TextAt(exit, "cause") != "fault") return "";
  const FaultInfo* const row = ResolveFault(fault);
  // A user's command is meant to stop servers, and Cleave does not know its errors.
  if (row != nullptr && row->excuses == Excuses::kStopping) return "";
  const CrashName name = NameOfCrash(exit);
  if (row != nullptr && NamesErrorOfFault(exit, name, row->exit_signs)) return "";

  const std::string text =
      Format("The fault {} excuses {} {}, but the server ", fault,
             exit.contains("failure") ? "a failure of" : "an exit of", TextAt(exit, "node"));
  if (name.message.empty()) return text + "gave no reason for it.";
  return Format("{}names no error of that fault: {}", text, Shorten(name.message, kLongestMessage));
}

void WarnOfExcusedExits(const History& history, Json* health) {
  constexpr size_t kMostExcusedExits = 10;
  std::set<std::string> shown;
  for (const RecordedExit& event : history.course().exits) {
    const Json& exit = event.value;
    const std::string text = WarningOfExcusedExit(exit);
    if (text.empty() || !shown.insert(LogTemplate(NameOfCrash(exit).message)).second) continue;
    if (health->is_null()) *health = {{"warnings", Json::array()}, {"resources", Json::object()}};
    (*health)["warnings"].push_back({{"name", "excused-exit"}, {"text", text}});
    if (shown.size() == kMostExcusedExits) return;
  }
}

}  // namespace cleave
