// A suite: the tests of a night, and what each must show. A file or a program may make one.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/commands/suite/results/night.h"
#include "harness/commands/suite/search.h"
#include "harness/record/findings/known_bugs.h"
#include "harness/record/findings/versions.h"
#include "harness/record/request/test_request.h"

namespace cleave {

struct KnownFailure {
  std::vector<std::string> anomalies;
  std::string ticket;

  /// See NightTest::known.
  std::string Words() const;
};

/// Anomalies are given by name or kind, with a shell's wildcards.
struct Expectation {
  std::vector<std::string> expect;  // one of these must appear; empty: the run must be valid
  std::vector<std::string> never;   // must not appear beside it
  std::vector<std::string> allow;   // may appear in a run that should otherwise be valid
  double at_least = 0;              // see NightTest
  AffectedVersions versions;
  std::vector<KnownFailure> known;
  std::vector<std::string> also = {};  // may appear beside the expected one, as its other signs
  std::shared_ptr<const std::vector<KnownBug>> bugs = nullptr;  // of its target
  std::string arguments = {};                                   // of its test, for their signs
  bool names_faults = false;                                    // its row has --nemesis
  bool only_shows = false;  // the gallery looks for an anomaly, and claims nothing else of that run
  bool hunt = false;        // see NightTest

  /// Whether a run must go on after an anomaly, because another one would fail it.
  bool LooksBeyondAnomalies() const {
    return !known.empty() || (!only_shows && (!never.empty() || !allow.empty()));
  }
};

/// A step of a start script has failed.
struct FailedBuild {
  TestedBuild build;
  std::string message;
};

struct SuiteTest {
  std::string name;                  // unique in its suite
  std::vector<std::string> written;  // its arguments, by which stored nights know it
  std::filesystem::path beside;      // where the files that they name are looked for first
  TestRequest request;               // what they mean: see CheckSuiteRows
  Expectation expectation;
  size_t fresh_seeds = 1;
  std::vector<uint64_t> seeds;          // if not empty, in place of fresh ones
  double estimate = 0;                  // seconds that a run will probably take
  double timeout = 0;                   // seconds after which it is stopped; 0: never
  std::string control_of;               // the name of the row whose control it is
  Json about;                           // texts for the gallery
  std::vector<std::string> notes = {};  // see NightTest
  /// Seconds in which `search` chooses runs, by adding to `request`; 0: the test does not explore.
  double explore = 0;
  SearchOptions search_options = {};
  std::shared_ptr<RunSearch> search = nullptr;
  bool first_only = false;  // the first finding ends the search
  bool alone = false;       // it shares a store or machines, so its night has one job
  std::string fault = {};   // see NightTest
  bool agreed = false;      // the user has allowed all that its search may do to other machines
  std::optional<FailedBuild> failed_build = {};
};

/// Takes passwords and tokens out of a text.
using Redactor = std::function<std::string(const std::string&)>;

struct Suite {
  std::string name;
  std::vector<SuiteTest> tests;
  Redactor redact = [](const std::string& text) { return text; };
  size_t skipped = 0;  // see Night, also for the next
  std::vector<Dismissal> dismissed = {};
  std::vector<TestedPromise> promises = {};
};

/// Reads a file in the format of docs/ci.md, and expands matrices and controls. It does not
/// know the options of `cleave test`. Throws UsageError, which names the file and the row.
Suite ReadSuite(const std::filesystem::path& file);

/// Whether a pattern with wildcards names this test, or the row that it comes from.
bool NamesTest(const std::string& pattern, const std::string& name);

/// A night without runs, whose tests are in the order of the suite's. The seeds of a test depend
/// only on its name and on `seed`.
Night PlanNight(const Suite& suite, const std::string& seed);

/// Why runs of the two nights must not be mixed; "" if they have the same tests and seeds.
std::string PlanDifference(const Night& a, const Night& b);

}  // namespace cleave
