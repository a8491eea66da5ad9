// Renders a comparison as a page. Bars show the numbers of a row to scale.
#include <algorithm>

#include "harness/base/words.h"
#include "reports/comparison/comparison.h"
#include "reports/frame.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// A bar whose length is a share of the cell's width.
std::string SizeBar(double share) {
  if (!(share >= 0)) return "";
  return "<svg class=\"bar\" viewBox=\"0 0 100 4\" preserveAspectRatio=\"none\" "
         "aria-hidden=\"true\"><rect width=\"" +
         std::to_string(std::clamp(static_cast<int>(share * 100 + 0.5), 1, 100)) +
         "\" height=\"4\"/></svg>";
}

std::string TableRow(const ComparedRow& row, size_t columns) {
  if (row.cells.empty()) {
    return "<tr class=\"group\"><th scope=\"rowgroup\" colspan=\"" + std::to_string(columns + 1) +
           "\"><span>" + Escape(row.label) + "</span></th></tr>";
  }
  double largest = 0;
  for (const double size : row.sizes) largest = std::max(largest, size);
  std::string html = "<tr><th scope=\"row\">" + Escape(row.label) + "</th>";
  for (size_t i = 0; i < row.cells.size(); ++i) {
    const bool bar = i < row.sizes.size() && largest > 0;
    html += row.best == i ? "<td class=\"best\">" : "<td>";
    html += (row.label == "verdict" ? VerdictBadge(row.cells[i]) : Escape(row.cells[i])) +
            (bar ? SizeBar(row.sizes[i] / largest) : "") + "</td>";
  }
  return html + "</tr>";
}

std::string FigureTable(const Comparison& comparison) {
  std::string html =
      "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"What held\"><table "
      "class=\"comparison\"><thead><tr><td></td>";
  for (const ComparedColumn& column : comparison.columns) {
    html += "<th scope=\"col\">";
    for (const std::string& part : column.title) html += "<span>" + Escape(part) + "</span>";
    html += "</th>";
  }
  html += "</tr></thead><tbody>";
  for (const ComparedRow& row : comparison.rows) html += TableRow(row, comparison.columns.size());
  return html + "</tbody></table></div>";
}

std::string RunTable(const Comparison& comparison, const std::vector<ComparedRun>& runs) {
  std::vector<Row> rows;
  for (const ComparedColumn& column : comparison.columns) {
    for (const size_t i : column.runs) {
      const ComparedRun& run = runs[i];
      const std::string name = Escape(run.name);
      rows.push_back(
          {Escape(Join(column.title)), Labelled("Seed", std::to_string(run.test.options.seed)),
           VerdictBadge(run.results.Word("not judged")),
           run.link.empty() ? name : "<a href=\"" + Escape(run.link) + "\">" + name + "</a>"});
    }
  }
  return AsCards(
      Table({"Column", "Seed", "Verdict", "Report"}, rows, "The runs that were compared"));
}

}  // namespace

std::string ComparisonPage(const Comparison& comparison, const std::vector<ComparedRun>& runs) {
  std::string titles, notes;
  for (const ComparedColumn& column : comparison.columns) {
    titles += (titles.empty() ? "" : " · ") + Join(column.title);
  }
  for (const std::string& note : comparison.notes) {
    notes += "<p class=\"note\">" + Escape(note) + "</p>";
  }
  Frame frame;
  frame.title = titles;
  frame.navigation = "<a href=\"#held\">What held</a><a href=\"#runs\">The runs</a>";
  frame.body =
      "<div class=\"banner\"><p class=\"what\">" + std::to_string(runs.size()) +
      " runs side by side</p><h1>" + Escape(titles) + "</h1>" +
      (comparison.same.empty() ? "" : "<p>All: " + Escape(Join(comparison.same, " · ")) + "</p>") +
      notes + "</div><section id=\"held\"><h2>What held</h2>" + FigureTable(comparison) +
      "<p class=\"quiet\">Availability: the share of the time in which any client got answers. "
      "Throughput: answers per second, which --rate caps. Downtime: a time in which no client got "
      "any answer; each fault counts with its "
      "longest, from its own beginning on. Write downtime: the same for acknowledged "
      "writes. "
      "Recovery time: from the end of the fault until every node had answered again. Latency: "
      "from a call to its answer; one in a hundred is slower than p99. The best figure of a row is "
      "bold, and bars compare its columns. One run may differ by chance.</p></section><section "
      "id=\"runs\"><h2>The runs</h2>" +
      RunTable(comparison, runs) + "</section>";
  frame.footer = "Written by <code>cleave compare</code>.";
  return RenderFrame(frame);
}

}  // namespace cleave
