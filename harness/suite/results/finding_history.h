// Follows each finding from night to night. The comparison of two nights and the trend both use it.
// It says what was seen, and says "fixed" and "flaky" only if the counts show that.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/suite/results/test_past.h"

namespace cleave {

struct SeenFinding {
  std::string name = {};
  size_t runs = 0;
  std::set<std::string> faults = {};  // that came before it in all of them
  std::string ticket = {};            // "" unless all of it is accepted
};

/// A run that went to its end.
struct WholeRun {
  std::set<std::string> shows = {};  // the stems of its findings, and the kinds of its anomalies
  std::optional<std::set<std::string>> faults = {};  // that took effect; not set: not recorded
  auto operator<=>(const WholeRun&) const = default;
};

/// One test in one night.
struct TestResult {
  TestNight night = {};  // no run is decided if none has failed, and too many lack a verdict
  std::string arguments = {};
  std::map<std::string, SeenFinding> findings = {};  // by their stems
  std::map<WholeRun, size_t> whole_runs = {};        // each with its number
};

/// In the order in which a reader wants them.
enum class FindingState : uint8_t { kNew, kFixed, kStillFailing, kNotSeen, kNotJudged };
/// "new", "fixed", "still failing", "not seen" or "not judged".
const char* StateName(FindingState state);

/// What a night has shown of one finding of one test.
struct FindingNews {
  std::string test, stem, name;
  FindingState state = FindingState::kNew;
  std::string history = {};      // a line on its beginning, and one on its absence
  std::string since = {};        // the night of its first sighting
  size_t store = 0;              // tests of one target and one build have the same number
  size_t runs = 0, decided = 0;  // tonight
  std::string ticket = {};
};

using PastOfTests = std::map<std::string, TestPast>;

/// Nights come in their order. Returns the findings that showed, and those that were still open.
std::vector<FindingNews> AddNight(const std::map<std::string, TestResult>& results,
                                  const CommitLog& log, PastOfTests* past);

/// One finding in all tests of its store. The news of the test that knows most speaks for it.
struct NightFinding {
  FindingNews news;
  std::vector<std::string> tests = {};  // "faults 2 of 2", or only the name if it has not shown

  /// "lost write: new (faults 2 of 2, search 1 of 5)"; without a state unless `compared`.
  std::string Title(bool compared) const;
};

/// Those that make the night red come first.
std::vector<NightFinding> JoinNews(std::vector<FindingNews> news);

/// The chance that all failures fall on the first runs if nothing differs: Fisher's exact test.
double ChanceOfSplit(size_t failures, size_t first_runs, size_t other_runs);

}  // namespace cleave
