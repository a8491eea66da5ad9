// See trend_grid.h.
#include "harness/suite/pages/trend_grid.h"

#include <algorithm>

#include "harness/base/words.h"
#include "harness/suite/pages/folding.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kMostColumns = 30, kMostEvents = 3;

struct GridRow {
  std::string name;
  std::string cells = {};
  std::vector<std::string> events = {};  // "Broke with 9c0d1e2."
  size_t settled = 0;                    // how many of them are about failures that were fixed
  TestPast past = {};
  size_t failures = 0, decided = 0;  // of the nights in the grid
  bool fails_now = false;
};

/// Adds the night to the row's past, and notes what it has changed.
void NoteEvent(const TestNight& night, GridRow& row) {
  const TestPast before = row.past;
  row.past.Add(night);
  const bool failed = !before.broke.start.empty(), fails = !row.past.broke.start.empty();
  if (failed == fails) return;
  const std::string when =
      night.build.Name().empty() ? "on " + night.start : "with " + night.build.Title();
  if (before.unfixed.failures == 0) row.settled = row.events.size();
  if (row.past.flaky) {
    row.events.resize(row.settled);  // A build may have been blamed for its first failure.
    row.events.emplace_back("Flaky: it both passes and fails.");
  } else if (fails) {
    const bool rebuilt = !ChangedParts(before.same_build.build, night.build).empty();
    row.events.push_back((rebuilt ? "Broke " : "Failed ") + when + ".");
  } else {
    row.events.push_back(before.IsFixedBy(night) ? "Fixed " + when + "."
                                                 : "Not seen " + when + ", which may be luck.");
  }
}

std::string GridCell(const TrendTest& test, const TestPast& past) {
  const TestNight& night = test.result;
  const std::vector<std::string> parts = ChangedParts(past.same_build.build, night.build);
  const char* style = night.failures == 0 ? (night.decided > 0 ? "valid" : "unknown")
                      : test.accepted     ? "known"
                                          : "invalid";
  std::string text = night.failures > 0
                         ? "✕ " + Grouped(night.failures) + "/" + Grouped(night.decided)
                     : night.decided > 0 ? "✓ " + Grouped(night.decided)
                                         : "?";
  std::string title = test.words + (parts.empty() ? "" : "\nChanged: " + Join(parts));
  const std::string address = test.link.empty() ? "" : " href=\"" + Escape(test.link) + "\"";
  return std::string(parts.empty() ? "<td>" : "<td class=\"rebuilt\">") + "<a class=\"badge " +
         style + "\"" + address + " title=\"" + Escape(title) + "\">" + text + "</a></td>";
}

std::vector<GridRow> RowsOfGrid(std::span<const TrendNight> nights, size_t first) {
  std::map<std::string, GridRow> by_name;
  for (const TrendNight& night : nights.subspan(first)) {
    for (const auto& [name, test] : night.tests) by_name.try_emplace(name, GridRow{name});
  }
  std::vector<GridRow> rows;
  for (auto& [name, row] : by_name) {
    for (size_t i = 0; i < nights.size(); ++i) {
      const auto found = nights[i].tests.find(name);
      if (found == nights[i].tests.end()) {
        if (i >= first) row.cells += "<td></td>";
        continue;
      }
      const TrendTest& test = found->second;
      if (i >= first) {
        row.cells += GridCell(test, row.past);
        row.failures += test.result.failures;
        row.decided += test.result.decided;
      }
      NoteEvent(test.result, row);
    }
    row.fails_now = !row.past.broke.start.empty();
    rows.push_back(std::move(row));
  }
  std::ranges::stable_sort(rows, std::greater(), [](const GridRow& row) {
    return std::pair(row.fails_now, row.failures);
  });
  return rows;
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
  const size_t skipped = row.events.size() - std::min(row.events.size(), kMostEvents);
  std::string words;
  for (const std::string& event : std::span(row.events).subspan(skipped)) {
    if (row.failures > 0) words += Span("quiet", event);
  }
  if (row.failures > 0) {
    words +=
        Span("quiet", Grouped(row.failures) + " of " + CountOf(row.decided, "run") + " failed.");
  }
  return "<tr><th scope=\"row\">" + Escape(row.name) + words + "</th>" + row.cells + "</tr>";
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
  return "<p class=\"quiet\">✓ 3: all three runs passed. ✕ 1/3: one of three failed. Grey: a known "
         "failure. ?: no verdict. A vertical line means that the tested code has changed. Times "
         "are "
         "in UTC.</p>" +
         InParts(RowsOfGrid(nights, first), 50, table);
}

}  // namespace cleave
