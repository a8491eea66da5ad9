// cleave gallery: lists known anomalies of real stores, or reproduces them and runs their controls.
#include <numeric>
#include <set>

#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/commands/cli/suites/gallery_entries.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/suites/suite_run.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/plan/plan.h"
#include "reports/facts.h"
#include "targets/install.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

struct GalleryArguments {
  std::vector<std::string> names;
  size_t seeds = 1;
  uint64_t seed = 1;  // the first
  std::string only;   // "finding", "control" or "": both
  bool hunt = false, install = false;
  SuiteArguments suite;
};

int ListGallery() {
  for (const GalleryEntry& entry : ReadGallery()) {
    const Expectation& expectation = entry.test.expectation;
    std::cout << entry.name << "\n  " << entry.title << "\n  expected: " << expectation.expect[0]
              << "\n  finding:  cleave test " << CommandLine(entry.test.written)
              << (entry.no_control.empty() ? "\n  control:  " : "\n  compare:  ") << "cleave test "
              << CommandLine(entry.control.written)
              << (entry.no_control.empty() ? "" : "\n  control:  none: " + entry.no_control)
              << "\n  source:   " << entry.source << " " << entry.link << "\n";
    if (!expectation.versions.ranges.empty())
      std::cout << "  versions: " << VersionsInWords(expectation.versions) << "\n";
    if (entry.measured.runs > 0) std::cout << "  measured: " << entry.measured.Words() << "\n";
  }
  return 0;
}

std::vector<GalleryEntry> ChosenEntries(const std::vector<std::string>& names) {
  std::vector<GalleryEntry> entries = ReadGallery();
  std::vector<std::string> known = {"all"};
  for (const GalleryEntry& entry : entries) known.push_back(entry.name);
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) == 0) throw UsageError(UnknownWord("finding", name, known));
  }
  std::erase_if(entries, [&names](const GalleryEntry& entry) {
    return std::ranges::count(names, "all") + std::ranges::count(names, entry.name) == 0;
  });
  return entries;
}

Suite SuiteOfGallery(const GalleryArguments& arguments) {
  Suite suite;
  suite.name = "gallery";
  const auto add = [&](SuiteTest test, size_t runs) {
    test.expectation.only_shows = true;
    test.seeds.resize(runs);
    std::iota(test.seeds.begin(), test.seeds.end(), arguments.seed);
    suite.tests.push_back(std::move(test));
  };
  for (GalleryEntry& entry : ChosenEntries(arguments.names)) {
    entry.test.notes = {entry.title, entry.why, entry.no_control, entry.source, entry.link};
    std::erase(entry.test.notes, "");
    entry.test.expectation.hunt = arguments.hunt;
    if (arguments.only != "control")
      add(entry.test, arguments.hunt ? entry.measured.MostMisses() : arguments.seeds);
    if (arguments.only != "finding") add(entry.control, arguments.seeds);
  }
  CheckSuiteRows(&suite);
  return suite;
}

/// Goes on after a failure, because the runs that lack their store say so themselves.
void InstallStoresOf(const std::vector<GalleryEntry>& entries) {
  std::set<std::pair<std::string, std::string>> stores;  // target and release
  for (const GalleryEntry& entry : entries) {
    for (const SuiteTest* test : {&entry.test, &entry.control}) {
      const TestOptions options = ParseTestWords(test->written).options();
      stores.emplace(options.target,
                     ReleaseIn(*RequireTarget(options.target), options.target_flags));
    }
  }
  for (const auto& [name, release] : stores) {
    try {
      const auto target = RequireTarget(name);
      release.empty() ? InstallTarget(*target) : InstallRelease(*target, release);
    } catch (const std::runtime_error& error) {
      std::cerr << "cleave: " << error.what() << "\n";
    }
  }
}

void AddRun(CLI::App* gallery, Action* action) {
  CLI::App* command = gallery->add_subcommand("run", "Run findings and their controls");
  auto a = std::make_shared<GalleryArguments>();
  command->add_option("name", a->names, "findings by name, or all")->required();
  command->add_option("--seeds", a->seeds, "runs of each command, each with the next seed")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  command->add_flag("--hunt", a->hunt, "repeat each finding until it shows")->excludes("--seeds");
  command->add_option("--seed", a->seed, "the first seed")->capture_default_str();
  command->add_option("-j,--jobs", a->suite.jobs, "runs at once")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  command->add_option("--only", a->only, "run only one of the two commands of each finding")
      ->check(CLI::IsMember({"finding", "control"}));
  command->add_option("--store", a->suite.store, "directory for the runs")->capture_default_str();
  command
      ->add_option("--output", a->suite.output,
                   "for the results; an unfinished suite run there is resumed (default: "
                   "STORE/suites/gallery/<UTC time>)")
      ->type_name("DIR");
  command->add_flag("--install", a->install,
                    "first install the stores and releases that they name");
  command->add_flag("--quiet", a->suite.quiet, "no progress line");
  command->footer(
      "Runs them as a suite, with the files and exit codes of `cleave suite`. A finding must "
      "appear\n"
      "in four of five runs, and every control must be valid. A finding need not appear in a\n"
      "version of its store that is not known to have it.\n"
      "With --hunt one run that shows a finding is enough, and each control runs once. A hunt\n"
      "gives up when, at the finding's measured rate, luck explains its misses once in 10,000.\n\n"
      "Examples:\n  cleave gallery run etcd-stale-reads\n  cleave gallery run all --seeds 5\n"
      "  cleave gallery run all --only control --jobs 4");
  command->callback([action, a] {
    *action = [a] {
      if (a->install) InstallStoresOf(ChosenEntries(a->names));
      Suite suite = SuiteOfGallery(*a);
      RequireOptimisedProgram("the gallery's races need high rates");
      return RunSuite(std::move(suite), a->suite);
    };
  });
}

}  // namespace

void AddGallery(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand(
      "gallery", "Known anomalies of real stores: list them, or find them again");
  command->footer(
      "Without a subcommand it lists the findings: the command that shows each, the control that\n"
      "does not, and who found it first.\n\n"
      "Examples:\n  cleave gallery\n  cleave gallery run redis-sentinel-lost-writes");
  command->require_subcommand(0, 1);
  command->callback([action, command] {
    if (command->get_subcommands().empty()) *action = ListGallery;
  });
  AddRun(command, action);
}

}  // namespace cleave
