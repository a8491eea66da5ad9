// See night_history.h.
#include "harness/commands/cli/suites/night_history.h"

#include <algorithm>
#include <iostream>
#include <set>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/history_folder.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/pages/trend.h"
#include "reports/html.h"

namespace cleave {

namespace fs = std::filesystem;

std::optional<Night> EarlierNight(const SuiteArguments& arguments, const std::string& suite) {
  if (!arguments.history.empty()) {
    if (!arguments.output.empty() || !arguments.against.empty())
      throw UsageError(
          "--history chooses the folder and the earlier night, so leave out --output and "
          "--against");
    if (!arguments.shard.empty())
      throw UsageError("--history keeps whole nights, so give it to `cleave suite merge`");
    return std::nullopt;
  }
  if (arguments.against.empty()) return std::nullopt;
  try {
    return ReadNight(arguments.against);
  } catch (const UsageError& error) {
    if (std::error_code absent; !fs::is_directory(arguments.against, absent)) throw;
    WarnOfNight(error.what());
  }
  std::optional<Night> last =
      LastReadableNight(fs::canonical(arguments.against).parent_path(), suite);
  // That folder may also hold the night that is being resumed.
  if (last && IsNight(arguments.output) && ReadNight(arguments.output).started == last->started)
    return std::nullopt;
  return last;
}

size_t WriteTrend(const std::vector<std::string>& directories, const fs::path& page,
                  size_t most_runs) {
  constexpr size_t kFewestNights = 8;  // a week, and tonight
  size_t runs = 0, left_out = 0;
  std::vector<TrendNight> nights;
  std::vector<std::string> errors;
  std::set<std::string> seen;  // a link such as `latest` names a night twice
  for (const std::string& directory : directories) {
    if (runs >= most_runs && nights.size() >= kFewestNights) {
      ++left_out;
      continue;
    }
    std::error_code absent;
    if (fs::equivalent(directory, page, absent)) continue;
    // A pattern such as nights/* also matches the page of --history.
    if (directories.size() > 1 && fs::is_regular_file(directory, absent)) continue;
    Night night;
    try {
      night = ReadNight(directory);
    } catch (const UsageError& error) {
      if (!fs::exists(directory, absent)) throw;
      errors.emplace_back(error.what());
      continue;
    }
    if (night.shards > 1)
      throw UsageError(
          Format("{} is one shard of a suite run: see `cleave suite merge`", directory));
    if (!seen.insert(night.suite + night.started + night.seed).second) continue;
    runs += night.runs.size();
    const fs::path link = fs::relative(directory, fs::absolute(page).parent_path()) / "index.html";
    nights.push_back(
        TrendOf(night, fs::exists(directory + "/index.html") ? RelativeLink(link.string()) : ""));
  }
  if (nights.empty()) {
    throw UsageError(errors.empty() ? "name the directory of one suite run or more" : errors[0]);
  }
  std::ranges::for_each(errors, WarnOfNight);
  const size_t count = nights.size();
  ReplaceFile(page, TrendPage(std::move(nights), left_out));
  return count;
}

fs::path WriteTrendOfHistory(const SuiteArguments& arguments) {
  if (arguments.history.empty()) return {};
  // A night must cost no more after a year. Each one stores what the older ones have found.
  constexpr size_t kMostRuns = 5'000;
  fs::path page = fs::path(arguments.history) / "trend.html";
  try {
    WriteTrend(NightsIn(arguments.history), page, kMostRuns);
  } catch (const std::exception& error) {
    std::cerr << "cleave: warning: there is no new trend: " << error.what() << "\n";
    return {};
  }
  return page;
}

}  // namespace cleave
