// See test_past.h.
#include "harness/suite/results/test_past.h"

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
  visit("faults", finding.faults);
  visit("accepted", finding.accepted);
  visit("flaky", finding.flaky);
  visit("runs_before", finding.runs_before);
  visit("earlier", finding.earlier);
  visit("runs_after", finding.runs_after);
  visit("fixed", finding.fixed);
}

}  // namespace

Json ToJson(const TestPast& past) {
  Json json = {{"flaky", false},
               {"args", past.arguments},
               {"same_build", JsonOfTestNight(past.latest)},
               {"passed", JsonOfTestNight(past.whole)},
               {"faults", past.whole_faults},
               {"findings", Json::object()}};
  for (const auto& [stem, finding] : past.findings) {
    Json& stored = json["findings"][stem];
    FindingMembers(finding,
                   [&stored](const char* name, const auto& value) { stored[name] = value; });
    stored["seen"] = JsonOfTestNight(finding.seen);
    stored["last_build"] = ToJson(finding.last_build);
    stored["began"] = ToJson(finding.began);
    stored["ended"] = ToJson(finding.ended);
    if (finding.fixed) continue;
    // summary.json has always had these three keys, which speak of the whole test.
    if (finding.flaky) json["flaky"] = true;
    if (!json.contains("broke") || finding.seen.start < TextAt(json["broke"], "start")) {
      json["broke"] = JsonOfTestNight(finding.seen);
      json["unfixed"] = JsonOfTestNight(finding.seen);
    }
  }
  return json;
}

TestPast TestPastFromJson(const Json& json) {
  TestPast past = {TextAt(json, "args"), TestNightFromJson(At(json, "same_build")),
                   TestNightFromJson(At(json, "passed"))};
  if (!json.contains("findings")) {
    past.failed_since = TestNightFromJson(At(json, "unfixed"));
    return past;
  }
  json.at("faults").get_to(past.whole_faults);
  for (const auto& one : json.at("findings").items()) {
    const Json& stored = one.value();
    FindingPast& finding = past.findings[one.key()];
    FindingMembers(finding,
                   [&stored](const char* name, auto& value) { stored.at(name).get_to(value); });
    finding.seen = TestNightFromJson(stored.at("seen"));
    finding.last_build = TestedBuildFromJson(stored.at("last_build"));
    finding.began = BuildRangeFromJson(stored.at("began"));
    finding.ended = BuildRangeFromJson(stored.at("ended"));
  }
  return past;
}

}  // namespace cleave
