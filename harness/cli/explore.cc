// cleave explore: searches for bugs with short runs. It is a suite of one row that explores.
#include "harness/base/duration.h"
#include "harness/base/suggest.h"
#include "harness/cli/commands.h"
#include "harness/cli/suite_rows.h"
#include "harness/cli/suite_run.h"
#include "harness/cli/test_arguments.h"

namespace cleave {
namespace {

constexpr char kSearchGroup[] = "Search";

struct ExploreArguments {
  TestArguments test;
  SuiteArguments suite;
  std::string budget = "10m";
  bool first = false;
};

/// The options that were given, but for those of the night.
std::vector<std::string> WordsOfRow(const CLI::App& command, const std::string& target) {
  std::vector<std::string> words = {target};
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_group() == kSearchGroup || option->get_positional()) continue;
    for (const std::string& value : option->results()) {
      const std::vector<std::string>& names = option->get_lnames();
      if (option->get_items_expected_max() > 0) {
        words.insert(words.end(), {"--" + names[0], value});
      } else if (CLI::detail::to_flag_value(value) > 0) {
        words.push_back("--" + names[0]);
      } else if (names.size() > 1) {
        words.push_back("--" + names[1]);
      }
    }
  }
  return words;
}

int Explore(const CLI::App& command, const ExploreArguments& arguments) {
  const std::string& target = arguments.test.options.target;
  Suite suite;
  SuiteTest& test = suite.tests.emplace_back();
  test.name = RequireTarget(target)->name;
  test.words = test.written = WordsOfRow(command, target);
  test.explore = static_cast<double>(ParseDuration(arguments.budget)) / 1e9;
  if (test.explore == 0) throw UsageError("--budget must be more than 0");
  test.first_only = arguments.first;
  suite.name = "explore-" + test.name;
  try {
    CheckSuiteRows(&suite);
  } catch (const UsageError& error) {
    const std::string text = error.what();  // The user has written no suite.
    throw UsageError(text.substr(text.find("': ") + 3));
  }
  return RunSuite(std::move(suite), arguments.suite);
}

void AddSearchGroup(CLI::App* command, ExploreArguments* a) {
  SuiteArguments& s = a->suite;
  command->option_defaults()->group(kSearchGroup);
  command->add_option("--budget", a->budget, "search and shrink for so long")
      ->type_name("TIME")
      ->capture_default_str();
  command->add_option("-j,--jobs", s.jobs, "runs at once; always 1 with --cluster")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  command->add_flag("--first", a->first, "end at the first finding");
  command->add_option("--seed", s.seed, "any text (default: as for `cleave suite`)");
  command
      ->add_option("--store", s.store, "directory for the results, and for what the search learns")
      ->capture_default_str();
  command->add_option("--output", s.output, "for the results; a search that is there is resumed")
      ->type_name("DIR");
  command->add_option("--against", s.against, "an earlier search, to compare with and learn from")
      ->type_name("DIR");
  command->add_option("--shard", s.shard, "one of N searches, which `cleave suite merge` joins")
      ->type_name("K/N");
  command->add_flag("--yes,-y", s.yes, "do not ask before using a running store or other machines");
  command->add_flag("--quiet", s.quiet, "no progress line");
  command->option_defaults()->group("Choice of runs");
  command
      ->add_option(
          "--avoid",
          "faults, shapes, sequences and workloads that the store need not survive: clock,kill:all")
      ->type_name("LIST")
      ->take_all();
  command->add_option("--survives", "further faults that it must survive: replace,damage:flip")
      ->type_name("LIST")
      ->take_all();
  command->add_flag("--favour-new")
      ->description("prefer options that showed new errors or log lines");
}

}  // namespace

void AddExplore(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand(
      "explore", "Search for bugs with short runs of varied workloads and faults");
  auto a = std::make_shared<ExploreArguments>();
  AddTestOptions(command, &a->test);
  for (const char* own : {"--seed", "--store", "--quiet", "--yes"})
    command->remove_option(command->get_option(own));
  for (CLI::Option* option : command->get_options()) {
    if (option != command->get_help_ptr()) option->group("");  // `cleave test --help` has them
  }
  command->add_option("target,--target", a->test.options.target, "as for `cleave test`")
      ->required();
  AddSearchGroup(command, a.get());
  command->footer(R"(It also takes the options of `cleave test`, which then stay fixed.
Exit: 0 nothing found, 1 a finding, 2 undecided, 130 interrupted by Ctrl-C, 254 bad usage,
255 the environment failed and nothing was found.

Examples:
  cleave explore raft --bug clock-lease --first
  cleave explore etcd --nodes 3 --budget 8h --jobs 4)");
  command->callback(
      [action, command, a] { *action = [command, a] { return Explore(*command, *a); }; });
}

}  // namespace cleave
