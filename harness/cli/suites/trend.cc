// cleave trend: draws many nights of a suite on one page.
#include "harness/suite/pages/trend.h"

#include <iostream>
#include <set>

#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/cli/check/check_paths.h"
#include "harness/cli/commands.h"
#include "harness/suite/night_directory.h"
#include "reports/html.h"

namespace cleave {
namespace {

int WriteTrend(const std::vector<std::string>& directories, const std::filesystem::path& page) {
  namespace fs = std::filesystem;
  std::vector<TrendNight> nights;
  std::set<std::string> seen;  // a link such as `latest` names a night twice
  for (const std::string& directory : ExpandPaths(directories, true)) {
    if (std::error_code absent; fs::equivalent(directory, page, absent)) continue;
    const Night night = ReadNight(directory);
    if (night.shards > 1)
      throw UsageError(directory + " is one shard of a suite run: see `cleave suite merge`");
    if (!seen.insert(night.suite + night.started + night.seed).second) continue;
    const fs::path link = fs::relative(directory, fs::absolute(page).parent_path()) / "index.html";
    nights.push_back(
        TrendOf(night, fs::exists(directory + "/index.html") ? RelativeLink(link.string()) : ""));
  }
  if (nights.empty()) throw UsageError("name the directory of one suite run or more");
  const size_t count = nights.size();
  ReplaceFile(page, TrendPage(std::move(nights)));
  std::cout << CountOf(count, "night") << "\n  page: " << page.string() << "\n";
  return 0;
}

}  // namespace

void AddTrend(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("trend", "Draw many runs of a suite: which test failed with which build");
  auto nights = std::make_shared<std::vector<std::string>>();
  auto page = std::make_shared<std::string>("trend.html");
  command->add_option("folders", *nights, "output directories of `cleave suite`; quoted globs work")
      ->required();
  command->add_option("--output", *page, "where to write the page")->capture_default_str();
  command->footer(
      "Needs only night.json and runs.jsonl of each suite run. Exit: 0, whatever their verdicts "
      "are.\n\n"
      "Example:\n  cleave trend store/suites/nightly/*");
  command->callback(
      [action, nights, page] { *action = [nights, page] { return WriteTrend(*nights, *page); }; });
}

}  // namespace cleave
