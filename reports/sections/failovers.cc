// The section "Failovers": how long each one took, and what it lost.
#include "reports/sections/failovers.h"

#include "harness/base/format.h"
#include "reports/run_figures.h"
#include "reports/sections.h"
#include "reports/selection.h"

namespace cleave {

Json WithoutAmbiguousFigures(const Json& row) {
  Json sure = row;
  for (const Json& key : ListAt(row, "ambiguous")) {
    if (key.is_string()) sure[key.get<std::string>()] = nullptr;
  }
  return sure;
}

Row FailoverCells(const Json& stored) {
  const Json row = WithoutAmbiguousFigures(stored);
  const auto time = [&row](std::string_view key) {
    return At(row, key).is_number() ? ShortTime(At(row, key).get<double>()) : "–";
  };
  const std::string from = TextAt(row, "from"), to = TextAt(row, "to");
  std::string leader = !to.empty() ? Format("{} → {}", from, to) : from.empty() ? "–" : from;
  if (row.contains("group")) leader = Format("{}: {}", TextAt(row, "group"), leader);
  std::string lost = At(row, "lost").is_number() ? Grouped(CountAt(row, "lost")) : "–";
  if (CountAt(row, "lost") > 1) lost += Format(" in {}", time("lost-ms"));
  const Json& both = At(row, "two-leaders-ms");
  const bool unfinished = At(row, "unfinished") == true && At(row, "writes-down-ms").is_number();
  std::string down = (unfinished ? "> " : "") + time("writes-down-ms");
  if (At(row, "before-healing-ms").is_number())
    down = Format("{}; healed: {}", time("before-healing-ms"), down);
  return {TextAt(row, "cause"),
          leader,
          down,
          time("reads-down-ms"),
          lost,
          both == 0 ? "no" : (both.is_number() ? "for " : "") + time("two-leaders-ms"),
          time("back-ms")};
}

std::string ChangedTimersNote(const Json& data) {
  std::string note;
  for (const Json& timer : ListAt(data, "changed-timers")) {
    if (!timer.is_string()) continue;
    note += (note.empty() ? "measured with " : ", ") + timer.get<std::string>();
  }
  return note;
}

std::string RenderFailovers(const ReportInput& input) {
  // Only --failovers keeps the faults apart. Otherwise the table of faults has the outages.
  if (!input.test || input.test->options.failovers == 0) return "";
  const Json& all = ListAt(FailoverData(input.results), "rows");
  std::vector<Row> rows;
  for (size_t i = 0; i < all.size() && i < kMostTableRows; ++i) {
    Row& row = rows.emplace_back(FailoverCells(all[i]));
    for (std::string& cell : row) cell = &cell == row.data() ? Escape(cell) : Span("mark", cell);
  }
  if (rows.empty()) return "";
  const std::string timers = ChangedTimersNote(FailoverData(input.results));
  const std::string html =
      timers.empty() ? "" : Format("<p>These figures were {}.</p>", Escape(timers));
  return Format(
      "{}{}{}<p class=\"quiet\">Writes down: the longest time without an acknowledged write, from "
      "the start of the injection. Healed: a longer outage came after the end of the fault. Reads "
      "down: no operation succeeded at all. Back after: from the end of the fault. A single node "
      "under Leader: no successor was seen. A dash: unknown, or the faults were too close together "
      "to tell their effects apart.</p>",
      html, RowsNote(all.size(), "the first ones. results.json has the others"),
      Table({"Cause", "Leader", "Writes down", "Reads down", "Acknowledged writes lost",
             "Two leaders took writes", "Old leader back after"},
            rows, "What each failover cost"));
}

}  // namespace cleave
