// The figures of the availability checker. For each node: the number of answers and the longest
// gap. For each fault: the time until something succeeded during it; for each fault and node: the
// time to the first error and to recovery. Unknown members are shown as they are.
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/selection.h"

namespace cleave {
namespace {

std::string Milliseconds(const Json& value) {
  if (!value.is_number()) return "–";
  return Escape(Duration(static_cast<int64_t>(value.get<double>() * 1e6)));
}

/// The time to the first ok operation during a fault. Results of older versions do not have it.
std::string FirstOk(const Json& fault) {
  if (!fault.contains("first-ok-ms")) return "–";
  const Json& first = fault.at("first-ok-ms");
  return first.is_null() ? Span("mark bad", "nothing") : Milliseconds(first);
}

/// A row for each fault, a column for each node: "first error → recovered".
std::string FaultTable(const Json& faults) {
  std::vector<std::string> nodes;
  for (const Json& fault : faults) {
    const Json& touched = At(fault, "nodes");
    if (!touched.is_object()) continue;
    for (const auto& [node, times] : touched.items()) {
      if (std::find(nodes.begin(), nodes.end(), node) == nodes.end()) nodes.push_back(node);
    }
  }
  std::sort(nodes.begin(), nodes.end());
  Row header = {"Fault", "At", "Writes down", "Succeeded after", "Any node"};
  header.insert(header.end(), nodes.begin(), nodes.end());
  std::vector<Row> rows;
  for (const Json& fault : faults) {
    if (rows.size() == kMostTableRows) break;
    const auto cell = [](const Json& times) {
      return Milliseconds(At(times, "first-error-ms")) + " → " +
             Milliseconds(At(times, "recovery-ms"));
    };
    const std::string name = TextAt(fault, "fault");
    Row row = {Span("chip " + Kind(name), name), Milliseconds(At(fault, "at-ms")),
               Milliseconds(At(fault, "write-gap-ms")), FirstOk(fault), cell(fault)};
    for (const std::string& node : nodes) row.push_back(cell(At(At(fault, "nodes"), node)));
    rows.push_back(std::move(row));
  }
  return Table(
      header, rows,
      "Writes down: the longest time without an acknowledged write. "
      "Succeeded after: time from injection to the first ok answer during the fault. Nodes: "
      "time from injection to the first error → time from heal to the first ok answer");
}

}  // namespace

std::string RenderAvailability(const ReportInput& input) {
  for (const Json& checker : ListAt(input.results, "checkers")) {
    if (TextAt(checker, "checker") != "availability") continue;
    Json data = At(checker, "data");
    if (data.is_null()) continue;
    const std::string reason = TextAt(checker, "reason");
    std::string html = reason.empty() ? "" : "<p>" + Escape(reason) + "</p>";
    std::string faults;
    if (!ListAt(data, "faults").empty()) {
      faults = RowsNote(data["faults"].size(), "the first ones. results.json has the others") +
               FaultTable(data["faults"]);
      data.erase("faults");
    }
    for (const char* held : {"asked-ms", "answers", "served-share", "latency-ms"}) {
      if (data.is_object()) data.erase(held);  // the section "What held" has them
    }
    return html + JsonToHtml(data, "Availability per node") + faults;
  }
  return "";
}

}  // namespace cleave
