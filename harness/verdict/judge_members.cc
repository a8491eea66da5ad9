// Judges the changes of members by their events: see docs/membership.md.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/run/commonest_error.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/crash_words.h"
#include "harness/run/faults/membership_action.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

struct MemberStep {
  Position position = 0;
  Json value;

  bool Is(std::string_view step) const { return TextAt(value, "step") == step; }
  bool Succeeded() const { return At(value, "succeeded") == true; }
};

std::vector<MemberStep> MemberStepsOf(const History& history) {
  std::vector<MemberStep> steps;
  for (const RunMark& event : history.course().Marks({"action"})) {
    if (event.value.contains("members")) steps.push_back({event.position, event.value});
  }
  return steps;
}

/// The change of members that was not undone at the end; nullptr if there is none.
const FaultSpan* OpenChangeIn(const std::vector<FaultSpan>& spans) {
  const auto open = std::ranges::find_if(spans, [](const FaultSpan& span) {
    return !span.healed && At(span.removed, "evidence").contains("members");
  });
  return open == spans.end() ? nullptr : &*open;
}

std::set<std::string> NodesOfEvidence(const FaultSpan& change, std::string_view list) {
  std::set<std::string> nodes;
  for (const Json& node : ListAt(At(change.removed, "evidence"), list)) {
    if (node.is_string()) nodes.insert(node.get<std::string>());
  }
  return nodes;
}

/// Whether the run has waited for the store to the end, with nothing in its way but a change.
bool OnlyChangeExcuses(const TestRecord& test) {
  const auto of_change = [](const std::string& excuse) { return excuse.starts_with(kMembership); };
  return test.error.empty() && !test.interrupted && test.recovery.waited >= 0 &&
         std::ranges::all_of(test.recovery.excuses, of_change);
}

/// The recovery starts every server, so all others have run during the whole wait.
std::set<std::string> EndedInRecovery(const History& history) {
  std::set<std::string> nodes;
  const FaultMoment& recovery = history.course().phases.recovery;
  for (const RecordedExit& event : history.course().exits) {
    if (!recovery || event.position > recovery.position) nodes.insert(event.node);
  }
  return nodes;
}

/// Whether "join" has worked before, and now keeps failing on a healthy cluster without faults.
bool JoinStoppedWorking(const TestRecord& test, const std::vector<FaultSpan>& spans,
                        const FaultSpan& change, const std::vector<MemberStep>& steps) {
  constexpr int kFewestFailedJoins = 2;
  const Recovery& recovery = test.recovery;
  if (!OnlyChangeExcuses(test) || !recovery.unreadable.empty() || !recovery.unwritable.empty()) {
    return false;
  }
  for (const std::string& member : NodesOfEvidence(change, "members")) {
    if (recovery.missing.contains(member)) return false;
  }

  Position calm_since = 0;
  for (const FaultSpan& span : spans) {
    if (&span != &change) calm_since = std::max(calm_since, span.last());
  }
  bool worked = false;
  int failures = 0;  // in a row, at the end
  for (const MemberStep& step : steps) {
    worked = worked || (step.Is("join") && step.Succeeded());
    const bool failed = step.Is("join") && !step.Succeeded() && step.position > calm_since;
    failures = failed ? failures + 1 : 0;
  }
  return worked && failures >= kFewestFailedJoins;
}

/// Tells one exit of a server from another.
std::string WayOfExit(const Json& exit) {
  const std::string log = TextAt(exit, "log");
  return DumpJson(At(exit, "code")) + LogTemplate(log.substr(log.rfind('\n') + 1));
}

/// A node that has joined again, and then without any fault ends as a removed server has; or "".
/// An entry of "exits" that applies at all times would hide that.
std::string RemovedAfterItsReturn(const History& history) {
  std::set<std::string> ways, returned;
  bool removing = false;
  const auto marks = history.course().Marks({"start-membership", "action"});
  auto next = marks.begin();
  for (const RecordedExit& exit : history.course().exits) {
    for (; next != marks.end() && next->get().position < exit.position; ++next) {
      const MemberStep step = {next->get().position, next->get().value};
      if (next->get().name != "action") {
        removing = true;
        returned.clear();
      }
      if (step.Is("wipe")) removing = false;
      if (step.Is("join") && step.Succeeded()) returned.insert(TextAt(step.value, "node"));
    }
    if (exit.cause != RecordedExit::kDesign) continue;

    const std::string way = WayOfExit(exit.value);
    if (removing) ways.insert(way);
    const bool calm = ListAt(exit.value, "active").empty();
    if (calm && returned.contains(exit.node) && ways.contains(way)) return exit.node;
  }
  return "";
}

