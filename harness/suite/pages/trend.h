// Many nights on one static page: failure rate, recovery time and latency, in all and by test.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "harness/suite/pages/trend_chart.h"
#include "harness/suite/results/night.h"

namespace cleave {

/// With its 95 % Wilson score interval, which also works for few runs and for no failure.
TrendPoint FailureRate(size_t failures, size_t runs);

struct TrendFigures {
  size_t failures = 0, decided = 0;
  std::array<TrendPoint, 6> points;  // failure rate, recovery time, p50, p99, RTO, RPO
};

/// All that the page needs of a night, so that a year of them fits into memory.
struct TrendNight {
  std::string suite, started, label, link, verdict;
  size_t undecided = 0;  // runs without a verdict
  TrendFigures all;
  std::map<std::string, TrendFigures> tests;
};

/// `link` is the address of the night's page; "" if it has none.
TrendNight TrendOf(const Night& night, const std::string& link);

/// Takes one night or more, in any order.
std::string TrendPage(std::vector<TrendNight> nights);

}  // namespace cleave
