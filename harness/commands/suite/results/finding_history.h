// Follows each finding from night to night. The comparison of two nights and the trend both use it.
// It says what was seen, and says "fixed" and "flaky" only if the counts show that.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/commands/suite/results/finding_odds.h"

namespace cleave {

struct SeenFinding {
  std::string name = {};
  size_t runs = 0;
  RunReach needs = {};
  std::string ticket = {};                      // "" unless all of it is accepted
  uint64_t fewest_in_run = 0, most_in_run = 0;  // see SeenAnomaly::count
};

/// A run whose checks have all come to a verdict.
struct WholeRun {
  RunReach reach = {};
  std::set<std::string> shows = {};  // the stems of its findings, and the kinds of its anomalies
  std::set<std::string> shows_calmly = {};  // the stems, and the kinds that no fault preceded
  auto operator<=>(const WholeRun&) const = default;
};

/// One test in one night.
struct TestResult {
  TestNight night = {};  // no run is decided if none has failed, and too many lack a verdict
  std::string arguments = {};
  std::map<std::string, SeenFinding> findings = {};  // by their stems
  std::map<WholeRun, size_t> whole_runs = {};        // each with its number
  std::set<std::string> shown = {};  // the stems of all anomalies, also of the expected ones
  std::string started = {};          // see Night

  /// Old shards may be merged late, and --against may name a later night.
  bool Precedes(const FindingPast& finding) const {
    return !started.empty() && (started < finding.last_shown || night.start < finding.seen.start);
  }
};

/// In the order in which a reader wants them.
enum class FindingState : uint8_t { kNew, kFixed, kStillFailing, kNotSeen, kNotJudged, kDismissed };
/// "new", "fixed", "still failing", "not seen", "not judged" or "dismissed".
const char* StateName(FindingState state);

/// A part of a finding's history. A page lists the commits below the words.
struct HistoryLine {
  std::string words;
  std::string title = {};  // of the list: "Suspected commit"
  std::vector<CommitInRange> commits = {};
};

/// What a night has shown of one finding of one test.
struct FindingNews {
  std::string test, stem, name;
  FindingState state = FindingState::kNew;
  std::string history = {};      // a line on its beginning, and one on its absence
  std::string since = {};        // the night of its first occurrence
  size_t store = 0;              // tests of one target and one build have the same number
  size_t runs = 0, decided = 0;  // tonight
  std::string ticket = {};
  bool more_frequent = false;    // than on the build before
  bool shown_elsewhere = false;  // by another test of its store

  std::vector<HistoryLine> lines = {};  // `history` for a page
  RunReach needs = {};                  // see FindingPast

  bool closed() const { return state == FindingState::kFixed || state == FindingState::kDismissed; }
};

using PastOfTests = std::map<std::string, TestPast>;

/// All that the history needs of one night.
struct NightResults {
  std::map<std::string, TestResult> tests = {};
  CommitLog commits = {};
  std::vector<Dismissal> dismissed = {};
  bool partial = false;  // the suite has further tests
};

/// Returns the findings that showed, and all that were still open.
std::vector<FindingNews> AddNight(const NightResults& night, PastOfTests* past);

/// The runs of a night that lack a finding.
struct CleanRuns {
  size_t able = 0, unable = 0;  // to show it
};

/// A run that shows it as the consequence of another finding says nothing about it.
CleanRuns RunsWithout(const std::string& stem, const std::string& name, const RunReach& needs,
                      const TestResult& result);

/// One finding in all tests of its store. The news of the test that knows most speaks for it.
struct NightFinding {
  FindingNews news;
  std::vector<std::string> tests = {};  // "faults 2 of 2", or only the name if it has not shown
  /// What it needs in each test, also in those that have shown it only in earlier nights.
  std::map<std::string, RunReach> needs = {};

  /// "lost write: new (faults 2 of 2, search 1 of 5)"; without a state unless `compared`.
  std::string Title(bool compared) const;
};

/// Those that make the night red come first.
std::vector<NightFinding> JoinNews(std::vector<FindingNews> news);

}  // namespace cleave
