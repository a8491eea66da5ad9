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
  visit("unfixed", past.unfixed);
}

}  // namespace

std::string TestNight::Words() const {
  return build.Name().empty() ? start : "build " + build.Title() + " of " + start;
}

void TestPast::Add(const TestNight& night) {
  constexpr size_t kRunsToForgetFailure = 100;
  if (night.decided == 0) return;
  const bool same = HasSameBuild(night), fails = night.failures > 0, failed = !broke.start.empty();
  const bool fixed = failed && !fails && IsFixedBy(night);
  if (fails != failed) flaky = flaky || same || (fails && unfixed.failures > 0);
  if (fails && unfixed.failures == 0)
    unfixed = {night.start, night.build, 0, same ? same_build.decided : 0};
  unfixed.failures += night.failures;
  unfixed.decided += night.decided;
  if (fixed || (!fails && unfixed.decided > kRunsToForgetFailure * unfixed.failures)) {
    unfixed = {};
    flaky = false;
  }
  if (!fails) passed = night;
  if (fails != failed) broke = fails ? night : TestNight();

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
  if (unfixed.failures == 0 || ChangedParts(same_build.build, night.build).empty()) return false;
  const double rate = static_cast<double>(unfixed.failures) / static_cast<double>(unfixed.decided);
  return std::pow(1 - rate, night.decided) <= kMostLuck;
}

Json ToJson(const TestPast& past) {
  Json json = {{"flaky", past.flaky}};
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
  past.flaky = At(json, "flaky") == true;
  PastMembers(past, [&json](const char* name, TestNight& night) {
    const Json& stored = At(json, name);
    night = {TextAt(stored, "start"), TestedBuildFromJson(At(stored, "build")),
             CountAt(stored, "failures"), CountAt(stored, "decided")};
  });
  return past;
}

}  // namespace cleave
