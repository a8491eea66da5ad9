// See explore_rows.h.
#include "harness/cli/explore_rows.h"

#include "harness/base/consent.h"
#include "harness/base/piped.h"
#include "harness/base/suggest.h"
#include "harness/cli/suite_rows.h"
#include "harness/controller/mechanisms.h"
#include "harness/explore/explorer.h"
#include "harness/suite/night_directory.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

ExploreSetup SetupOfRow(const SuiteTest& test, const Suite& suite,
                        const std::filesystem::path& store) {
  ExploreSetup setup;
  setup.words = test.words;
  setup.plan = PlanOfRow;
  for (const auto& [option, value] : test.search_words) {
    setup.favour_new |= option == "--favour-new";
    for (const std::string& word : Alternatives(value, ',')) {
      (option == "--avoid" ? setup.avoid : setup.survives).push_back(word);
    }
  }
  // Other options may make another store of it.
  const uint64_t hash = Random::For(0, suite.redact(Join(test.written, " "))).Below(1'000'000'000);
  setup.memory = store / "explore" /
                 (FolderName(suite.redact(test.name)) + "-" + std::to_string(hash) + ".json");
  return setup;
}

void AskMachines(const SearchSpace& space, bool yes, ExploreSetup* setup) {
  (void)space;
  (void)yes;
  for (const FaultInfo& fault : Faults()) {
    const std::string why = WhyImpossible(fault);
    if (!why.empty()) setup->impossible[fault.name] = why;
  }
}

}  // namespace

void SeparateSearchWords(SuiteTest* test) {
  const std::vector<std::string> words = std::exchange(test->words, {});
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string option = words[i].substr(0, words[i].find('='));
    if (words[i] == "--favour-new") {
      test->search_words.emplace_back(option, "");
    } else if (option != "--avoid" && option != "--survives") {
      test->words.push_back(words[i]);
    } else if (option != words[i]) {
      test->search_words.emplace_back(option, words[i].substr(option.size() + 1));
    } else if (++i < words.size()) {
      test->search_words.emplace_back(option, words[i]);
    } else {
      throw UsageError(option + " needs a list of faults");
    }
  }
}

void AddSearches(const SuiteArguments& arguments, Suite* suite) {
  for (SuiteTest& test : suite->tests) {
    if (test.explore == 0) continue;
    ExploreSetup setup = SetupOfRow(test, *suite, arguments.store);
    const SearchSpace space(setup);
    const TestOptions& options = space.base().options;
    if (IsPiped(options.target) || IsPiped(options.schedule) || IsPiped(options.cluster)) {
      throw UsageError("a search makes many runs, so it cannot read its files from a pipe");
    }
    test.alone = !options.cluster.empty() || !options.fault_inject.empty();
    if (!arguments.list) AskMachines(space, arguments.yes, &setup);
    test.search = MakeExplorer(std::move(setup));
  }
}

}  // namespace cleave
