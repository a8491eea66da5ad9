// The outputs of a night. Their links are relative to its directory.
#pragma once

#include <functional>
#include <string>

#include "harness/commands/suite/results/digest.h"

namespace cleave {

/// index.html. It needs no script, and folds long lists so that the browser need not lay them out.
/// It links to the trend at the address `trend`, unless that is "".
std::string NightPage(const NightDigest& digest, const std::string& trend = "");
/// junit.xml: a test case for each test, whose name is the same every night.
std::string NightJUnit(const NightDigest& digest);
/// summary.json, with every run.
std::string NightJson(const NightDigest& digest);
/// summary.md, which stays far below the 1 MiB that a job summary of GitHub may have.
std::string NightMarkdown(const NightDigest& digest);
/// The ids of a search's findings, one on each line, in a file that --known reads.
std::string IdsText(const NightDigest& digest);
inline constexpr char kIdsFile[] = "finding-ids.txt";
/// For standard output.
std::string NightText(const NightDigest& digest, bool terminal = false);
/// The end of a search on a screen: the verdict, and each finding once.
std::string SearchScreen(const NightDigest& digest);
/// The same for a suite. The page has the commands that repeat and accept a finding.
std::string NightScreen(const NightDigest& digest,
                        const std::function<std::string(const Occurrence&)>& next_command);

}  // namespace cleave
