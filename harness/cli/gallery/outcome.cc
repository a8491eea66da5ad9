// See outcome.h.
#include "harness/cli/gallery/outcome.h"

#include <algorithm>

#include "harness/run/run_directory.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// Some findings depend on races. A finding counts if at least this part of its runs shows it.
constexpr size_t kFound = 4, kOf = 5;

Json ToJson(const std::vector<GalleryRun>& runs) {
  Json list = Json::array();
  for (const GalleryRun& run : runs) {
    list.push_back({{"seed", run.seed},
                    {"directory", run.directory.string()},
                    {"seconds", run.seconds},
                    {"verdict", run.verdict},
                    {"reason", run.reason},
                    {"kinds", run.kinds},
                    {"ok", run.ok},
                    {"failed", run.failed},
                    {"as-expected", run.as_expected}});
  }
  return list;
}

}  // namespace

GalleryRun ReadGalleryRun(const std::filesystem::path& directory) {
  GalleryRun run;
  run.directory = directory;
  try {
    run.test = TestRecordFromJson(ReadJson(directory / "test.json"));
    run.results = ReadJson(directory / "results.json");
  } catch (const std::runtime_error& damaged) {
    run.failed = true;
    run.reason = damaged.what();
    return run;
  }
  const RunAttempt attempt = ReadAttempt(directory);
  run.verdict = attempt.verdict;
  run.reason = attempt.reason;
  run.failed = run.verdict.empty() || !attempt.error.empty();
  run.ok = CountAt(At(run.results, "counts"), "ok");
  for (const SeenAnomaly& seen : attempt.anomalies) {
    if (std::find(run.kinds.begin(), run.kinds.end(), seen.kind) == run.kinds.end()) {
      run.kinds.push_back(seen.kind);
    }
  }
  return run;
}

GalleryRun ReadGalleryRun(const std::filesystem::path& directory, const NightRun& result) {
  GalleryRun run = ReadGalleryRun(directory / result.first.directory);
  run.seed = result.seed;
  run.seconds = result.first.seconds;
  run.failed = !result.first.error.empty();
  if (run.verdict.empty() || result.first.error == "timeout") run.reason = result.first.reason;
  run.as_expected = result.status == RunStatus::kPassed;
  if (result.status == RunStatus::kOtherVersion) run.other_version = result.sentence;
  return run;
}

std::string KindsInWords(const Finding& finding, const GalleryRun& run) {
  constexpr size_t kMost = 3;
  std::vector<std::string> kinds = run.kinds;
  std::stable_partition(kinds.begin(), kinds.end(),
                        [&](const std::string& kind) { return kind == finding.kind; });
  std::string words;
  for (size_t i = 0; i < std::min(kMost, kinds.size()); ++i) {
    words += (words.empty() ? "" : ", ") + kinds[i];
  }
  if (kinds.size() > kMost) words += " and " + std::to_string(kinds.size() - kMost) + " more";
  return words;
}

size_t AsExpected(const std::vector<GalleryRun>& runs) {
  return static_cast<size_t>(std::count_if(runs.begin(), runs.end(),
                                           [](const GalleryRun& run) { return run.as_expected; }));
}

size_t Showing(const Finding& finding, const std::vector<GalleryRun>& runs) {
  return static_cast<size_t>(std::count_if(runs.begin(), runs.end(), [&](const GalleryRun& run) {
    return !run.failed && std::count(run.kinds.begin(), run.kinds.end(), finding.kind) > 0;
  }));
}

bool GalleryEntry::Found() const {
  const auto failed = [](const GalleryRun& run) { return run.failed; };
  const size_t affected = std::count_if(broken.begin(), broken.end(), [](const GalleryRun& run) {
    return run.other_version.empty();
  });
  return std::none_of(broken.begin(), broken.end(), failed) &&
         AsExpected(broken) * kOf >= affected * kFound;
}

std::string GalleryEntry::OtherVersion() const {
  return !broken.empty() && Found() && AsExpected(broken) == 0 ? broken[0].other_version : "";
}

bool GalleryEntry::Clean() const { return AsExpected(clean) == clean.size(); }

Json ToJson(const std::vector<GalleryEntry>& entries) {
  Json list = Json::array();
  for (const GalleryEntry& entry : entries) {
    const Finding& finding = *entry.finding;
    const bool compares = !finding.no_control.empty();
    Json item = {{"name", finding.name},
                 {"title", finding.title},
                 {"kind", finding.kind},
                 {"source", finding.source},
                 {"finding",
                  {{"command", "cleave test " + finding.target + " " + finding.breaks},
                   {"runs", ToJson(entry.broken)}}},
                 {compares ? "comparison" : "control",
                  {{"command", "cleave test " + finding.target + " " + finding.holds},
                   {"runs", ToJson(entry.clean)}}},
                 {"holds", entry.Holds()}};
    if (compares) item["no-control"] = finding.no_control;
    if (!entry.OtherVersion().empty()) item["other-version"] = entry.OtherVersion();
    list.push_back(std::move(item));
  }
  return list;
}

}  // namespace cleave
