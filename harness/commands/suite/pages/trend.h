// Many nights on one static page: the findings, a grid of tests and nights, and figures.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "harness/commands/suite/pages/trend_chart.h"
#include "harness/commands/suite/results/finding_history.h"
#include "harness/commands/suite/results/night.h"

namespace cleave {

/// With its 95 % Wilson score interval, which also works for few runs and for no failure.
TrendPoint FailureRate(size_t failures, size_t runs);

struct TrendTest {
  std::string words;                 // "2 of 3 failed: stale-read"
  std::string link;                  // to the report of its worst run; "" if the night has no pages
  std::array<TrendPoint, 6> points;  // failure rate, recovery time, p50, p99, RTO, RPO
  size_t runs = 0;
  std::map<std::string, std::string> reports = {};  // a link for each finding, by its stem
};

/// All that the page needs of a night, so that a year of them fits into memory.
struct TrendNight {
  std::string suite, started, label, link;
  Verdict verdict = Verdict::kUnknown;
  size_t runs = 0, failures = 0, decided = 0;
  std::vector<TestedBuild> builds = {};
  std::map<std::string, TrendTest> tests = {};
  NightResults results = {};
  std::vector<std::string> gaps = {};  // see NightGaps::lines
  PastOfTests past = {};
  size_t accepted = 0;  // of `failures`
  std::string headline = {};
  std::string cleave_optimised = {};  // see Night
};

/// `link` is the address of the night's page; "" if it has none.
TrendNight TrendOf(const Night& night, const std::string& link);

/// Takes one night or more, in any order. `left_out` counts the older nights of their folder.
std::string TrendPage(std::vector<TrendNight> nights, size_t left_out = 0);

}  // namespace cleave
