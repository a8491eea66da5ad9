// See run_gallery.h.
#include "harness/commands/cli/run_gallery.h"

#include <cmath>
#include <iomanip>
#include <iostream>

#include "harness/base/write_file.h"
#include "harness/commands/cli/gallery/page.h"
#include "harness/commands/cli/optimised_program.h"
#include "harness/commands/cli/suites/suite_console.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/controller/run_plan.h"
#include "targets/registry.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int kNotAsExpected = 1;

/// One of the two commands of a finding.
struct GalleryArm {
  const Finding* finding;
  std::string what;  // "finding", "control" or "comparison"
  std::vector<NightRun>* runs;
  const GalleryEntry* entry;
};

std::vector<GalleryArm> ArmsOf(std::vector<GalleryEntry>* entries, const std::string& only) {
  std::vector<GalleryArm> arms;
  for (GalleryEntry& entry : *entries) {
    const char* second = entry.finding->no_control.empty() ? "control" : "comparison";
    if (only != "control") arms.push_back({entry.finding, "finding", &entry.broken, &entry});
    if (only != "finding") arms.push_back({entry.finding, second, &entry.clean, &entry});
    // A control that fails ends the hunt, so it comes first.
    if (entry.hunted && only.empty()) std::iter_swap(arms.end() - 2, arms.end() - 1);
  }
  return arms;
}

/// A test for each arm, in their order.
Suite SuiteOfArms(const std::vector<GalleryArm>& arms, const GalleryOptions& options) {
  Suite suite;
  suite.name = "gallery";
  for (const GalleryArm& arm : arms) {
    SuiteTest& test =
        suite.tests.emplace_back(arm.what == "finding" ? arm.finding->test : arm.finding->control);
    test.folder = FolderName(arm.finding->name) + "/" + arm.what;
    test.expectation.only_shows = true;
    test.seeds.clear();
    for (int i = 0; i < options.seeds; ++i)
      test.seeds.push_back(options.seed + static_cast<uint64_t>(i));
  }
  CheckSuiteRows(&suite);
  return suite;
}

std::string SeenIn(const Finding& finding, const NightRun& run) {
  if (DidNotRun(run))
    return "did not run" + (run.first.reason.empty() ? "" : ": " + run.first.reason);
  if (!run.first.anomalies.empty()) return KindsInWords(finding, run);
  return run.first.judgement.verdict == Verdict::kValid
             ? std::to_string(run.first.ok) + " operations ok"
             : run.first.reason;
}

std::string GalleryRunText(const GalleryArm& arm, const NightRun& run) {
  const bool other = run.status == RunStatus::kOtherVersion;
  const char* outcome = AsExpected(run) ? "as expected"
                        : other         ? "not in this version"
                                        : "NOT AS EXPECTED";
  return (arm.what == "comparison" && arm.runs->empty()
              ? "  there is no control: " + arm.finding->no_control + "\n"
              : "") +
         "  " + arm.what + ", seed " + std::to_string(run.seed) + ", " +
         std::to_string(std::lround(run.first.seconds)) + " s: " + outcome + ": " +
         run.first.judgement.Word() + ", " + SeenIn(*arm.finding, run) +
         (other ? "\n    " + run.sentence : "") + "\n";
}

void AddGalleryRun(const GalleryArm& arm, const NightRun& run, const fs::path& night) {
  std::error_code ignored;
  const fs::path directory = night / run.first.directory,
                 latest = directory.parent_path() / "latest";
  fs::remove(latest, ignored);
  fs::create_directory_symlink(directory.filename(), latest, ignored);
  const auto later = [&run](const NightRun& other) { return other.seed > run.seed; };
  const auto place = std::find_if(arm.runs->begin(), arm.runs->end(), later);
  arm.runs->insert(place, run);
}

