// The frame that all pages share: the content security policy, the style, and the bar at the top.
#pragma once

#include <filesystem>
#include <string>

namespace cleave {

/// The title is text. All other members are HTML, in which text from outside is already escaped.
struct Frame {
  std::string title;
  std::string navigation;  // links to the sections
  std::string body;
  std::string footer;
  /// The data for the script (see reports/README.md); "" for a page without a timeline.
  std::string data = {};
};

/// A link from the report in this directory to the page of its suite or search; "" if it has none.
std::string LinkToSuite(const std::filesystem::path& run);

/// Returns a complete page, which loads nothing.
std::string RenderFrame(const Frame& frame);

}  // namespace cleave
