// What a suite or a search prints. A screen gets each finding once, and a pipe gets every run.
#pragma once

#include <filesystem>
#include <string>

#include "harness/commands/cli/suites/suite_run.h"
#include "harness/commands/suite/results/digest.h"

namespace cleave {

/// "passed: etcd, seed 7, 12 s"
std::string SuiteResultLine(const NightRun& run);
/// A night may go on for hours, so it tells each new finding at once.
std::string NewFindingLines(const Night& night, const NightRun& run,
                            const std::filesystem::path& directory);
/// With --history, it also draws the trend.
void PrintEndOfNight(const NightDigest& digest, const std::filesystem::path& directory,
                     const SuiteArguments& arguments);

}  // namespace cleave
