// cleave trend: draws many nights of a suite on one page.
#include <iostream>

#include "harness/commands/cli/check/check_paths.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/suites/night_history.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

int DrawTrend(const std::vector<std::string>& directories, const std::string& page) {
  const size_t count = WriteTrend(ExpandPaths(directories, true), page);
  std::cout << CountOf(count, "night") << "\n  page: " << page << "\n";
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
      [action, nights, page] { *action = [nights, page] { return DrawTrend(*nights, *page); }; });
}

}  // namespace cleave
