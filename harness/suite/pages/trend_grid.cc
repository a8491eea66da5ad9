// See trend_grid.h.
#include "harness/suite/pages/trend_grid.h"

#include <algorithm>
#include <sstream>

#include "harness/base/words.h"
#include "harness/suite/pages/folding.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kMostColumns = 30, kMostTrendFindings = 50;

struct GridRow {
  std::string name;
  std::string cells = {};
  size_t failures = 0, decided = 0;  // of the nights in the grid
  bool fails_now = false;
};

std::string GridCell(const TrendTest& test, const TestResult& result, const TestedBuild& before) {
  constexpr size_t kMostBadges = 3;
  const TestNight& night = result.night;
  const std::vector<std::string> parts = ChangedParts(before, night.build);
  const std::string title = test.words + (parts.empty() ? "" : "\nChanged: " + Join(parts));
  const auto badge = [&](const std::string& style, const std::string& text) {
    return "<a class=\"badge " + style + "\"" +
           (test.link.empty() ? "" : " href=\"" + Escape(test.link) + "\"") + " title=\"" +
           Escape(title) + "\">" + Escape(text) + "</a>";
  };
  std::vector<std::string> badges;
  for (const bool accepted : {false, true}) {
    for (const auto& [stem, seen] : result.findings) {
      if (seen.ticket.empty() == accepted || badges.size() == kMostBadges) continue;
      badges.push_back(badge(accepted ? "known" : "invalid",
                             "✕ " + Shorten(seen.name, 24) + " " + Grouped(seen.runs) + "/" +
                                 Grouped(std::max(seen.runs, night.decided))));
    }
  }
  if (badges.empty()) {
    badges = {night.decided > 0 ? badge("valid", "✓ " + Grouped(night.decided))
                                : badge("unknown", "?")};
  }
  return (parts.empty() ? "<td>" : "<td class=\"rebuilt\">") + Join(badges, "<br>") + "</td>";
}

std::vector<GridRow> RowsOfGrid(std::span<const TrendNight> nights, size_t first) {
  std::map<std::string, GridRow> by_name;
  for (const TrendNight& night : nights.subspan(first)) {
    for (const auto& [name, test] : night.tests) by_name.try_emplace(name, GridRow{name});
  }
  std::vector<GridRow> rows;
  for (auto& [name, row] : by_name) {
    TestedBuild before;
    for (const TrendNight& night : nights.subspan(first)) {
      if (!night.tests.contains(name)) {
        row.cells += "<td></td>";
        continue;
      }
      row.cells += GridCell(night.tests.at(name), night.results.tests.at(name), before);
      const TestNight& result = night.results.tests.at(name).night;
      if (result.decided == 0) continue;
      before = result.build;
      row.failures += result.failures;
      row.decided += result.decided;
      row.fails_now = result.failures > 0;
    }
    rows.push_back(std::move(row));
  }
  std::ranges::stable_sort(rows, std::greater(), [](const GridRow& row) {
    return std::pair(row.fails_now, row.failures);
  });
  return rows;
}

Row RowOfTrendFinding(const NightFinding& finding) {
  const FindingNews& news = finding.news;
  const char* const style = news.state == FindingState::kFixed     ? "badge valid"
                            : news.runs > 0 && news.ticket.empty() ? "badge invalid"
                                                                   : "badge";
  const std::string ticket =
      news.ticket.empty() ? ""
                          : "<div class=\"quiet\">accepted by " + Escape(news.ticket) + "</div>";
  std::string history;
  std::istringstream lines(news.history);
  for (std::string line; std::getline(lines, line);) history += "<div>" + Escape(line) + "</div>";
  return {"<b>" + Escape(news.name) + "</b>", Span(style, StateName(news.state)) + ticket,
          Escape(Shorten(Join(finding.tests), 200)), history};
}

std::string ColumnHeading(const TrendNight& night) {
  const std::string day = Escape(night.label.substr(std::min<size_t>(5, night.label.size()), 11));
  std::string html =
      "<th scope=\"col\">" +
      (night.link.empty() ? day : "<a href=\"" + Escape(night.link) + "\">" + day + "</a>");
  // Without a commit, several stores have no common name.
  if (!night.builds.empty() && (night.builds.size() == 1 || !night.builds[0].commit.empty())) {
    const TestedBuild& build = night.builds[0];
    html +=
        "<code>" + Escape(build.Name()) + "</code>" + Span("subject", Shorten(build.subject, 60));
  } else if (!night.builds.empty()) {
    html += Span("subject", CountOf(night.builds.size(), "build"));
  }
  return html + "</th>";
}

std::string RowHtml(const GridRow& row) {
  std::string words;
  if (row.failures > 0) {
    words +=
        Span("quiet", Grouped(row.failures) + " of " + CountOf(row.decided, "run") + " failed.");
  }
  return "<tr><th scope=\"row\">" + Escape(row.name) + words + "</th>" + row.cells + "</tr>";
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

std::string TrendFindings(const std::vector<NightFinding>& findings) {
  if (findings.empty()) return "";
  std::vector<Row> rows;
  for (const NightFinding& finding : findings) {
    if (rows.size() < kMostTrendFindings || !finding.news.closed())
      rows.push_back(RowOfTrendFinding(finding));
  }
  const std::string more =
      rows.size() == findings.size()
          ? ""
          : "; " + Grouped(findings.size() - rows.size()) + " closed ones are left out";
  return "<section id=\"findings\"><h2>Findings</h2>" +
         Table({"Finding", "State", "Tests", "History"}, rows, "After the last night" + more) +
         "</section>";
}

std::string TrendGrid(std::span<const TrendNight> nights) {
  const size_t first = nights.size() - std::min(nights.size(), kMostColumns);
  std::string head = "<thead><tr><th scope=\"col\">Test</th>";
  for (const TrendNight& night : nights.subspan(first)) head += ColumnHeading(night);
  head += "</tr></thead>";
  const auto table = [&head](const std::vector<GridRow>& rows) {
    std::string html = R"(<div class="scroll nights" tabindex="0"><table>)" + head + "<tbody>";
    for (const GridRow& row : rows) html += RowHtml(row);
    return html + "</tbody></table></div>";
  };
  return "<p class=\"quiet\">✓ 3: all three runs passed. ✕ 1/3: one of three showed that finding. "
         "Grey: it is accepted. ?: no verdict. A vertical line means that the tested files have "
         "changed. Times are in UTC.</p>" +
         InParts(RowsOfGrid(nights, first), 50, table);
}

}  // namespace cleave
