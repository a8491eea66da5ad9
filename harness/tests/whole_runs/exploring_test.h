// For the tests of a search's choices.
#pragma once

#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/base/words.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/explore/explorer.h"
#include "harness/commands/explore/memory.h"

namespace cleave {

inline constexpr char kFileOfInit[] = R"({"name": "kv", "nodes": 3, "ports": {"port": 1},
    "start": ["true"], "ready": "tcp://{ip}:{port}", "client": {"register": {
      "read": {"url": "http://{ip}:{port}/{key}"},
      "write": {"url": "http://{ip}:{port}/{key}", "body": "{value}"}}}})";

class Exploring : public testing::Test {
 protected:
  std::shared_ptr<RunSearch> Search(const std::string& words) {
    setup_.request = ParseTestLine(words);
    for (const std::string& word : avoid_) setup_.request.Add(TestOptionNamed("avoid"), word);
    setup_.memory = top_ / "memory.json";
    setup_.plan = PlanOfRequest;
    setup_.parse = [](const std::vector<std::string>& some) { return ParseTestWords(some); };
    auto search = MakeExplorer(setup_);
    remembered_ = search->Begin({}, {});
    return search;
  }
  /// The words of so many runs. Each has passed the planner of `cleave test`.
  std::string Trials(const std::string& words, uint64_t runs) {
    const auto search = Search(words);
    std::string all;
    for (uint64_t seed = 0; seed < runs; ++seed)
      all += Join(search->Next(seed, 1000).value().words, " ") + "\n";
    return all;
  }
  /// How many of so many runs make the choice, if the verdict of each depends only on that.
  int Draws(const std::string& words, uint64_t runs, const std::string& choice,
            const std::string& verdict_with, const std::string& verdict_without) {
    const auto search = Search(words);
    int draws = 0;
    for (uint64_t seed = 0; seed < runs; ++seed) {
      NightRun run;
      run.explored = search->Next(seed, 1000).value();
      const bool drawn = std::ranges::contains(run.explored.chosen, choice);
      run.first.judgement = {VerdictNamed(drawn ? verdict_with : verdict_without).value()};
      draws += drawn;
      search->Learn(&run);
    }
    return draws;
  }
  TemporaryDirectory top_;
  ExploreSetup setup_;
  std::vector<std::string> avoid_;
  size_t remembered_ = 0;
};

}  // namespace cleave
