// Turns a suite into the plan of a night.
#include "harness/commands/suite/suite.h"

#include <fnmatch.h>

#include <cstdlib>
#include <numeric>
#include <set>

#include "harness/base/format.h"
#include "harness/base/random.h"
#include "harness/base/version.h"
#include "harness/base/words.h"
#include "harness/record/run_directory.h"
#include "reports/facts.h"

namespace cleave {
namespace {

std::vector<uint64_t> FreshSeeds(const std::string& night, const std::string& test, size_t count) {
  constexpr uint64_t kShortEnoughToType = 1'000'000'000;
  std::vector<uint64_t> seeds(count);
  std::iota(seeds.begin(), seeds.end(),
            Random::For(0, Format("{}\n{}", night, test)).Below(kShortEnoughToType));
  return seeds;
}

}  // namespace

std::string KnownFailure::Words() const {
  // The ticket of an option --known is that option itself.
  const std::string patterns = Join(anomalies);
  return ticket.ends_with(patterns) ? ticket : Format("{} ({})", ticket, patterns);
}

bool NamesTest(const std::string& pattern, const std::string& name) {
  return pattern == name || fnmatch(pattern.c_str(), name.c_str(), FNM_LEADING_DIR) == 0;
}

Night PlanNight(const Suite& suite, const std::string& seed) {
  const char* called = std::getenv("CLEAVE_COMMAND");  // the launcher's, e.g. ./cleave
  Night night;
  night.suite = suite.name;
  night.cleave = CleaveVersion();
  night.cleave_optimised = CleaveOptimisation();
  night.started = UtcText(std::chrono::system_clock::now());
  night.seed = seed;
  night.dismissed = suite.dismissed;
  night.skipped = suite.skipped;
  night.promises = suite.promises;
  for (TestedPromise& promise : night.promises) promise.test = suite.redact(promise.test);
  std::set<std::string> names;
  for (const SuiteTest& test : suite.tests) {
    std::string name = suite.redact(test.name);
    // The tests of a matrix may differ in nothing but a secret.
    for (int i = 2; !names.insert(name).second; ++i)
      name = Format("{} #{}", suite.redact(test.name), i);
    std::vector<std::string> written, command = {called != nullptr ? called : "cleave", "test"};
    for (const std::string& word : test.request.Words()) command.push_back(suite.redact(word));
    for (const std::string& word : test.written.empty() ? test.request.Words() : test.written)
      written.push_back(suite.redact(word));
    night.tests.push_back(
        {name, CommandLine(written), CommandLine(command), test.expectation.expect,
         test.expectation.at_least,
         test.seeds.empty() ? FreshSeeds(seed, name, test.fresh_seeds) : test.seeds});
    for (const KnownFailure& entry : test.expectation.known)
      night.tests.back().known.push_back(entry.Words());
    night.tests.back().fault = test.fault;
    night.tests.back().hunt = test.expectation.hunt;
    if (test.expectation.hunt) night.tests.back().at_least = 0;
    night.tests.back().control_of = suite.redact(test.control_of);
    night.tests.back().notes = test.notes;
    if (test.search == nullptr) continue;
    Exploration& explore = night.tests.back().explore = test.search->Describe();
    explore.budget = test.explore;
    for (MissingFault& one : explore.impossible) one.cause = suite.redact(one.cause);
    for (auto& item : explore.space) item.second = suite.redact(item.second);
  }
  return night;
}

std::string PlanDifference(const Night& a, const Night& b) {
  if (a.seed != b.seed) return Format("its seed is {}, not {}", a.seed, b.seed);
  if (a.shards != b.shards) {
    return Format("its number of shards is {}, not {}", a.shards, b.shards);
  }
  if (a.tests.size() != b.tests.size()) {
    return Format("its number of tests is {}, not {}", a.tests.size(), b.tests.size());
  }
  for (size_t i = 0; i < a.tests.size(); ++i) {
    const NightTest &x = a.tests[i], &y = b.tests[i];
    if (x.name != y.name) return Format("it has the test '{}' in place of '{}'", x.name, y.name);
    if (x.arguments != y.arguments || x.seeds != y.seeds || x.expect != y.expect ||
        x.hunt != y.hunt || (x.explore.budget > 0) != (y.explore.budget > 0)) {
      return Format("its test '{}' has other arguments, seeds or expected anomalies", x.name);
    }
  }
  return "";
}

}  // namespace cleave
