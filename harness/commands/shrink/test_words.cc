// See test_words.h.
#include "harness/commands/shrink/test_words.h"

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/project/build/checkout.h"
#include "harness/record/logins/secrets.h"
#include "reports/facts.h"

namespace cleave {

TestRequest FixedRequest(const TestRequest& recorded, const TestRequest& changes,
                         bool with_time_limit) {
  for (const auto& [option, text] : changes.given()) {
    if (!option->Is(TestOption::kEachRun)) continue;
    throw UsageError(
        Format("--{} is no option to give after --, because it is set for each run. To change it, "
               "edit the command in the run's report",
               option->name));
  }
  TestRequest fixed = recorded.With(changes).Edited([with_time_limit](const GivenOption& given) {
    return !given.option->Is(TestOption::kEachRun) ||
           (with_time_limit && given.option->Sets(&TestOptions::time_limit));
  });
  for (const auto& [option, text] : fixed.given()) {
    if (!text.contains(kRedacted)) continue;
    const bool one_word = text.find_first_of(" \t\n;&|") == std::string::npos;
    throw UsageError(
        Format("the run did not store its secret. Give it again at the end: -- --{} {}",
               option->name, one_word ? text : CommandLine({text})));
  }
  return fixed;
}

TestRequest FailoverRequest(const TestRequest& recorded) {
  return recorded.Edited([&recorded](const GivenOption& given) {
    return recorded.options().failovers > 0 && (given.option->Is(TestOption::kOfNemesis) ||
                                                given.option->Sets(&TestOptions::time_limit));
  });
}

TestRequest WithRelativePaths(const TestRequest& request, const std::filesystem::path& folder) {
  const std::filesystem::path top = CheckoutOf(folder).top;
  return request.Edited([&](GivenOption& given) {
    const std::filesystem::path path = given.text;
    if (!given.option->Is(TestOption::kPath) || !path.is_absolute()) return true;
    // With --cluster, the folders of a target are those of the nodes.
    if (given.option->Is(TestOption::kOfTarget) && request.Has(&TestOptions::cluster)) return true;
    if (!LiesIn(given.text, (top.empty() ? folder : top).native())) return true;
    given.text = path.lexically_relative(folder);
    // A bare word would be the name of a built-in workload.
    if (given.text.find_first_of("./") == std::string::npos || given.text.starts_with('-'))
      given.text.insert(0, "./");
    return true;
  });
}

TestRequest RequestOfScenario(const TestRequest& fixed, const Scenario& scenario,
                              const std::string& schedule_file) {
  if (fixed.options().failovers > 0) {
    return fixed.With(OptionsOfScenario(scenario, "").Edited([](const GivenOption& given) {
      return !given.option->Sets(&TestOptions::schedule) &&
             !given.option->Sets(&TestOptions::time_limit);
    }));
  }
  std::set<std::string> faults;
  for (const ScheduledFault& fault : scenario.schedule.faults) faults.insert(InfoOf(fault).name);
  const auto needed = [&faults](const GivenOption& given) {
    if (given.option->Sets(&TestOptions::upgrade_flags)) return faults.contains("upgrade");
    return !given.option->Is(TestOption::kOfCommand) || faults.contains("command");
  };
  return fixed.Edited(needed).With(OptionsOfScenario(scenario, schedule_file));
}

}  // namespace cleave