/// Returns the problems of the night.
std::vector<std::string> RunArms(const std::vector<GalleryArm>& arms, const GalleryOptions& options,
                                 const fs::path& directory) {
  const Suite suite = SuiteOfArms(arms, options);
  Night night = PlanNight(suite, std::to_string(options.seed));
  NightOptions how;
  how.jobs = options.jobs;
  how.compact = false;  // people come to the gallery to read histories and logs
  SuiteConsole console(options.quiet, &how);
  const Finding* last = nullptr;
  how.on_result = [&](size_t test, const NightRun& result) {
    const GalleryArm& arm = arms[test];
    if (std::exchange(last, arm.finding) != arm.finding)
      console.Print(last->name + ": " + last->title + "\n");
    if (result.alone) {
      console.Print("  " + result.sentence + "\n");
    } else {
      console.Print(GalleryRunText(arm, result));
      AddGalleryRun(arm, result, directory);
    }
    console.Print("    " +
                  (directory / EvidencePath(result.alone.value_or(result.first))).string() + "\n");
  };
  how.runs_again = [&arms](size_t test) {
    return arms[test].what == "finding" && arms[test].entry->HuntGoesOn();
  };
  RunNight(suite, NightDirectory(directory), how, &night);
  console.Print("\n");
  return night.problems;
}

std::string Count(const std::vector<NightRun>& runs) {
  return runs.empty() ? "-" : std::to_string(AsExpected(runs)) + "/" + std::to_string(runs.size());
}

/// For comparison runs, it matters how often they show the same anomaly.
std::string CountControls(const GalleryEntry& entry) {
  const Finding& finding = *entry.finding;
  if (finding.no_control.empty() || entry.clean.empty()) return Count(entry.clean);
  return "no control; to compare: found " + std::to_string(Showing(finding, entry.clean)) + "/" +
         std::to_string(entry.clean.size()) + (entry.Clean() ? "" : ", NOT AS EXPECTED");
}

void PrintTable(const std::vector<GalleryEntry>& entries) {
  size_t width = 0;
  for (const GalleryEntry& entry : entries) width = std::max(width, entry.finding->name.size());
  const auto row = [width](const std::string& name, const std::string& kind,
                           const std::string& found, const std::string& clean) {
    std::cout << std::left << std::setw(static_cast<int>(width) + 2) << name << std::setw(19)
              << kind << std::setw(8) << found << clean << "\n";
  };
  row("finding", "expected", "found", "control valid");
  for (const GalleryEntry& entry : entries) {
    row(entry.finding->name, entry.finding->kind, Count(entry.broken),
        CountControls(entry) +
            (entry.OtherVersion().empty() ? "" : "; not in this version of the store"));
  }
}

int ExitCodeOf(const std::vector<GalleryEntry>& entries) {
  int code = 0;
  for (const GalleryEntry& entry : entries) {
    if (entry.Holds()) continue;
    if (std::ranges::none_of(entry.broken, DidNotRun) &&
        std::ranges::none_of(entry.clean, DidNotRun))
      return kNotAsExpected;
    code = kEnvironment;
  }
  return code;
}

}  // namespace

std::span<const Finding> Findings() {
  static const std::vector<Finding> kFindings = [] {
    std::vector<Finding> all = ReadFindings(TargetsFolder());
    std::ranges::stable_sort(all, {}, [](const Finding& finding) {
      return std::ranges::find(Targets(), finding.target, &TargetInfo::name) - Targets().begin();
    });
    return all;
  }();
  return kFindings;
}

const Finding* FindFinding(std::string_view name) {
  for (const Finding& finding : Findings()) {
    if (finding.name == name) return &finding;
  }
  return nullptr;
}

int RunGallery(const std::vector<const Finding*>& findings, const GalleryOptions& options) {
  RequireOptimisedProgram("the gallery's races need high rates");
  const fs::path directory = MakeDatedDirectory(fs::absolute(options.store) / "gallery");
  std::vector<GalleryEntry> entries;
  for (const Finding* finding : findings)
    entries.push_back({.finding = finding, .broken = {}, .clean = {}, .hunted = options.hunt});
  const std::vector<std::string> problems =
      RunArms(ArmsOf(&entries, options.only), options, directory);
  for (const std::string& problem : problems) std::cerr << "cleave: " << problem << "\n";
  std::erase_if(entries, [](const GalleryEntry& entry) {
    return entry.broken.empty() && entry.clean.empty();
  });
  PrintTable(entries);
  WriteFile(directory / "gallery.json", DumpJson(ToJson(entries, directory), 1) + "\n");
  WriteFile(directory / "gallery.html", RenderGallery(entries, directory));
  std::cout << "page: " << (directory / "gallery.html").string() << std::endl;
  if (SuiteConsole::Interrupted())
    std::cerr << "cleave: interrupted; the page shows the runs that were finished\n";
  const int code = ExitCodeOf(entries);
  return SuiteConsole::Finish(code == 0 && !problems.empty() ? kEnvironment : code);
}

}  // namespace cleave
