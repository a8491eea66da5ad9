// What --against and --history do at the command line: see harness/commands/suite/history_folder.h.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/commands/cli/suites/suite_run.h"

namespace cleave {

/// The night of --against. Throws UsageError if that names nothing, or if the options contradict
/// each other.
std::optional<Night> EarlierNight(const SuiteArguments& arguments, const std::string& suite);

/// Returns the number of nights on the page. Throws UsageError if none can be read. Once it has
/// `most_runs` and a week of nights, it leaves out the further directories.
size_t WriteTrend(const std::vector<std::string>& directories, const std::filesystem::path& page,
                  size_t most_runs = SIZE_MAX);
/// Draws the last nights of --history, and returns the page; empty without that option, or if it
/// fails.
std::filesystem::path WriteTrendOfHistory(const SuiteArguments& arguments);

}  // namespace cleave
