// See outcome.h.
#include "harness/commands/cli/gallery/outcome.h"

#include <algorithm>

namespace cleave {
namespace {

/// Some findings depend on races. A finding counts if at least this part of its runs shows it.
constexpr size_t kFound = 4, kOf = 5;

/// Each once, in the order of the report.
std::vector<std::string> KindsOfRun(const NightRun& run) {
  std::vector<std::string> kinds;
  for (const SeenAnomaly& seen : run.first.anomalies) {
    if (std::ranges::count(kinds, seen.kind) == 0) kinds.push_back(seen.kind);
  }
  return kinds;
}

Json ToJson(const std::vector<NightRun>& runs, const std::filesystem::path& directory) {
  Json list = Json::array();
  for (const NightRun& run : runs) {
    list.push_back({{"seed", run.seed},
                    {"directory", (directory / run.first.directory).string()},
                    {"seconds", run.first.seconds},
                    {"verdict", run.first.judgement.Word()},
                    {"reason", run.first.reason},
                    {"kinds", KindsOfRun(run)},
                    {"ok", run.first.ok},
                    {"failed", DidNotRun(run)},
                    {"as-expected", AsExpected(run)}});
  }
  return list;
}

}  // namespace

std::string KindsInWords(const Finding& finding, const NightRun& run) {
  constexpr size_t kMost = 3;
  std::vector<std::string> kinds = KindsOfRun(run);
  std::stable_partition(kinds.begin(), kinds.end(),
                        [&](const std::string& kind) { return kind == finding.kind; });
  std::string words;
  for (size_t i = 0; i < std::min(kMost, kinds.size()); ++i) {
    words += (words.empty() ? "" : ", ") + kinds[i];
  }
  if (kinds.size() > kMost) words += " and " + std::to_string(kinds.size() - kMost) + " more";
  return words;
}

size_t AsExpected(const std::vector<NightRun>& runs) {
  return std::ranges::count(runs, RunStatus::kPassed, &NightRun::status);
}

size_t Showing(const Finding& finding, const std::vector<NightRun>& runs) {
  return std::ranges::count_if(runs, [&](const NightRun& run) {
    return !DidNotRun(run) && std::ranges::count(KindsOfRun(run), finding.kind) > 0;
  });
}

bool GalleryEntry::Found() const {
  const size_t other = std::ranges::count(broken, RunStatus::kOtherVersion, &NightRun::status);
  if (std::ranges::any_of(broken, DidNotRun)) return false;
  return (hunted && AsExpected(broken) > 0) ||
         AsExpected(broken) * kOf >= (broken.size() - other) * kFound;
}

bool GalleryEntry::HuntGoesOn() const {
  const auto misses = [this](const NightRun& run) {
    return run.status > RunStatus::kOtherVersion && !DidNotRun(run) &&
           Showing(*finding, {run}) == 0;
  };
  return hunted && Clean() && std::ranges::all_of(broken, misses) &&
         broken.size() < finding->measured.MostMisses();
}

std::string GalleryEntry::OtherVersion() const {
  return !broken.empty() && Found() && AsExpected(broken) == 0 ? broken[0].sentence : "";
}

bool GalleryEntry::Clean() const { return AsExpected(clean) == clean.size(); }

Json ToJson(const std::vector<GalleryEntry>& entries, const std::filesystem::path& directory) {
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
                   {"runs", ToJson(entry.broken, directory)}}},
                 {compares ? "comparison" : "control",
                  {{"command", "cleave test " + finding.target + " " + finding.holds},
                   {"runs", ToJson(entry.clean, directory)}}},
                 {"holds", entry.Holds()}};
    if (finding.measured.runs > 0)
      item["measured"] = {{"shown", finding.measured.shown}, {"runs", finding.measured.runs}};
    if (compares) item["no-control"] = finding.no_control;
    if (!entry.OtherVersion().empty()) item["other-version"] = entry.OtherVersion();
    list.push_back(std::move(item));
  }
  return list;
}

}  // namespace cleave
