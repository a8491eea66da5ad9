// See history_folder.h. A night that has not started is one without tests.
#include "harness/commands/suite/history_folder.h"

#include <fstream>
#include <iostream>
#include <set>
#include <tuple>

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/run_files.h"
#include "harness/commands/suite/suite.h"

namespace cleave {

namespace fs = std::filesystem;

namespace {

/// Reads no further than it must, because a history has hundreds of large plans. A plan without a
/// start counts as the newest, so that it gets its warning.
std::string StartInPlan(const fs::path& folder) {
  std::ifstream plan(folder / "night.json");
  std::string started = "~";
  bool is_next = false;
  const auto look = [&](int depth, Json::parse_event_t event, const Json& parsed) {
    if (is_next && parsed.is_string()) started = parsed;
    if (is_next) plan.rdbuf()->close();
    is_next = depth == 1 && event == Json::parse_event_t::key && parsed == "started";
    return depth < 2;
  };
  std::ignore = Json::parse(plan, look, /*allow_exceptions=*/false);
  return started;
}

}  // namespace

void WarnOfNight(const std::string& error) {
  static std::set<std::string> told;
  if (told.insert(error).second)
    std::cerr << "cleave: warning: leaving out a night: " << error << "\n";
}

std::vector<std::string> NightsIn(const fs::path& history) {
  std::set<std::pair<std::string, std::string>, std::greater<>> by_start;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(history, none)) {
    const auto has = [&](const char* name) { return exists(entry.path() / name, none); };
    if (!entry.is_symlink(none) &&
        (has("night.json") || has("night.json.new") || has("runs.jsonl")))
      by_start.emplace(StartInPlan(entry.path()), entry.path());
  }
  std::vector<std::string> folders;
  folders.reserve(by_start.size());
  for (const auto& [started, folder] : by_start) folders.push_back(folder);
  return folders;
}

std::optional<Night> LastReadableNight(const fs::path& history, const std::string& suite,
                                       const std::string& except) {
  std::optional<Night> last;
  for (const std::string& folder : NightsIn(history)) {
    try {
      Night night = ReadNight(folder);
      if ((!suite.empty() && night.suite != suite) || night.shards > 1) continue;
      if (night.started == except || (night.runs.empty() && night.past.empty())) continue;
      if (!night.runs.empty()) return night;
      // A night without runs only repeats its predecessor. It serves if that has been deleted.
      if (!last) last = std::move(night);
    } catch (const UsageError& error) {
      WarnOfNight(error.what());
    }
  }
  return last;
}

HistoryEntry::HistoryEntry(const fs::path& history, const std::string& suite)
    : earlier_(LastReadableNight(history, suite)),
      path_(MakeDatedDirectory(history)),
      unstarted_(PlanNight({earlier_ ? earlier_->suite : suite, {}}, "")) {
  if (earlier_) unstarted_.past = PastAfter(*earlier_);
  unstarted_.problems = {"The command is still running, or it was stopped."};
  Write();
}

bool HistoryEntry::Resume(const std::function<bool(const fs::path&)>& waits) {
  std::string last, started;
  for (const std::string& folder : NightsIn(path_.parent_path())) {
    const Json plan = TryParseJson(ReadFileEnd(fs::path(folder) / "night.json"));
    if (folder == path_ || TextAt(plan, "suite") != unstarted_.suite) continue;
    started = TextAt(plan, "started");
    last = folder;
    break;
  }
  if (last.empty() || !waits(last)) return false;
  PointLatestTo(last);
  fs::remove_all(path_);
  path_ = last;
  earlier_ = LastReadableNight(path_.parent_path(), unstarted_.suite, started);
  return true;
}

void HistoryEntry::Refuse(const std::string& why) {
  unstarted_.problems = {why};
  if (!HasStarted(path_)) Write();
}

void HistoryEntry::Write() const {
  const NightDirectory directory(path_);
  directory.Save(unstarted_);
  directory.WritePages(DigestNight(unstarted_));
}

}  // namespace cleave
