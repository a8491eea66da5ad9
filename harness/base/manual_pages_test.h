// For tests: the project's own files, and the Markdown pages among them.
#pragma once

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace cleave {

/// The files that git tracks in the checkout `root`, sorted. The others are its user's. A copy
/// without git cannot tell them apart, so there all files in the project's folders count.
inline std::vector<std::filesystem::path> ProjectFiles(const std::filesystem::path& root) {
  std::string command = "cd '";
  for (const char c : root.string()) command += c == '\'' ? "'\\''" : std::string(1, c);
  command +=
      "' && { [ -e .git ] && git ls-files -z || find README.md .github docs checkers harness"
      " nemesis reports targets workloads -name node_modules -prune -o -type f -print0; }";
  std::vector<std::filesystem::path> files;
  FILE* pipe = popen(command.c_str(), "r");
  if (pipe == nullptr) throw std::runtime_error("cannot list the files of " + root.string());
  std::string name;
  for (int c = fgetc(pipe); c != EOF; c = fgetc(pipe)) {
    if (c == 0) {
      files.push_back(root / std::exchange(name, ""));
    } else {
      name += static_cast<char>(c);
    }
  }
  pclose(pipe);
  std::erase_if(files, [](const auto& file) { return !exists(file); });
  if (files.empty()) throw std::runtime_error(root.string() + " has no files of the project");
  std::sort(files.begin(), files.end());
  return files;
}

inline std::vector<std::filesystem::path> ManualPages(const std::filesystem::path& root) {
  std::vector<std::filesystem::path> pages = ProjectFiles(root);
  std::erase_if(pages, [](const auto& file) { return file.extension() != ".md"; });
  return pages;
}

}  // namespace cleave
