// See gallery_entries.h.
#include "harness/commands/cli/suites/gallery_entries.h"

#include <set>

#include "harness/base/json_reader.h"
#include "harness/base/words.h"
#include "harness/commands/suite/results/finding_odds.h"
#include "targets/registry.h"

namespace cleave {
namespace {

MeasuredRate RateInAbout(const Json& about) {
  if (!about.contains("measured")) return {};
  const Json& counts = about.at("measured");
  const auto shown = WholeNumber(At(counts, "shown")), runs = WholeNumber(At(counts, "runs"));
  if (!shown || !runs || *shown > *runs || *runs > 1000)
    throw UsageError(R"("measured" must be like {"shown": 4, "runs": 5}, with at most 1000 runs)");
  return {*shown, *runs};
}

GalleryEntry GalleryEntryOf(const SuiteTest& test, const SuiteTest* control) {
  if (control == nullptr || control->control_of != test.name ||
      test.expectation.expect.size() != 1 || test.written.empty() || control->written.empty()) {
    throw UsageError(R"(a finding needs one anomaly in "expect", and "control" or "compare")");
  }
  const JsonReader in(test.about, "about");
  in.RequireKeys({"title", "why", "source", "link", "no_control", "measured"},
                 {"title", "why", "source"});
  const auto about = [&in](const char* key) { return Join(in.Texts(key), " "); };
  return {.name = test.name,
          .title = about("title"),
          .why = about("why"),
          .source = about("source"),
          .link = about("link"),
          .no_control = about("no_control"),
          .measured = RateInAbout(test.about),
          .test = test,
          .control = *control};
}

}  // namespace

std::string MeasuredRate::Words() const {
  return "shown in " + std::to_string(shown) + " of " + std::to_string(runs) + " runs";
}

size_t MeasuredRate::MostMisses() const {
  constexpr double kMostLuck = 1e-4;
  size_t misses = 1;
  while (shown > 0 && ChanceOfSplit(shown, runs, misses) > kMostLuck) ++misses;
  return misses;
}

std::vector<GalleryEntry> ReadGallery() {
  const std::filesystem::path targets = TargetsFolder();
  std::set<std::filesystem::path> files;
  for (const std::filesystem::path& parent : {targets, targets / "migration"}) {
    std::error_code absent;
    for (const auto& folder : std::filesystem::directory_iterator(parent, absent)) {
      if (exists(folder.path() / "gallery.json", absent))
        files.insert(folder.path() / "gallery.json");
    }
  }
  if (files.empty())
    throw std::runtime_error("the gallery's files are missing in " + targets.string());
  std::vector<GalleryEntry> entries;
  for (const std::filesystem::path& file : files) {
    const std::vector<SuiteTest> tests = ReadSuite(file).tests;
    for (size_t i = 0; i < tests.size(); i += 2) {
      try {
        entries.push_back(GalleryEntryOf(tests[i], i + 1 < tests.size() ? &tests[i + 1] : nullptr));
      } catch (const UsageError& error) {
        throw UsageError(file.string() + ": " + tests[i].name + ": " + error.what());
      }
    }
  }
  std::ranges::stable_sort(entries, {}, [](const GalleryEntry& entry) {
    return std::ranges::find(Targets(), entry.test.written[0], &TargetInfo::name) -
           Targets().begin();
  });
  return entries;
}

}  // namespace cleave
