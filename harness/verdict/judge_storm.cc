// See judge_storm.h.
#include "harness/verdict/judge_storm.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/severity.h"
#include "harness/verdict/failover_record.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequence_guide.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

std::vector<FaultSpan> LeaderStormsOf(const History& history) {
  std::vector<FaultSpan> spans = history.course().faults;
  std::erase_if(spans, [](const FaultSpan& span) {
    return span.fault != kStorm || !ResolveFault(kStorm, span.injected)->Has(kSendsRequests);
  });
  return spans;
}

Anomaly UnavailableMajority(const Json& seen, Position event) {
  const auto time = [&seen](const char* key) {
    return Duration(static_cast<int64_t>(CountAt(seen, key)) * kMillisecond);
  };
  Anomaly anomaly;
  anomaly.name = kMajorityUnavailable;
  const std::string group = seen.contains("group") ? Format(" of {}", TextAt(seen, "group")) : "";
  const char* const what = At(seen, "some-keys") == true ? "only some keys" : "nothing";
  anomaly.explanation = Format(
      "{} were a connected majority{}, and served {} for {} in round {}.\n"
      "They had served alone before, and no majority had needed more than {}.",
      TextAt(seen, "majority"), group, what, time("waited-ms"), Grouped(CountAt(seen, "round")),
      time("longest-before-ms"));
  for (const Json& fault : ListAt(seen, "during")) {
    if (!fault.is_string()) continue;
    anomaly.explanation += Format(" The fault `{}` was in force.", fault.get<std::string>());
  }
  for (const auto& log : At(seen, "logs").items()) {
    anomaly.explanation +=
        Format("\n{}: {}", log.key(), TextAt(At(seen, "logs"), log.key().c_str()));
  }
  anomaly.detail = {{"event", event}, {"time", CountAt(seen, "time")}};
  return anomaly;
}

/// A node without a vote would explain a stall, unless the same nodes have served alone before.
std::optional<CheckResult> JudgeStalledFailovers(const RunFacts& facts) {
  constexpr size_t kEnoughShortStalls = 3;
  const int64_t limit = facts.test.options.recovery_time;
  if (limit <= 0) return std::nullopt;
  const FailoverRecord record =
      RecordOfFailovers(facts.run.history, facts.test.options.nodes, limit);
  if (record.stalled.empty()) return std::nullopt;
  const StalledFailover worst = std::ranges::max(record.stalled, {}, [limit](const auto& one) {
    return std::pair(one.served_before && one.asked_for > limit, one.asked_for);
  });
  const bool overdue = worst.asked_for > limit;
  if (!overdue && record.stalled.size() < kEnoughShortStalls) return std::nullopt;
  const std::string stall =
      Format("without {}, a connected majority acknowledged no write for {} from {} on",
             Join(std::vector<std::string>(worst.away.begin(), worst.away.end())),
             Duration(worst.asked_for), Duration(worst.begun.time));
  const std::string before =
      Format("no failover had needed more than {}", Duration(record.slowest));
  CheckResult result;
  result.data = {{"rounds", 0}, {"served", 0}, {"stalled-failovers", record.stalled.size()}};
  if (!overdue || !worst.served_before) {
    result.verdict = Verdict::kUnknown;
    result.reason = Format(
        "the store stopped failing over in its last {}: {}, although {}; a replica may have "
        "halted, or a node may have no vote",
        CountOf(record.stalled.size(), "attempt"), stall, before);
    return result;
  }
  result.verdict = Verdict::kInvalid;
  result.reason = "a connected majority did not serve";
  result.anomaly_count = 1;
  Anomaly& anomaly = result.anomalies.emplace_back();
  anomaly.name = kMajorityUnavailable;
  anomaly.explanation =
      Format("W{}.\nIt had served alone before, and {}.", stall.substr(1), before);
  anomaly.detail = {{"event", worst.stopped.position}, {"time", worst.stopped.time}};
  return result;
}

}  // namespace

std::optional<CheckResult> JudgeMajorities(const RunFacts& facts) {
  const std::vector<FaultSpan> storms = LeaderStormsOf(facts.run.history);
  if (storms.empty()) return JudgeStalledFailovers(facts);
  CheckResult result;
  uint64_t rounds = 0, served = 0;
  std::map<std::string, std::string> open;  // majorities, with the cause
  for (const FaultSpan& storm : storms) {
    const Json& evidence = At(storm.removed, "evidence");
    rounds += CountAt(evidence, "rounds");
    served += CountAt(evidence, "served");
    for (const auto& group : At(evidence, "undecided").items()) {
      if (group.value().is_string()) open[group.key()] = group.value();
    }
    if (!evidence.contains("unavailable")) continue;
    result.anomalies.push_back(
        UnavailableMajority(evidence["unavailable"], storm.stopped.position));
  }
  result.data = {{"rounds", rounds}, {"served", served}};
  result.reason =
      Format("a connected majority served in {} of {}", Grouped(served), CountOf(rounds, "round"));
  // A run that broke off has had no time for its rounds.
  const bool broke_off = facts.test.interrupted || !facts.test.error.empty();
  if (served == 0 && !broke_off && facts.test.violation.empty()) {
    result.verdict = Verdict::kVacuous;
    result.reason +=
        ", so the storm has tested no election; a slow store needs a longer run, and a store with "
        "a fixed primary needs other faults";
  }
  for (const auto& [group, cause] : open) {
    result.unchecked.push_back(
        {CheckEnding::kDoesNotApply, Format("whether {} must serve alone", group), cause});
    result.reason += Format("; not checked: {}", result.unchecked.back().Words());
  }
  result.anomaly_count = result.anomalies.size();
  if (result.anomalies.empty()) return result;
  result.verdict = Verdict::kInvalid;
  result.reason = "a connected majority did not serve";
  return result;
}

std::optional<CheckResult> NoteMissingSnapshots(const RunFacts& facts) {
  const History& history = facts.run.history;
  std::vector<std::string> unseen;
  for (const RunMark& event : history.course().Marks({kNoSnapshotEvent})) {
    const Json& value = event.value;
    for (const Json& name : ListAt(value, "sequences")) {
      if (name.is_string()) unseen.push_back(name);
    }
  }
  std::string cause = Format("none was seen in {}", Join(unseen));
  std::optional<uint64_t> longest;
  for (const FaultSpan& storm : LeaderStormsOf(history)) {
    const Json& evidence = At(storm.removed, "evidence");
    if (TextAt(storm.injected, "shape") != kSnapshotsStorm) continue;
    if (CountAt(evidence, "snapshots") > 0) return std::nullopt;
    longest = std::max(longest.value_or(0), CountAt(evidence, "longest-absence"));
  }
  if (longest) {
    unseen.push_back(StormWord(kSnapshotsStorm));
    cause = Format("none was seen, and the longest absence had {}", CountOf(*longest, "write"));
  }
  if (unseen.empty()) return std::nullopt;
  CheckResult result;
  result.applies = false;
  result.data["unseen"] = unseen;
  result.unchecked = {{CheckEnding::kDoesNotApply, "snapshots", cause}};
  result.reason = Format("not checked: {}", result.unchecked[0].Words());
  return result;
}

}  // namespace cleave
