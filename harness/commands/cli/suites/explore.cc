// cleave explore: searches for bugs with short runs. It is a suite of one row that explores.
#include <fstream>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/user_text.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/result/json_output.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/suites/suite_run.h"
#include "harness/commands/cli/target_arguments.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/cli/usage/help_format.h"
#include "harness/commands/cli/usage/jepsen_words.h"
#include "harness/record/findings/accepted.h"

namespace cleave {
namespace {

struct ExploreArguments {
  TestRequest test;
  SearchOptions search;
  SuiteArguments suite;
  std::string budget = "10m";
  bool first = false;
  std::vector<std::string> known;
};

/// As a row of a suite would have them. A search may be resumed with another budget for shrinking.
std::vector<std::string> WrittenWordsOf(const SuiteTest& test) {
  // The memory of a search is stored under these words, so their order must stay.
  const auto avoids = [](const GivenOption& one) { return one.option->Sets(&TestOptions::avoid); };
  std::vector<std::string> words = test.request.Edited(std::not_fn(avoids)).Words();
  words.append_range(test.request.Edited(avoids).Words());
  const SearchOptions& search = test.search_options;
  for (const std::string& list : search.survives) words.insert(words.end(), {"--survives", list});
  if (search.favour_new) words.emplace_back("--favour-new");
  return words;
}

int Explore(const ExploreArguments& arguments) {
  Suite suite;
  SuiteTest& test = suite.tests.emplace_back();
  const auto target = RequireTarget(arguments.test.options());
  test.request = WithAbsoluteFolders(WithoutJepsenNames(arguments.test, *target), arguments.test);
  test.search_options = arguments.search;
  test.name = target->name;
  test.written = WrittenWordsOf(test);
  test.explore = static_cast<double>(ParseDuration(arguments.budget)) / 1e9;
  if (test.explore == 0) throw UsageError("--budget must be more than 0");
  test.first_only = arguments.first;
  for (const std::string& pattern : KnownPatterns(arguments.known)) {
    test.expectation.known.push_back({{pattern}, Format("--known {}", pattern)});
  }
  suite.name = "explore-" + test.name;
  CheckSuiteRows(&suite);
  return RunSuite(std::move(suite), arguments.suite);
}

void AddSearchGroup(CLI::App* command, ExploreArguments* a) {
  SuiteArguments& s = a->suite;
  command->option_defaults()->group("Search");
  command->add_option("--budget", a->budget, "the time for searching and shrinking")
      ->type_name("TIME")
      ->capture_default_str();
  command
      ->add_option("-j,--jobs", s.jobs,
                   "runs at once (default: more while cores are idle; always 1 with --connect or "
                   "--cluster)")
      ->check(CLI::Range(1, 256));
  command->add_flag("--first", a->first, "end at the first finding");
  command
      ->add_option("--known", a->known,
                   "findings to accept, as the output prints them, anomalies, or a .txt file with "
                   "one on each line; ANOMALY@TEXT only "
                   "if the run's options or the crashed server's message have this text")
      ->type_name("LIST")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_option("--seed", s.seed, "any text (default: as for `cleave suite`)");
  command
      ->add_option("--store", s.store, "directory for the results, and for what the search learns")
      ->capture_default_str();
  command
      ->add_option("--output", s.output, "for the results; an unfinished search there is resumed")
      ->type_name("DIR");
  command->add_option("--against", s.against, "an earlier search, to compare with and learn from")
      ->type_name("DIR");
  command->add_option("--shard", s.shard, "one of N searches, which `cleave suite merge` joins")
      ->type_name("K/N");
  command->add_flag("--yes,-y", s.yes, "do not ask before using a running store or other machines");
  command->add_flag("--quiet", s.quiet, "no progress line");
  AddJsonOption(command);
  command->option_defaults()->group("Choice of runs");
  AddSearchOptions(command, &a->search);
}

}  // namespace

void AddExplore(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand(
      "explore", "Search for bugs with short runs of varied workloads and faults");
  auto a = std::make_shared<ExploreArguments>();
  AddTestOptions(command, &a->test);
  for (const char* own : {"--seed", "--store", "--quiet", "--yes", "--known"})
    command->remove_option(command->get_option(own));
  for (CLI::Option* option : command->get_options()) {
    // `cleave test --help` has the others.
    if (option == command->get_help_ptr() || option->get_positional()) continue;
    option->group(kUnlistedGroup);
  }
  command->get_option("--target")->description("as for `cleave test`");
  command->get_option("--avoid")->group("Choice of runs");
  AddSearchGroup(command, a.get());
  command->footer(R"(It also takes the options of `cleave test`, which then stay fixed.
Exit: 0 nothing found, 1 a finding, 2 undecided, 130 interrupted by Ctrl-C, 254 bad usage,
255 the environment failed and nothing was found.

Examples:
  cleave explore raft --bug clock-lease --first
  cleave explore etcd --nodes 3 --budget 8h --jobs 4)");
  command->callback([action, a, command] {
    a->suite.add_jobs = command->count("--jobs") == 0;
    *action = [a] { return Explore(*a); };
  });
}

}  // namespace cleave
