// Judges the exits of servers that a run has recorded: see harness/run/nodes/crash_watch.h.
#include <algorithm>
#include <map>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/crash_words.h"
#include "harness/run/nodes/server_exit.h"
#include "harness/verdict/crash_name.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

/// The same crash on further nodes, and different crashes.
constexpr size_t kMostCrashesShown = 10, kMostDistinctCrashes = 50;
constexpr char kAfterOurEintr[] = " by an EINTR from a system call that Cleave held";

std::string HowItEnded(const Json& exit) {
  if (exit.contains("worker")) {
    return Format("lost a process ({}) to {}", TextAt(exit, "worker"), TextAt(exit, "failure"));
  }
  if (exit.contains("failure"))
    return Format("logged \"{}\"", WithFirstPanic({TextAt(exit, "failure")}, exit).message);
  if (exit.contains("code")) return Format("exited with {}", DumpJson(exit["code"]));
  const Json& signal = At(exit, "signal");
  return signal.is_number_integer() ? Format("died of {}", NameOfSignal(signal.get<int>()))
                                    : "ended";
}

/// A fault that is over may still be the cause, if the server had to start again after it.
std::string WithoutActiveFaults(const History& history, const std::string& node, Position exit) {
  std::string point;
  const std::string crash = LastCrashTo(history, node, exit, &point);
  if (crash.empty() || !point.empty()) return "No fault was active. ";
  return Format("It had started again {}. ", crash);
}

Anomaly CrashAnomaly(const History& history, const FaultMoment& event, const Json& exit) {
  const std::string node = TextAt(exit, "node"), log = TextAt(exit, "log");
  const std::string file = Format("nodes/{}/{}", node, TextAt(exit, "file"));
  std::vector<std::string> active;
  for (const Json& fault : ListAt(exit, "active")) {
    if (fault.is_string()) active.push_back(fault.get<std::string>());
  }
  Anomaly anomaly;
  anomaly.name = "crashed";
  std::string& text = anomaly.explanation;
  text = Format("The server of {} {}, {} into the run.\n", node, HowItEnded(exit),
                Duration(event.time));
  text += active.empty() ? WithoutActiveFaults(history, node, event.position)
                         : Format("The active faults do not explain that: {}. ", Join(active));
  if (!active.empty() && exit.contains("memory-error")) {
    text += "They could excuse an orderly exit at most, and this is a memory error. ";
  }
  text += LastPlaceOn(history, node, event.position);
  text += log.empty()
              ? Format("It wrote nothing to {}.", file)
              : Format("{} {}:\n{}", exit.contains("failure") ? "From" : "The end of", file, log);
  if (exit.contains("backtrace")) text += "\nBacktrace:";
  int depth = 0;
  for (const Json& frame : ListAt(exit, "backtrace")) {
    if (frame.is_string()) text += Format("\n  #{} {}", depth++, frame.get<std::string>());
  }
  if (exit.contains("core")) {
    text += Format("\nCore file: nodes/{}/{} in the run's data folder", node, TextAt(exit, "core"));
  }
  anomaly.detail = exit;
  anomaly.detail.erase("log");
  anomaly.detail["event"] = event.position;
  return anomaly;
}

Json NeedsOfCrash(const CrashName& name, const Json& exit) {
  AnomalyContext context = {.frames = name.frames};
  if (name.message.empty() && name.frames.empty()) {
    const Json& signal = At(exit, "signal");
    context.ending = signal.is_number_integer() ? NameOfSignal(signal.get<int>())
                                                : Format("exit {}", DumpJson(At(exit, "code")));
  }
  Json needs;
  AddContext(context, &needs);
  return needs;
}

/// Lists each distinct crash, so that a ticket for one hides no other.
class ShownCrashes {
 public:
  void Add(const History& history, const FaultMoment& event, const Json& exit,
           std::vector<Anomaly>* anomalies) {
    const std::string node = TextAt(exit, "node");
    Json named = exit;
    // The exit that follows a failure in the log is the same crash.
    if (const auto failure = failures_.extract(node); failure && !exit.contains("failure")) {
      named = failure.mapped();
    }
    if (exit.contains("failure")) failures_[node] = exit;
    const CrashName own = WithFirstPanic(WithoutEntryPoint(NameOfCrash(named)), named);
    Json needs = NeedsOfCrash(own, exit);
    const std::string key = LogTemplate(own.message) + DumpJson(needs);
    const bool distinct = distinct_.insert(key).second && distinct_.size() <= kMostDistinctCrashes;
    const bool new_here = on_nodes_.insert(node + HowItEnded(exit) + key).second;
    // A doubt about other nodes must not excuse this one.
    const bool first_here = on_nodes_.insert(node).second;
    if (!distinct && !first_here && !(new_here && anomalies->size() < kMostCrashesShown)) return;
    Anomaly& anomaly = anomalies->emplace_back(CrashAnomaly(history, event, exit));
    anomaly.log_line = own.message;
    AddContext({.last_line = own.last_line}, &needs);
    const std::string sign = MessageOfExit(named, TextAt(named, "log"));
    if (!sign.empty() && sign != own.message) needs[kSignOfCrash] = sign;
    anomaly.detail["needs"] = std::move(needs);
  }

