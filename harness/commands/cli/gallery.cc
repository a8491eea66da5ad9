// cleave gallery: lists known anomalies of real stores, or reproduces them and runs their controls.
#include <set>

#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/run_gallery.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/plan/plan.h"
#include "targets/install.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

int ListGallery() {
  for (const Finding& finding : Findings()) {
    std::cout << finding.name << "\n  " << finding.title << "\n  expected: " << finding.kind
              << "\n  finding:  cleave test " << finding.target << " " << finding.breaks
              << (finding.no_control.empty() ? "\n  control:  " : "\n  compare:  ")
              << "cleave test " << finding.target << " " << finding.holds
              << (finding.no_control.empty() ? "" : "\n  control:  none: " + finding.no_control)
              << "\n  source:   " << finding.source << " " << finding.link << "\n";
    const AffectedVersions& versions = finding.test.expectation.versions;
    if (!versions.ranges.empty()) std::cout << "  versions: " << VersionsInWords(versions) << "\n";
    if (finding.measured.runs > 0) std::cout << "  measured: " << finding.measured.Words() << "\n";
  }
  return 0;
}

std::vector<const Finding*> Chosen(const std::vector<std::string>& names) {
  std::vector<const Finding*> chosen;
  std::vector<std::string> known = {"all"};
  for (const Finding& finding : Findings()) known.push_back(finding.name);
  for (const std::string& name : names) {
    if (name == "all") {
      for (const Finding& finding : Findings()) chosen.push_back(&finding);
      continue;
    }
    const Finding* finding = FindFinding(name);
    if (finding == nullptr) throw UsageError(UnknownWord("finding", name, known));
    chosen.push_back(finding);
  }
  return chosen;
}

/// Goes on after a failure, because the runs that lack their store say so themselves.
void InstallStoresOf(const std::vector<const Finding*>& findings) {
  std::set<std::pair<std::string, std::string>> stores;  // target and release
  for (const Finding* finding : findings) {
    for (const SuiteTest* test : {&finding->test, &finding->control}) {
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
  auto names = std::make_shared<std::vector<std::string>>();
  auto options = std::make_shared<GalleryOptions>();
  command->add_option("name", *names, "findings by name, or all")->required();
  command->add_option("--seeds", options->seeds, "runs of each command, each with the next seed")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  command->add_flag("--hunt", options->hunt, "repeat each finding until it shows")
      ->excludes("--seeds");
  command->add_option("--seed", options->seed, "the first seed")->capture_default_str();
  command->add_option("-j,--jobs", options->jobs, "runs at once")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  command->add_option("--only", options->only, "run only one of the two commands of each finding")
      ->check(CLI::IsMember({"finding", "control"}));
  command->add_option("--store", options->store, "directory for the runs")->capture_default_str();
  auto install = std::make_shared<bool>();
  command->add_flag("--install", *install, "first install the stores and releases that they name");
  command->add_flag("--quiet", options->quiet, "no progress line");
  command->footer(
      "Writes one page about all findings, STORE/gallery/<UTC time>/gallery.html, with "
      "gallery.json\n"
      "and the runs next to it. The servers' data is removed if a run went as expected.\n"
      "Exit: 0 every finding appeared in at least four of five runs and every control was valid,\n"
      "1 otherwise, 130 after Ctrl-C, 254 bad usage, 255 a run failed, e.g. a store is not\n"
      "installed. A finding need not appear in a version of its store that is not known to have "
      "it.\n"
      "With --hunt one run that shows a finding is enough, and each control runs once. A hunt\n"
      "gives up when, at the finding's measured rate, luck explains its misses once in 10,000.\n\n"
      "Examples:\n  cleave gallery run etcd-stale-reads\n  cleave gallery run all --seeds 5\n"
      "  cleave gallery run all --only control --jobs 4");
  command->callback([action, names, options, install] {
    *action = [names, options, install] {
      if (*install) InstallStoresOf(Chosen(*names));
      return RunGallery(Chosen(*names), *options);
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
