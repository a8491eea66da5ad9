// See trend_grid.h.
#include "harness/commands/suite/pages/trend_grid.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/folding.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kMostColumns = 30;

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
  const std::string title =
      test.words + (parts.empty() ? "" : Format("\nChanged: {}", Join(parts)));
  const auto badge = [&](const std::string& style, const std::string& text) {
    return Format("<a class=\"badge {}\"{} title=\"{}\">{}</a>", style,
                  test.link.empty() ? "" : Format(" href=\"{}\"", Escape(test.link)), Escape(title),
                  Escape(text));
  };
  std::vector<std::string> badges;
  for (const bool accepted : {false, true}) {
    for (const auto& [stem, seen] : result.findings) {
      if (seen.ticket.empty() == accepted || badges.size() == kMostBadges) continue;
      badges.push_back(badge(accepted ? "known" : "invalid",
                             Format("✕ {} {}/{}", Shorten(seen.name, 24), Grouped(seen.runs),
                                    Grouped(std::max(seen.runs, night.decided)))));
    }
  }
  if (badges.empty()) {
    badges = {night.decided > 0 ? badge("valid", "✓ " + Grouped(night.decided))
                                : badge("unknown", "?")};
  }
  return Format("{}{}</td>", parts.empty() ? "<td>" : "<td class=\"rebuilt\">",
                Join(badges, "<br>"));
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

std::string ColumnHeading(const TrendNight& night) {
  const std::string day = Escape(night.label.substr(0, night.label.rfind(' ')).erase(0, 5));
  std::string html =
      Format("<th scope=\"col\">{}",
             night.link.empty() ? day : Format("<a href=\"{}\">{}</a>", Escape(night.link), day));
  // Without a commit, several stores have no common name.
  if (!night.builds.empty() && (night.builds.size() == 1 || !night.builds[0].commit.empty())) {
    const TestedBuild& build = night.builds[0];
    html += build.commit.empty() ? Span("subject", build.Name())
                                 : Format("<code>{}</code>{}", Escape(build.Name()),
                                          Span("subject", Shorten(build.subject, 60)));
  } else if (!night.builds.empty()) {
    html += Span("subject", CountOf(night.builds.size(), "build"));
  }
  return html + "</th>";
}

std::string RowHtml(const GridRow& row) {
  std::string words;
  if (row.failures > 0) {
    words += Span("quiet",
                  Format("{} of {} failed.", Grouped(row.failures), CountOf(row.decided, "run")));
  }
  return Format("<tr><th scope=\"row\">{}{}</th>{}</tr>", Escape(row.name), words, row.cells);
}

}  // namespace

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
  return Format(
      "<p class=\"quiet\">✓ 3: all three runs passed. ✕ 1/3: one of three showed that finding. "
      "Grey: it is accepted. ?: no verdict. A vertical line means that the tested files have "
      "changed. Times are in UTC.</p>{}",
      InParts(RowsOfGrid(nights, first), 50, table));
}

}  // namespace cleave
