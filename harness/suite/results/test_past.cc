// See test_past.h.
#include "harness/suite/results/test_past.h"

#include <cmath>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

void PastMembers(auto& past, const auto& visit) {
  visit("passed", past.passed);
  visit("broke", past.broke);
  visit("same_build", past.same_build);
}

}  // namespace

std::string TestNight::Words() const {
  return build.Name().empty() ? start : "build " + build.Title() + " of " + start;
}

void TestPast::Add(const TestNight& night) {
  if (night.decided == 0) return;
  if (night.failures == 0) {
    passed = night;
    broke = {};
  } else if (broke.start.empty()) {
    broke = night;
  }
  const bool same = HasSameBuild(night);
  passed_on_build = night.failures == 0 || (same && passed_on_build);
  TestNight sum = night;
  if (same) {
    sum.start = same_build.start;
    sum.build.Add(same_build.build);
    sum.failures += same_build.failures;
    sum.decided += same_build.decided;
  }
  same_build = std::move(sum);
}

bool TestPast::HasSameBuild(const TestNight& night) const {
  return !same_build.build.parts.empty() && !night.build.parts.empty() &&
         ChangedParts(same_build.build, night.build).empty();
}

bool TestPast::IsFixedBy(const TestNight& night) const {
  constexpr double kMostLuck = 0.1;
  if (ChangedParts(same_build.build, night.build).empty()) return false;
  const double rate =
      static_cast<double>(same_build.failures) / static_cast<double>(same_build.decided);
  return std::pow(1 - rate, night.decided) <= kMostLuck;
}

Json ToJson(const TestPast& past) {
  Json json = {{"passed_on_build", past.passed_on_build}};
  PastMembers(past, [&json](const char* name, const TestNight& night) {
    if (night.start.empty()) return;
    json[name] = {{"start", night.start},
                  {"build", ToJson(night.build)},
                  {"failures", night.failures},
                  {"decided", night.decided}};
  });
  return json;
}

TestPast TestPastFromJson(const Json& json) {
  TestPast past;
  past.passed_on_build = At(json, "passed_on_build") == true;
  PastMembers(past, [&json](const char* name, TestNight& night) {
    const Json& stored = At(json, name);
    night = {TextAt(stored, "start"), TestedBuildFromJson(At(stored, "build")),
             CountAt(stored, "failures"), CountAt(stored, "decided")};
  });
  return past;
}

}  // namespace cleave
