// See trend_findings.h.
#include "harness/commands/suite/pages/trend_findings.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/history_html.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// The name that the test had in each night. As in AddNight, a new test continues one that has
/// left the suite if their arguments are the same.
std::vector<std::string> NamesOfTest(std::string name, std::span<const TrendNight> nights) {
  std::vector<std::string> names(nights.size());
  const NightResults* later = nullptr;  // the next night that has the test
  for (size_t i = nights.size(); i-- > 0;) {
    const NightResults& night = nights[i].results;
    if (later != nullptr && !later->partial && !night.tests.contains(name)) {
      const auto old = std::ranges::find_if(night.tests, [&](const auto& test) {
        return test.second.arguments == later->tests.at(name).arguments &&
               !later->tests.contains(test.first);
      });
      if (old != night.tests.end()) name = old->first;
    }
    names[i] = name;
    if (night.tests.contains(name)) later = &night;
  }
  return names;
}

void AddTestToCell(const FindingNews& news, const RunReach& needs, const TestResult& result,
                   NightOfFinding* cell) {
  const size_t clean = RunsWithout(news.stem, news.name, needs, result).able;
  auto kind = clean > 0 ? NightOfFinding::kPassed : NightOfFinding::kNotLookedFor;
  if (result.shown.contains(news.stem)) kind = NightOfFinding::kExpected;
  if (const auto seen = result.findings.find(news.stem); seen != result.findings.end()) {
    kind = seen->second.ticket.empty() ? NightOfFinding::kFailed : NightOfFinding::kAccepted;
    cell->failures += seen->second.runs;
    // These are the figures of the night's own page.
    cell->runs += std::max(seen->second.runs, result.night.decided);
  } else {
    cell->runs += clean;
  }
  cell->kind = std::min(cell->kind, kind);
}

std::string NightCellHtml(const NightOfFinding& cell, const TrendNight& night) {
  constexpr std::pair<const char*, const char*> kStylesAndWords[] = {
      {"failed", "✕ failed"}, {"accepted", "✕ accepted"},     {"accepted", "shown, but no failure"},
      {"passed", "✓ passed"}, {"unlooked", "not looked for"}, {"absent", "not run"}};
  const auto& [style, words] = kStylesAndWords[cell.kind];
  std::string count;
  if (cell.kind == NightOfFinding::kPassed) count = CountOf(cell.runs, "run");
  if (cell.failures > 0) count = Format("{} of {}", Grouped(cell.failures), Grouped(cell.runs));
  const std::string day = night.label.substr(std::min<size_t>(5, night.label.size()), 5);
  return Format("<li class=\"{}\"><a title=\"{}\"{}>{}<b>{}</b>{}</a></li>", style,
                Escape(night.label),
                cell.link.empty() ? "" : Format(" href=\"{}\"", Escape(cell.link)),
                Span("day", day), words, count.empty() ? "" : " " + count);
}

std::string RowOfTrendFinding(const NightFinding& finding, std::span<const TrendNight> nights) {
  const FindingNews& news = finding.news;
  const char* const style = news.state == FindingState::kFixed     ? "badge valid"
                            : news.runs > 0 && news.ticket.empty() ? "badge invalid"
                            : news.runs == 0 && !news.closed()     ? "badge unknown"
                                                                   : "badge";
  std::vector<std::string> tests;
  tests.reserve(finding.needs.size());
  for (const auto& [test, needs] : finding.needs) tests.push_back(test);
  const std::string where = (tests.size() == 1 ? "in the test " : "in the tests ") +
                            Shorten(Join(tests), 200) +
                            (news.ticket.empty() ? "" : Format(", accepted by {}", news.ticket));
  std::string cells;
  const std::vector<NightOfFinding> all = NightsOfFinding(finding, nights);
  for (size_t i = 0; i < all.size(); ++i) cells += NightCellHtml(all[i], nights[i]);
  return Format("<article><header><h3>{}</h3>{}{}</header><ol class=\"strip\">{}</ol>{}</article>",
                Escape(news.name),
                Span(style, (news.closed() ? "" : "open: ") + std::string(StateName(news.state))),
                Span("quiet", where), cells, HistoryHtml(news));
}

}  // namespace

std::vector<NightFinding> FindingsOfTrend(std::span<const TrendNight> nights) {
  PastOfTests past;
  std::vector<NightFinding> open, closed;
  for (const TrendNight& night : nights) {
    // A night also remembers those that have been deleted since.
    for (const auto& [test, stored] : night.past) {
      // Shards that were merged late remember nights that are still to come here.
      const auto is_later = [&](const auto& one) { return one.second.last_shown > night.started; };
      if (&night != &nights.back() && std::ranges::any_of(stored.findings, is_later)) continue;
      TestPast& own = past.try_emplace(test, stored).first->second;
      if (stored.latest.start > own.latest.start) own = stored;
      own.findings.insert(stored.findings.begin(), stored.findings.end());
    }
    open.clear();
    for (NightFinding& one : JoinNews(AddNight(night.results, &past)))
      (one.news.closed() ? closed : open).push_back(std::move(one));
  }
  open.insert(open.end(), closed.rbegin(), closed.rend());
  return open;
}

std::vector<NightOfFinding> NightsOfFinding(const NightFinding& finding,
                                            std::span<const TrendNight> nights) {
  std::vector<NightOfFinding> cells(nights.size());
  for (size_t i = 0; i < nights.size(); ++i) cells[i].link = nights[i].link;
  for (const auto& [test, needs] : finding.needs) {
    const std::vector<std::string> names = NamesOfTest(test, nights);
    for (size_t i = 0; i < nights.size(); ++i) {
      const auto own = nights[i].tests.find(names[i]);
      if (own == nights[i].tests.end() || own->second.runs == 0) continue;
      AddTestToCell(finding.news, needs, nights[i].results.tests.at(names[i]), &cells[i]);
      const auto& reports = own->second.reports;
      if (reports.contains(finding.news.stem)) cells[i].link = reports.at(finding.news.stem);
    }
  }
  return cells;
}

std::string TrendFindings(const std::vector<NightFinding>& findings,
                          std::span<const TrendNight> nights) {
  constexpr size_t kMostCells = 28, kMostRows = 50;
  if (findings.empty()) return "";
  std::string html;
  size_t rows = 0, left_out = 0;
  std::set<std::pair<std::string, std::string>> drawn;  // tests and stems
  for (NightFinding finding : findings) {
    // A finding that has come back has its row already, and is no longer fixed.
    std::erase_if(finding.needs, [&](const auto& test) {
      return !drawn.emplace(test.first, finding.news.stem).second;
    });
    if (finding.needs.empty()) continue;
    if (++rows > kMostRows && finding.news.closed()) {
      ++left_out;
    } else {
      html += RowOfTrendFinding(finding, nights.last(std::min(nights.size(), kMostCells)));
    }
  }
  if (left_out > 0) html += Format("<p>{} closed findings are left out.</p>", Grouped(left_out));
  return Format(
      "<section id=\"findings\"><h2>Findings</h2><p class=\"quiet\">Each cell is a night, and the "
      "newest comes last. A night has not looked for a finding if none of its runs could have "
      "shown it.</p>{}</section>",
      html);
}

}  // namespace cleave
