// What the earlier nights know of each finding of one test. Each night stores it, so a comparison
// needs only the last night. finding_history.h has the rules by which a night adds to it.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/commands/suite/results/build_range.h"
#include "harness/commands/suite/results/reach.h"

namespace cleave {

/// Some runs of one test, from one night on.
struct TestNight {
  std::string start;  // "2026-11-20 20:56 UTC"; "": there is no such night
  TestedBuild build = {};
  size_t failures = 0, decided = 0;
};

/// Counts runs by each of their conditions, so that its size does not grow with their number.
struct ReachTally {
  size_t runs = 0;
  size_t unknown = 0;  // those of them that an older release has counted
  std::map<RunCondition, size_t> by_condition = {};

  void Add(const RunReach& reach, size_t count);
  /// At most so many had all of these conditions.
  size_t With(const RunReach& needs) const;
};

/// An entry of a suite's "dismissed".
struct Dismissal {
  std::string test, finding, reason;
};

/// A run counts as one without the finding only if it could have shown it: see reach.h.
struct FindingPast {
  std::string name = {};  // "lost write"
  RunReach needs = {};
  bool accepted = false;              // when it was last seen

  /// The night of its first occurrence, with all runs since then on builds that have shown it.
  TestNight seen = {};
  TestedBuild last_build = {};  // that has shown it
  bool flaky = false;           // one build has shown it in one night, and not in another
  size_t runs_before = 0;       // without it
  BuildRange began = {};        // from the last of those
  std::string earlier = {};     // a sentence on what is known of the time before `began`

  size_t runs_after = 0;  // without it, on builds that differ from `last_build`
  BuildRange ended = {};  // to the first of those
  bool fixed = false;
  bool dismissed = false;
  std::set<std::string> dismissals = {};  // their reasons; each closes the finding only once

  size_t nights = 0;             // that have shown it
  size_t runs_older = 0;         // those of `runs_before` that `seen` does not count
  size_t runs_just_before = 0;   // those of them on the last build
  size_t passed_over = 0;        // runs that lacked its needs; they count if the needs become fewer
  size_t older_passed_over = 0;  // the same for `runs_older`
  uint64_t most_in_run = 0;      // see SeenAnomaly::count
  std::string last_shown = {};   // Night::started; "": an older release has stored it

  bool open() const { return !fixed && !dismissed; }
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
  ReachTally all_runs = {}, runs_of_build = {};  // that went to their end; the build of `whole`
  RunReach last_run = {};                        // the one of `whole` with the most operations
};

Json ToJson(const TestPast& past);
TestPast TestPastFromJson(const Json& json);

}  // namespace cleave
