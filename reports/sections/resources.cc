// The section "Resources": the memory, descriptors and disk of each node.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/resource_samples.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {

std::string RenderResources(const ReportInput& input) {
  const Json& nodes = At(input.results.health, "resources");
  if (!nodes.is_object() || nodes.empty()) return "";
  const auto cell = [](const Json& amounts, std::string (*words)(uint64_t)) {
    const uint64_t last = CountAt(amounts, "last"), peak = CountAt(amounts, "peak");
    if (peak == 0) return std::string("–");
    return Span("mark", Format("{} → {}", words(CountAt(amounts, "first")), words(last))) +
           (words(peak) == words(last)
                ? ""
                : "<br>" + Span("quiet mark", Format("peak {}", words(peak))));
  };
  std::vector<Row> rows;
  for (const auto& [node, used] : nodes.items()) {
    rows.push_back({Format("<b>{}</b>", Escape(node)), cell(At(used, "memory"), ByteSize),
                    cell(At(used, "descriptors"), Grouped), cell(At(used, "disk"), ByteSize)});
  }
  std::sort(rows.begin(), rows.end());
  return Table({"Node", "Memory", "Descriptors", "Data directory"}, rows,
               "At the first operation → at the last. Memory leaves out mapped files and shared "
               "memory.");
}

}  // namespace cleave
