// A folder with one night in each subfolder, as --history keeps it. An earlier night is only a
// help, so a damaged one gives a warning, and never keeps tonight's tests from running.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/cli/suites/suite_run.h"

namespace cleave {

/// The night of --against, or the last readable one of this suite in --history. Throws UsageError
/// if the options contradict each other, or if --against names nothing.
std::optional<Night> EarlierNight(const SuiteArguments& arguments, const std::string& suite);

/// Returns the number of nights on the page. Throws UsageError if none can be read.
size_t WriteTrend(const std::vector<std::string>& directories, const std::filesystem::path& page);
/// Draws all nights of --history, and returns the page; empty without that option, or if it fails.
std::filesystem::path WriteTrendOfHistory(const SuiteArguments& arguments);

}  // namespace cleave
