// See trend.h.
#include "harness/commands/suite/pages/trend.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/folding.h"
#include "harness/commands/suite/pages/trend_findings.h"
#include "harness/commands/suite/pages/trend_grid.h"
#include "harness/commands/suite/results/changes.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/run_figures.h"

namespace cleave {
namespace {

constexpr std::array kTrendTitles = {"Failure rate",
                                     "Recovery time",
                                     "Latency, p50",
                                     "Latency, p99",
                                     "Writes down in a failover (RTO)",
                                     "Writes lost in a failover (RPO)"};
constexpr size_t kMedianFigure = 2, kP99Figure = 3, kRtoFigure = 4, kRpoFigure = 5;
constexpr size_t kMostChartedPoints = 20'000;  // tests × nights: about 10 MB of charts

TrendUnit UnitOfFigure(size_t figure) {
  if (figure == kRpoFigure) return TrendUnit::kCount;
  return figure == 0 ? TrendUnit::kShare : TrendUnit::kMilliseconds;
}

/// The median and the quartiles over all runs that have measured it, by the nearest rank.
TrendPoint Quartiles(const TestDigest& test, double RunAttempt::* figure) {
  std::vector<double> values;
  for (const NightRun* run : test.runs) {
    if (run->first.error.empty() && run->first.*figure >= 0) values.push_back(run->first.*figure);
  }
  if (values.empty()) return {};
  std::sort(values.begin(), values.end());
  const auto quartile = [&values](size_t q) { return values[(values.size() * q + 3) / 4 - 1]; };
  return {MedianOf(values), quartile(1), quartile(3)};
}

/// The place in its run's report: "#anomaly-2", or "".
std::string AnchorOfOccurrence(const Occurrence& occurrence) {
  if (occurrence.anomaly == nullptr) return "";
  return occurrence.Link().substr(EvidencePath(occurrence.run->first).size());
}

/// `folder` is that of the night's page, and ends with a slash unless it is empty.
TrendTest TrendOfTest(const TestDigest& test, const std::optional<std::string>& folder) {
  const RunStatus worst = test.worst();
  const auto run = std::ranges::find_if(
      test.runs, [&](const NightRun* one) { return test.StatusOf(*one) == worst; });
  std::string link = folder ? *folder + "index.html" : "";
  if (folder && run != test.runs.end()) link = *folder + RelativeLink(EvidencePath((*run)->first));
  return {.words = FailureWords(test),
          .link = link,
          .points = {FailureRate(test.failures(), test.decided()),
                     Quartiles(test, &RunAttempt::recovery), Quartiles(test, &RunAttempt::p50),
                     Quartiles(test, &RunAttempt::p99), Quartiles(test, &RunAttempt::rto),
                     Quartiles(test, &RunAttempt::rpo)},
          .runs = test.runs.size()};
}

/// Without `build`, the chart has the points of all nights.
std::string ChartOfFigure(const std::vector<TrendNight>& nights, const std::string& test,
                          size_t figure, const std::optional<std::string>& build = {}) {
  std::vector<std::string> labels;
  std::vector<TrendPoint> points;
  for (const TrendNight& night : nights) {
    const bool has = night.tests.contains(test) && (!build || night.cleave_optimised == *build);
    labels.push_back(night.label);
    points.push_back(has ? night.tests.at(test).points[figure] : TrendPoint());
  }
  const auto measured = [](const TrendPoint& point) { return point.value >= 0; };
  if ((figure >= kRtoFigure || build) && std::ranges::none_of(points, measured)) return "";
  std::string title = kTrendTitles[figure];
  if (build) {
    title += *build == "all"       ? ", by an optimised Cleave"
             : *build == "hot"     ? ", by a partly optimised Cleave"
             : *build == "nothing" ? ", by an unoptimised Cleave"
                                   : ", by an unknown build of Cleave";
  }
  return TrendChart(title, UnitOfFigure(figure), labels, points);
}

/// A latency includes Cleave's own delay, so each kind of build gets a chart of its own.
std::string TrendCharts(const std::vector<TrendNight>& nights, const std::string& test) {
  std::set<std::string> builds;
  for (const TrendNight& night : nights) {
    if (night.tests.contains(test) && night.tests.at(test).points[kMedianFigure].value >= 0)
      builds.insert(night.cleave_optimised);
  }
  std::string html;
  for (size_t figure = 0; figure < kTrendTitles.size(); ++figure) {
    if (builds.size() < 2 || (figure != kMedianFigure && figure != kP99Figure)) {
      html += ChartOfFigure(nights, test, figure);
      continue;
    }
    for (const std::string& build : builds) html += ChartOfFigure(nights, test, figure, build);
  }
  return Format("<div class=\"trend\">{}</div>", html);
}

std::string RateWords(size_t failures, size_t decided) {
  if (decided == 0) return "no run has a verdict";
  return Format("{} of {} failed", Grouped(failures), CountOf(decided, "run"));
}

std::string TrendHeadline(const TrendNight& last, const std::vector<NightFinding>& findings) {
  std::string text = Format(
      "In the last suite run {}{}", RateWords(last.failures - last.accepted, last.decided),
      last.accepted > 0 ? Format(", and {} showed a known failure.", Grouped(last.accepted)) : ".");
  if (last.verdict == Verdict::kUnknown)
    text = Format("The last suite run has no verdict.{}", last.runs > 0 ? " " + last.headline : "");
  const size_t open =
      std::ranges::count_if(findings, [](const NightFinding& one) { return !one.news.closed(); });
  if (open == 0) return text;
  return text + " " + CountOf(open, "finding") + (open == 1 ? " is open." : " are open.");
}

/// A night that is green only by its tickets has not shown that the store is right.
std::string BadgeOfNight(const TrendNight& night) {
  const bool excused = night.verdict == Verdict::kValid && night.failures > 0;
  return excused ? Span("badge", "accepted failures") : VerdictBadge(VerdictName(night.verdict));
}

std::string NightTable(const std::vector<TrendNight>& nights) {
  std::vector<Row> rows;
  for (auto night = nights.rbegin(); night != nights.rend(); ++night) {
    std::vector<std::string> builds;
    builds.reserve(night->builds.size());
    for (const TestedBuild& build : night->builds) builds.push_back(build.Title());
    rows.push_back({night->link.empty() ? Span("mark", night->label)
                                        : Format("<a class=\"mark\" href=\"{}\">{}</a>",
                                                 Escape(night->link), Escape(night->label)),
                    BadgeOfNight(*night),
                    night->runs == 0
                        ? "no runs"
                        : Format("{} of {}", Grouped(night->failures - night->accepted),
                                 Grouped(night->decided)),
                    night->accepted == 0 ? "" : Grouped(night->accepted),
                    night->runs == night->decided ? "" : Grouped(night->runs - night->decided),
                    Escape(Join(builds))});
  }
  return TableOfKnown({"Night", "Verdict", "Failed", "Accepted", "No verdict", "Build"}, rows,
                      "The newest suite run comes first");
}

std::string TrendsByTest(const std::vector<TrendNight>& nights) {
  std::map<std::string, TestNight> sums;
  for (const TrendNight& night : nights) {
    for (const auto& [name, test] : night.results.tests) {
      sums[name].failures += test.night.failures;
      sums[name].decided += test.night.decided;
    }
  }
  std::vector<std::pair<std::string, TestNight>> tests(sums.begin(), sums.end());
  std::stable_sort(tests.begin(), tests.end(), [](const auto& a, const auto& b) {
    return a.second.failures > b.second.failures;
  });
  size_t charted = 0;
  return InParts(tests, 50, [&](const auto& part) {
    std::string html;
    for (const auto& [name, sum] : part) {
      charted += std::max<size_t>(nights.size(), 20);  // the axes take room too
      std::string words = Format("{}: {}", name, RateWords(sum.failures, sum.decided));
      if (sum.decided > 0)
        words += ", " + TrendWords(FailureRate(sum.failures, sum.decided), TrendUnit::kShare);
      html += charted <= kMostChartedPoints
                  ? Fold(words, TrendCharts(nights, name), "test-charts")
                  : Format("<p class=\"test-charts\">{}</p>", Escape(words));
    }
    return html;
  });
}

}  // namespace

TrendPoint FailureRate(size_t failures, size_t runs) {
  if (runs == 0) return {};
  constexpr double kZ = 1.959964;
  const auto n = static_cast<double>(runs), k = static_cast<double>(failures);
  const double middle = (k + kZ * kZ / 2) / (n + kZ * kZ);
  const double half = kZ * std::sqrt(k * (n - k) / n + kZ * kZ / 4) / (n + kZ * kZ);
  return {k / n, failures == 0 ? 0 : middle - half, failures == runs ? 1 : middle + half};
}

TrendNight TrendOf(const Night& night, const std::string& link) {
  const NightDigest digest = DigestNight(night);
  TrendNight trend{night.suite, night.started, StartOf(night), link, digest.verdict()};
  trend.runs = night.runs.size();
  trend.builds = digest.Builds();
  trend.results = digest.results;
  trend.accepted = digest.Count(RunStatus::kKnown);
  trend.headline = digest.headline;
  trend.gaps = digest.gaps.lines;
  trend.gaps.insert(trend.gaps.begin(), night.problems.begin(), night.problems.end());
  trend.past = night.past;
  trend.cleave_optimised = night.cleave_optimised;
  std::optional<std::string> folder;
  if (!link.empty()) folder = link.substr(0, link.rfind('/') + 1);
  for (const TestDigest& test : digest.tests) {
    trend.failures += test.failures();
    trend.decided += test.decided();
    trend.tests[test.test->name] = TrendOfTest(test, folder);
  }
  for (const NightFinding& finding : digest.findings) {
    const Occurrence example = folder ? ExampleOf(finding, digest) : Occurrence();
    if (example.run == nullptr) continue;
    trend.tests[finding.news.test].reports[finding.news.stem] =
        *folder + RelativeLink(EvidencePath(example.run->first)) + AnchorOfOccurrence(example);
  }
  return trend;
}

std::string TrendPage(std::vector<TrendNight> nights, size_t left_out) {
  std::stable_sort(nights.begin(), nights.end(),
                   [](const TrendNight& a, const TrendNight& b) { return a.started < b.started; });
  // Nights of one minute need their seconds.
  std::map<std::string, size_t> alike;
  for (const TrendNight& night : nights) ++alike[night.label];
  for (TrendNight& night : nights) {
    if (alike[night.label] > 1)
      night.label = Format("{} UTC", WithReplaced(night.started.substr(0, 19), 'T', ' '));
  }
  const TrendNight& last = nights.back();
  const std::vector<NightFinding> findings = FindingsOfTrend(nights);
  Frame frame;
  frame.title = Format("Trend of {}", last.suite);
  frame.navigation =
      R"(<a href="#grid">Grid</a><a href="#tests">By test</a><a href="#nights">Nights</a>)";
  if (!findings.empty()) frame.navigation.insert(0, R"(<a href="#findings">Findings</a>)");
  std::string gaps;
  for (const std::string& line : last.gaps) gaps += Format("<p class=\"why\">{}</p>", Escape(line));
  const std::string older = left_out == 0
                                ? ""
                                : Format(
                                      "<p class=\"quiet\">This page leaves out {}. <code>cleave "
                                      "trend FOLDER/*</code> draws them all.</p>",
                                      CountOf(left_out, "older suite run"));
  frame.body = Format(
      "<div class=\"banner {}\"><p class=\"what\">{}</p><h1>{}</h1>{}</div>{}{}{}<section "
      "id=\"grid\"><h2>Tests and nights</h2>{}</section><section id=\"tests\"><h2>By test</h2><p "
      "class=\"quiet\">The bars of the failure rate show its 95 % confidence interval. It includes "
      "known failures, but no runs without a verdict. Times are medians over the runs of a suite "
      "run, with bars between the quartiles. A run's recovery time is its longest one, from the "
      "end "
      "of a fault until every node had answered. Its latency is that of all successful operations, "
      "also under faults. Its RTO and RPO are those of its worst failover.</p>{}</section><section "
      "id=\"nights\"><h2>Nights</h2>{}</section>",
      VerdictName(last.verdict),
      Escape(Format("{} · {}", frame.title, CountOf(nights.size(), "suite run"))),
      Escape(TrendHeadline(last, findings)), gaps, older, kFilterOfTests,
      TrendFindings(findings, nights), TrendGrid(nights), TrendsByTest(nights), NightTable(nights));
  frame.footer = "Written by Cleave.";
  return RenderFrame(frame);
}

}  // namespace cleave
