// For tests: the project's Markdown pages.
#pragma once

#include <algorithm>
#include <filesystem>
#include <vector>

namespace cleave {

/// All pages in the checkout `root`, sorted, without those of npm's libraries.
inline std::vector<std::filesystem::path> ManualPages(const std::filesystem::path& root) {
  std::vector<std::filesystem::path> pages = {root / "README.md"};
  for (const char* folder :
       {".github", "docs", "checkers", "harness", "nemesis", "reports", "targets", "workloads"}) {
    for (std::filesystem::recursive_directory_iterator it(root / folder), end; it != end; ++it) {
      if (it->path().filename() == "node_modules") it.disable_recursion_pending();
      if (it->path().extension() == ".md") pages.push_back(it->path());
    }
  }
  std::sort(pages.begin(), pages.end());
  return pages;
}

}  // namespace cleave