/// "\"join\" timed out 2 times", or "".
std::string TimeoutsOf(const std::vector<MemberStep>& steps) {
  std::map<std::string, uint64_t> timeouts;
  for (const MemberStep& step : steps) {
    if (At(step.value, "timed-out") == true) ++timeouts[TextAt(step.value, "step")];
  }
  std::vector<std::string> texts;
  texts.reserve(timeouts.size());
  for (const auto& [step, count] : timeouts) {
    texts.push_back(Format("\"{}\" timed out {}", step, CountOf(count, "time")));
  }
  return Join(texts);
}

}  // namespace

std::optional<CheckResult> JudgeMembers(const RunFacts& facts) {
  const History& history = facts.run.history;
  const std::vector<MemberStep> steps = MemberStepsOf(history);
  const std::vector<FaultSpan>& spans = history.course().faults;
  const FaultSpan* const open = OpenChangeIn(spans);
  const std::string timeouts = TimeoutsOf(steps);
  CheckResult result;
  if (!timeouts.empty()) result.data["warning"] = timeouts;

  const auto never_joined = [&](const std::string& node, const char* circumstances,
                                const std::string& answer, Position position) {
    result.verdict = Verdict::kInvalid;
    result.reason = Format("{} could never join again, although \"join\" had worked before", node);
    Anomaly& anomaly = result.anomalies.emplace_back();
    anomaly.name = "did-not-recover";
    anomaly.explanation =
        Format("{}.\n{} The last attempt said: {}", result.reason, circumstances, answer);
    anomaly.detail = {{"node", node}, {"event", position}};
    result.anomaly_count = 1;
  };
  const auto storm = std::ranges::find_if(spans, [](const FaultSpan& span) {
    return At(span.removed, "evidence").contains("never-joined");
  });

  if (open != nullptr && JoinStoppedWorking(facts.test, spans, *open, steps)) {
    const MemberStep& last = steps.back();
    never_joined(TextAt(last.value, "node"), "All members serve, and no fault is active.",
                 TextAt(last.value, "output"), last.position);
  } else if (storm != spans.end()) {
    const Json& evidence = At(storm->removed, "evidence");
    never_joined(TextAt(evidence, "never-joined"), "The storm was over, and a node led.",
                 TextAt(evidence, "last-answer"), storm->last());
  } else if (open != nullptr) {
    result.verdict = Verdict::kUnknown;
    result.reason = QuotedInVerdict(TextAt(open->removed, "error"));
  } else if (const std::string node = RemovedAfterItsReturn(history); !node.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = node + " had joined again, and then ended like a removed server; " +
                    R"(if a member must not end so, add "member": false to the entry in "exits")";
  } else if (!timeouts.empty()) {
    result.reason = "all members are back";
  } else {
    return std::nullopt;
  }
  return result;
}

void BlameStuckChange(const RunFacts& facts, Recovery* recovery) {
  if (recovery->excuses.empty() || !OnlyChangeExcuses(facts.test)) return;
  const std::vector<FaultSpan>& spans = facts.run.history.course().faults;
  const FaultSpan* const change = OpenChangeIn(spans);
  if (change == nullptr || At(change->removed, "evidence").contains("lost-files")) return;

  // A removed server may end by design, as long as the others are a majority of the old members.
  const std::set<std::string> ended = EndedInRecovery(facts.run.history);
  if (2 * ended.size() >= facts.test.nodes.size()) return;
  for (const std::string& node : NodesOfEvidence(*change, "unknown")) {
    if (ended.contains(node)) return;
  }
  std::map<std::string, std::string> missing;
  const std::set<std::string> members = NodesOfEvidence(*change, "members");
  for (const std::string& node : members) {
    if (ended.contains(node)) return;
    if (recovery->missing.contains(node)) missing[node] = recovery->missing.at(node);
  }
  if (missing.size() < members.size() || members.empty()) return;
  recovery->missing = std::move(missing);
  recovery->excuses.clear();
}

}  // namespace cleave
