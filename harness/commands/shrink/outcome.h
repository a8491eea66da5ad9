// What came of shrinking: for the terminal, for programs, for a suite and as a page.
#pragma once

#include <set>

#include "harness/commands/shrink/search.h"
#include "harness/commands/suite/suite.h"

namespace cleave {

struct ShrinkOutcome {
  const Original& original;
  std::filesystem::path directory;  // has schedule.json and run/ if the failure came back
  Redactor redact;
  ShrinkTrail trail;
  FailureTally fresh = {};
  size_t runs = 0;
  bool interrupted = false;
  std::map<std::string, std::string> others = {};  // see ChildTrials
  std::set<std::string> names = {};                // likewise
  bool hurried = false;                            // see ChildTrials::Hurry
};

/// The content of shrink.json: see docs/reference/findings.md.
Json ShrinkJson(const ShrinkOutcome& outcome);
/// Every shrinker writes shrink.json through this, because a search reads the outcome there. A
/// result with a schedule also gets suite.json and report.html.
void WriteShrinkFiles(Json result, const std::filesystem::path& directory);
/// Makes the original the result's run/, without its servers' data.
void CopyOriginal(const Original& original, const std::filesystem::path& directory);
/// These two take the content of shrink.json.
std::string ShrinkText(const Json& result, const std::filesystem::path& directory);
std::string ShrinkPage(const Json& result, const std::filesystem::path& directory);

}  // namespace cleave
