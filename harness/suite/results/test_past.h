// What the earlier nights know of each finding of one test. Each night stores it, so a comparison
// needs only the last night. finding_history.h has the rules by which a night adds to it.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/suite/results/build_range.h"

namespace cleave {

/// Some runs of one test, from one night on.
struct TestNight {
  std::string start;  // "2026-11-20 20:56 UTC"; "": there is no such night
  TestedBuild build = {};
  size_t failures = 0, decided = 0;
};

/// A run counts as one without the finding only if it could have shown it: see RunsWithout.
struct FindingPast {
  std::string name = {};              // "lost write"
  std::set<std::string> faults = {};  // that came before it in every run
  bool accepted = false;              // when it was last seen

  /// The night of its first sighting, with all runs since then on builds that have shown it.
  TestNight seen = {};
  TestedBuild last_build = {};  // that has shown it
  bool flaky = false;           // one build has shown it in one night, and not in another
  size_t runs_before = 0;       // without it
  BuildRange began = {};        // from the last of those
  std::string earlier = {};     // a sentence on what is known of the time before `began`

  size_t runs_after = 0;  // without it, on builds that differ from `last_build`
  BuildRange ended = {};  // to the first of those
  bool fixed = false;
};

struct TestPast {
  std::string arguments = {};  // of the latest night
  TestNight latest = {};       // with a verdict
  /// The latest night in which runs went to their end, with the number of all such runs so far.
  TestNight whole = {};
  std::set<std::string> whole_faults = {};           // that took effect in that night
  std::map<std::string, FindingPast> findings = {};  // by the stems of their ids
  /// Earlier releases kept only since when the whole test had failed. The next night takes this.
  TestNight failed_since = {};
};

Json ToJson(const TestPast& past);
TestPast TestPastFromJson(const Json& json);

}  // namespace cleave
