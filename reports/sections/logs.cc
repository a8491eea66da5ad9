// The section "Node logs": the last lines of every node's logs, with links to the complete files.
#include <fstream>

#include "harness/run/nodes/private_files.h"
#include "harness/run/nodes/published_logs.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxFiles = 64, kMaxLines = 200;
constexpr uint64_t kMaxBytes = 48 << 10;  // read from the end of a file

std::vector<fs::path> LogsOf(const fs::path& directory) {
  std::vector<fs::path> files;
  std::error_code error;
  auto it = fs::recursive_directory_iterator(directory, error);
  for (; !error && it != fs::recursive_directory_iterator(); it.increment(error)) {
    std::error_code ignored;
    if (it->path().extension() == ".log" && it->is_regular_file(ignored))
      files.push_back(it->path());
  }
  std::sort(files.begin(), files.end());
  return files;
}

std::string Tail(const fs::path& file, uint64_t size) {
  std::ifstream in(file, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(size > kMaxBytes ? size - kMaxBytes : 0));
  std::string text(std::min(size, kMaxBytes), '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(in.gcount());
  size_t start = text.size();
  for (size_t lines = 0; start > 0; --start) {
    if (text[start - 1] == '\n' && start < text.size() && ++lines == kMaxLines) break;
  }
  return text.substr(start);
}

/// A log of the data directory has the name that its server used.
std::string TitleOfLog(const fs::path& nodes, const fs::path& file) {
  const fs::path name = file.lexically_relative(nodes), node = *name.begin();
  const fs::path folder = *std::next(name.begin(), name.has_parent_path());
  if (folder != kLogsOfData && folder != "data") return name;
  const fs::path stored = name.lexically_relative(node / folder);
  const std::optional<ViewRecord> view = ViewRecord::Read(nodes / node);
  if (!view) return node / "data" / stored;
  return node.string() + ": " + view->NameOfStored(stored);
}

}  // namespace

std::string RenderLogs(const ReportInput& input) {
  if (input.run_directory.empty()) return "";
  const std::vector<fs::path> files = LogsOf(input.run_directory / "nodes");
  std::string html;
  for (size_t i = 0; i < files.size() && i < kMaxFiles; ++i) {
    std::error_code error;
    const uint64_t size = fs::file_size(files[i], error);
    if (error) continue;
    const fs::path name = files[i].lexically_relative(input.run_directory);
    const std::string tail = Tail(files[i], size);
    html += "<details class=\"log\"><summary><b>" +
            Escape(TitleOfLog(input.run_directory / "nodes", files[i])) +
            "</b> <span class=\"quiet\">" + Grouped((size + 1023) / 1024) +
            " KiB</span></summary><p><a href=\"" + RelativeLink(name) +
            "\">Open the file</a>. Its last lines:</p>" +
            "<pre tabindex=\"0\" aria-label=\"Last lines of the log\">" +
            (tail.empty() ? "(empty)" : Escape(tail)) + "</pre></details>";
  }
  if (files.size() > kMaxFiles) {
    html +=
        "<p class=\"quiet\">and " + Grouped(files.size() - kMaxFiles) + " more files in nodes/</p>";
  }
  return html;
}

}  // namespace cleave
