// Keeps pages of thousands of items usable: a browser does not lay out what is folded.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "harness/base/format.h"
#include "reports/html.h"

namespace cleave {

/// The script of the frame shows it, and hides the rows and failures that lack the typed words.
inline constexpr char kFilterOfTests[] =
    R"(<input type="search" id="filter" hidden autocomplete="off" aria-label="Filter the tests")"
    R"( placeholder="Filter by name, result or anomaly">)";

/// `summary` is text, and `body` is HTML.
inline std::string Fold(const std::string& summary, const std::string& body,
                        const std::string& style = "") {
  return Format("{}<summary>{}</summary>{}</details>",
                style.empty() ? "<details>" : Format("<details class=\"{}\">", style),
                Escape(summary), body);
}

/// Shows the first `open` items, and folds the others in parts. `render` makes the HTML of a part.
template <class Item, class Render>
std::string InParts(const std::vector<Item>& items, size_t open, const Render& render) {
  constexpr size_t kPart = 500;
  std::string html;
  for (size_t begin = 0, end = 0; begin < items.size(); begin = end) {
    end = std::min(items.size(), begin == 0 ? open : begin + kPart);
    const std::string part = render(std::vector<Item>(items.data() + begin, items.data() + end));
    const std::string title = Format("Tests {} to {}", Grouped(begin + 1), Grouped(end));
    html += begin == 0 ? part : Fold(title, part, "part");
  }
  return html;
}

/// A table with a row for each test.
inline std::string TableOfTests(const Row& header, const std::vector<Row>& rows,
                                const std::string& caption) {
  return InParts(rows, 50,
                 [&](const std::vector<Row>& part) { return TableOfKnown(header, part, caption); });
}

}  // namespace cleave
