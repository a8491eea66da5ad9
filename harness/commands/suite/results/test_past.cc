// See test_past.h.
#include "harness/commands/suite/results/test_past.h"

#include "harness/base/json_at.h"

namespace cleave {
namespace {

Json JsonOfTestNight(const TestNight& night) {
  return {{"start", night.start},
          {"build", ToJson(night.build)},
          {"failures", night.failures},
          {"decided", night.decided}};
}

TestNight TestNightFromJson(const Json& json) {
  return {TextAt(json, "start"), TestedBuildFromJson(At(json, "build")), CountAt(json, "failures"),
          CountAt(json, "decided")};
}

void FindingMembers(auto& finding, const auto& visit) {
  visit("name", finding.name);
  visit("accepted", finding.accepted);
  visit("flaky", finding.flaky);
  visit("runs_before", finding.runs_before);
  visit("earlier", finding.earlier);
  visit("runs_after", finding.runs_after);
  visit("fixed", finding.fixed);
  visit("last_shown", finding.last_shown);
  visit("dismissed", finding.dismissed);
  visit("dismissals", finding.dismissals);
  visit("nights", finding.nights);
  visit("runs_older", finding.runs_older);
  visit("runs_just_before", finding.runs_just_before);
  visit("passed_over", finding.passed_over);
  visit("older_passed_over", finding.older_passed_over);
  visit("most_in_run", finding.most_in_run);
}

Json JsonOfTally(const ReachTally& tally) {
  Json json = {{"runs", tally.runs}, {"unknown", tally.unknown}};
  for (const auto& [condition, runs] : tally.by_condition) json["with"][condition.Key()] = runs;
  return json;
}

ReachTally TallyFromJson(const Json& json) {
  ReachTally tally = {CountAt(json, "runs"), CountAt(json, "unknown")};
  for (const auto& one : At(json, "with").items())
    one.value().get_to(tally.by_condition[RunCondition::OfKey(one.key())]);
  return tally;
}

}  // namespace

void ReachTally::Add(const RunReach& reach, size_t count) {
  runs += count;
  for (const RunCondition& one : reach.conditions) by_condition[one] += count;
  if (!reach.Has(RunCondition::kStore)) unknown += count;
}

size_t ReachTally::With(const RunReach& needs) const {
  size_t most = runs;
  for (const RunCondition& one : needs.conditions) {
    const auto known = by_condition.find(one);
    most = std::min(most, unknown + (known != by_condition.end() ? known->second : 0));
  }
  return most;
}

Json ToJson(const TestPast& past) {
  Json json = {{"args", past.arguments},
               {"same_build", JsonOfTestNight(past.latest)},
               {"passed", JsonOfTestNight(past.whole)},
               {"faults", past.whole_faults},
               {"all_runs", JsonOfTally(past.all_runs)},
               {"runs_of_build", JsonOfTally(past.runs_of_build)},
               {"last_run", ToJson(past.last_run)},
               {"findings", Json::object()}};
  for (const auto& [stem, finding] : past.findings) {
    Json& stored = json["findings"][stem];
    const auto write = [&stored](const char* name, const auto& value) { stored[name] = value; };
    FindingMembers(finding, write);
    stored["needs"] = ToJson(finding.needs);
    stored["seen"] = JsonOfTestNight(finding.seen);
    stored["last_build"] = ToJson(finding.last_build);
    stored["began"] = ToJson(finding.began);
    stored["ended"] = ToJson(finding.ended);
  }
  if (!past.failed_since.start.empty()) json["failed_since"] = JsonOfTestNight(past.failed_since);
  return json;
}

TestPast TestPastFromJson(const Json& json) {
  TestPast past = {TextAt(json, "args"), TestNightFromJson(At(json, "same_build")),
                   TestNightFromJson(At(json, "passed"))};
  past.all_runs = TallyFromJson(json.at("all_runs"));
  past.runs_of_build = TallyFromJson(json.at("runs_of_build"));
  past.last_run = RunReachFromJson(At(json, "last_run"));
  past.failed_since = TestNightFromJson(At(json, "failed_since"));
  json.at("faults").get_to(past.whole_faults);
  for (const auto& one : json.at("findings").items()) {
    const Json& stored = one.value();
    FindingPast& finding = past.findings[one.key()];
    const auto read = [&stored](const char* name, auto& value) { stored.at(name).get_to(value); };
    FindingMembers(finding, read);
    finding.needs = RunReachFromJson(stored.at("needs"));
    finding.seen = TestNightFromJson(stored.at("seen"));
    finding.last_build = TestedBuildFromJson(stored.at("last_build"));
    finding.began = BuildRangeFromJson(stored.at("began"));
    finding.ended = BuildRangeFromJson(stored.at("ended"));
  }
  return past;
}

}  // namespace cleave