 private:
  std::map<std::string, Json> failures_;  // by node
  std::set<std::string> distinct_, on_nodes_;
};

std::string WithTimes(const std::map<std::string, uint64_t>& counts) {
  std::vector<std::string> texts;
  texts.reserve(counts.size());
  for (const auto& [text, n] : counts)
    texts.push_back(text + (n > 1 ? Format(" {} times", Grouped(n)) : ""));
  return Join(texts);
}

/// The exits of a node's server since it last answered.
struct FailedStarts {
  std::string last;  // how it ended
  uint64_t count = 0;
  Position first_crash = kNever;
};

FailedStarts FailedStartsOf(const History& history, const std::string& node) {
  Position answered = 0;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome == Outcome::kOk && history.node_names()[history.nodes()[i]] == node)
      answered = op.call;
  }
  FailedStarts starts;
  for (const RecordedExit& event : history.course().exits) {
    if (event.position < answered || event.node != node || event.runs_on) continue;
    ++starts.count;
    starts.last = HowItEnded(event.value);
    if (event.cause == RecordedExit::kCrash)
      starts.first_crash = std::min(starts.first_crash, event.position);
  }
  return starts;
}

}  // namespace

void ExplainMissingNodes(const History& history, CheckResult* recovery) {
  constexpr uint64_t kFewestFailedStarts = 3;
  for (Anomaly& anomaly : recovery->anomalies) {
    const std::string node = TextAt(anomaly.detail, "node");
    if (node.empty()) continue;
    const FailedStarts starts = FailedStartsOf(history, node);
    const bool cannot_start = starts.count >= kFewestFailedStarts;
    std::string point;
    const std::string crash = LastCrashTo(history, node, starts.first_crash, &point);
    if (!cannot_start && point.empty()) continue;
    std::string text = node + (cannot_start ? " cannot start" : " does not serve again");
    text += crash.empty() ? ".\n" : Format(" {}.\n", crash);
    if (cannot_start) {
      text += Format(
          "Since its last answer, its server ended {} times unexpectedly, and at last it {}. ",
          Grouped(starts.count), starts.last);
      anomaly.detail["failed-starts"] = starts.count;
    }
    if (!point.empty()) anomaly.detail["point"] = point;
    anomaly.detail.erase("headline");
    anomaly.explanation.insert(0, text);
  }
  // The other nodes may only lack a quorum.
  std::ranges::stable_sort(recovery->anomalies, std::greater(), [](const Anomaly& anomaly) {
    return std::pair(anomaly.detail.contains("failed-starts"), anomaly.detail.contains("point"));
  });
}

std::optional<CheckResult> JudgeCrashes(const History& history) {
  CheckResult result;
  result.checker = "crashes";
  std::map<std::string, uint64_t> crashed, killed, starved, explained;
  ShownCrashes shown;
  for (const RecordedExit& event : history.course().exits) {
    const Json& exit = event.value;
    const std::string& node = event.node;
    if (event.cause == RecordedExit::kFault)
      ++explained[Format("{} under {}", node, TextAt(exit, "fault"))];
    if (event.cause == RecordedExit::kDesign) ++explained[Format("{} by design", node)];
    if (event.cause == RecordedExit::kInterrupted) ++explained[node + kAfterOurEintr];
    if (event.cause == RecordedExit::kEnvironment) ++starved[node];
    if (event.cause == RecordedExit::kOutside) ++killed[node];
    if (event.cause != RecordedExit::kCrash) continue;
    ++result.anomaly_count;
    ++crashed[Format("{} {}", node, HowItEnded(exit))];
    shown.Add(history, event, exit, &result.anomalies);
  }
  if (!crashed.empty()) {
    result.verdict = Verdict::kInvalid;
    result.reason = Format("crashed: {}", WithTimes(crashed));
  } else if (!starved.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = Format("the disk of the run was full, which ended {}", WithTimes(starved));
  } else if (!killed.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = Format(
        "a SIGKILL that Cleave did not send ended {}; see whether this machine ran out of memory",
        WithTimes(killed));
  } else if (!explained.empty()) {
    result.reason = Format("every exit is explained: {}", WithTimes(explained));
  } else {
    return std::nullopt;
  }
  return result;
}

}  // namespace cleave
