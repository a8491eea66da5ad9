// See judge_work.h.
#include "harness/verdict/judge_work.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/faster_time.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"
#include "workloads/built_in.h"

namespace cleave {
namespace {

std::string NodesOfMark(const History& history, const Json& nodes) {
  return NodesWithRoles(nodes.get<std::vector<std::string>>(), history.course().roles.get());
}

/// "the kill of n1 (db) at 3 s". A kill that has only taken other workers away is no cause.
std::string FaultBeforeStop(const History& history, const RunMark& mark) {
  std::string words = "the start";
  for (const FaultSpan& fault : history.course().faults) {
    if (fault.asked.time / 1'000'000 > At(mark.value, "fault-ms")) break;
    const std::string nodes = NodesWithRoles(fault.nodes, history.course().roles.get());
    words = Format("the {}{} at {}", fault.fault, nodes.empty() ? "" : Format(" of {}", nodes),
                   Duration(fault.asked.time));
  }
  return words;
}

std::optional<Anomaly> AnomalyOfStop(const History& history, const RunMark& mark) {
  const Json &locks = ListAt(mark.value, "locks"), &workers = ListAt(mark.value, "workers");
  const uint64_t requests = CountAt(mark.value, "requests");
  if (locks.empty() && workers.empty() && requests == 0) return std::nullopt;
  const std::string fault = FaultBeforeStop(history, mark);
  const auto waited = static_cast<int64_t>(CountAt(mark.value, "waited-ms")) * 1'000'000;
  const std::string calm = FasterTime(history).Words(mark.time - waited, mark.time);
  std::string text;
  if (requests > 0) {
    text = Format(
        "{} of unknown outcome never ended.\nCleave repeated {} for {} without a "
        "fault. The last time, {}.",
        CountOf(requests, "request"), requests == 1 ? "it" : "them", calm,
        TextAt(mark.value, "answer"));
  } else if (!locks.empty()) {
    const std::string names = Join(locks.get<std::vector<std::string>>());
    text = Format("Nobody took the lock{}{} again after {}.\nCleave waited {} without a fault.",
                  names.empty() ? "" : " ", names, fault, calm);
  } else if (mark.value.contains("away")) {
    text = Format(
        "{} never worked again after {}.\nThere was no work for {} while Cleave kept "
        "{} away, so nobody else had taken that share.",
        NodesOfMark(history, workers), fault, calm, NodesOfMark(history, mark.value["away"]));
  } else {
    text = Format("The work stopped after {}.\n{} did nothing new in {} without a fault.", fault,
                  NodesOfMark(history, workers), calm);
  }
  if (const uint64_t jobs = CountAt(mark.value, "jobs"); jobs > 0)
    text += Format(" The queue had {}.", CountOf(jobs, "waiting job"));
  return Anomaly{.name = "did-not-recover",
                 .explanation = text,
                 .operations = {},
                 .detail = {{"headline", text.substr(0, text.find('\n'))},
                            {"moment", "the test gave up waiting for the work"},
                            {"workers", workers},
                            {"event", mark.position},
                            {"time", mark.time}}};
}

void NoteGapsOfWork(const History& history, const Json& work, CheckResult* result) {
  if (const Json& idle = ListAt(work, "unproven"); !idle.empty()) {
    result->unchecked.push_back({CheckEnding::kDoesNotApply,
                                 Format("whether {} can still work", NodesOfMark(history, idle)),
                                 "others did its share, and Cleave could not take them away"});
  }
  bool any_met = false;
  for (const auto& [role, crashes] : At(work, "met").items()) {
    const bool met = crashes.is_array() && !crashes.empty() && crashes[0] != 0;
    any_met = any_met || met;
    if (met) continue;
    result->unchecked.push_back(
        {CheckEnding::kDoesNotApply, Format("a crash of {}", role), "none has met any work"});
  }
  if (any_met || At(work, "met").empty() || result->verdict != Verdict::kValid) return;
  result->verdict = Verdict::kVacuous;
  result->reason = "no crash has met work: the workers had not begun, or no job was waiting";
}

/// The work may have come after all, but the faults behind it were never tried.
void NoteLateWork(const RunFacts& facts, const RunMark& mark,
                  std::optional<CheckResult>* recovery) {
  if (WorstOf(facts.earlier.results) == Verdict::kInvalid) return;
  CheckResult& own = *recovery ? **recovery : recovery->emplace();
  if (own.verdict != Verdict::kValid) return;
  own.applies = true;
  own.verdict = Verdict::kUnknown;
  own.reason =
      mark.value.contains("doubt")
          ? Format("the test gave up waiting for some work: {}", TextAt(mark.value, "doubt"))
          : "the test gave up waiting for some work: raise --recovery-time";
}

}  // namespace

void JudgeWork(const RunFacts& facts, std::optional<CheckResult>* recovery) {
  const History& history = facts.run.history;
  if (*recovery && facts.test.target_description.contains("effects") && !facts.run.workload &&
      facts.test.options.workload != kJobsWorkload) {
    (*recovery)->unchecked.push_back({CheckEnding::kDoesNotApply, "the effects of the workers",
                                      "only --workload jobs judges them"});
  }
  for (const RunMark& mark : history.course().Marks({kWorkStoppedMark, kWorkMark})) {
    std::optional<Anomaly> stop = AnomalyOfStop(history, mark);
    if (*recovery && mark.name == kWorkMark) NoteGapsOfWork(history, mark.value, &**recovery);
    if (mark.name == kWorkStoppedMark && !stop) NoteLateWork(facts, mark, recovery);
    if (!stop) continue;
    CheckResult& own = *recovery ? **recovery : recovery->emplace();
    own.applies = true;
    own.reason = "did not recover: the work did not resume";
    std::vector<std::string> excuses = facts.test.recovery.excuses;
    if (mark.value.contains("doubt")) excuses.push_back(TextAt(mark.value, "doubt"));
    if (!excuses.empty()) {
      own.verdict = std::max(own.verdict, Verdict::kUnknown);
      own.reason += Format("; the application may not be to blame: {}", Join(excuses));
      continue;
    }
    own.verdict = Verdict::kInvalid;
    own.anomalies.insert(own.anomalies.begin(), std::move(*stop));
    ++own.anomaly_count;
  }
}

}  // namespace cleave
