// See judge_crashes.h.
#include "harness/controller/judge_crashes.h"

#include <map>

#include "harness/base/words.h"
#include "harness/controller/judge_points.h"
#include "harness/history/verdict_words.h"
#include "harness/run/server_exit.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kMostCrashesShown = 10;

std::string HowItEnded(const Json& exit) {
  if (exit.contains("failure")) return "logged \"" + TextAt(exit, "failure") + "\"";
  if (exit.contains("code")) return "exited with " + DumpJson(exit["code"]);
  const Json& signal = At(exit, "signal");
  return signal.is_number_integer() ? "died of " + NameOfSignal(signal.get<int>()) : "ended";
}

Anomaly CrashAnomaly(const History& history, const FaultEvent& event, const Json& exit) {
  const std::string node = TextAt(exit, "node"), log = TextAt(exit, "log");
  const std::string file = "nodes/" + node + "/" + TextAt(exit, "file");
  std::vector<std::string> active;
  for (const Json& fault : ListAt(exit, "active")) {
    if (fault.is_string()) active.push_back(fault.get<std::string>());
  }
  Anomaly anomaly;
  anomaly.name = "crashed";
  std::string& text = anomaly.explanation;
  text = "The server of " + node + " " + HowItEnded(exit) + ", " + Duration(event.time) +
         " into the run.\n";
  text += active.empty() ? "No fault was active. "
                         : "The active faults do not explain that: " + Join(active) + ". ";
  if (!active.empty() && exit.contains("memory-error")) {
    text += "They could excuse an orderly exit at most, and this is a memory error. ";
  }
  text += LastPlaceOn(history, node, event.position);
  text += log.empty() ? "It wrote nothing to " + file + "."
                      : (exit.contains("failure") ? "From " : "The end of ") + file + ":\n" + log;
  anomaly.detail = exit;
  anomaly.detail.erase("log");
  anomaly.detail["event"] = event.position;
  return anomaly;
}

std::string WithTimes(const std::map<std::string, uint64_t>& counts) {
  std::vector<std::string> texts;
  texts.reserve(counts.size());
  for (const auto& [text, n] : counts)
    texts.push_back(text + (n > 1 ? " " + Grouped(n) + " times" : ""));
  return Join(texts);
}

}  // namespace

std::optional<CheckResult> JudgeCrashes(const History& history) {
  CheckResult result;
  result.checker = "crashes";
  std::map<std::string, uint64_t> crashed, killed, explained;
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "server-exit") continue;
    const Json exit = history.values().ToJson(event.value);
    const std::string cause = TextAt(exit, "cause"), node = TextAt(exit, "node");
    if (cause == "fault") ++explained[node + " under " + TextAt(exit, "fault")];
    if (cause == "design") ++explained[node + " by design"];
    if (cause == "outside") ++killed[node];
    if (cause != "crash") continue;
    ++result.anomaly_count;
    const bool first = ++crashed[node + " " + HowItEnded(exit)] == 1;
    if (first && crashed.size() <= kMostCrashesShown)
      result.anomalies.push_back(CrashAnomaly(history, event, exit));
  }
  if (!crashed.empty()) {
    result.verdict = Verdict::kInvalid;
    result.reason = "crashed: " + WithTimes(crashed);
  } else if (!killed.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = "a SIGKILL that Cleave did not send ended " + WithTimes(killed) +
                    "; see whether this machine ran out of memory";
  } else if (!explained.empty()) {
    result.reason = "every exit is explained: " + WithTimes(explained);
  } else {
    return std::nullopt;
  }
  return result;
}

}  // namespace cleave
