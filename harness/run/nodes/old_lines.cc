// See old_lines.h. The user's files are only read in streams, because they may be large.
#include "harness/run/nodes/old_lines.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <ranges>
#include <set>

#include "harness/base/format.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The walk is bounded, because the folder may be the user's home. It leaves out earlier runs.
void AddUserFiles(const fs::path& folder, bool only_logs, std::set<fs::path>* files) {
  int room = 50'000;
  std::error_code error, none;
  constexpr auto kOptions = fs::directory_options::skip_permission_denied;
  for (fs::recursive_directory_iterator at(folder, kOptions, error), end; at != end && --room > 0;
       at.increment(error)) {
    const std::string name = at->path().filename();
    if (at->is_directory(none)) {
      if (name == ".git" || name == "node_modules" || exists(at->path() / "harness.log", none))
        at.disable_recursion_pending();
    } else if ((!only_logs || name.contains(".log")) && at->is_regular_file(none)) {
      files->insert(*at);
    }
  }
}

/// The user's files that the node has changed, replaced or removed in its overlay.
std::set<fs::path> FilesChangedBy(const fs::path& disk) {
  std::set<fs::path> files;
  std::error_code error, none;
  const fs::path root = disk / kRootLayer;
  for (fs::recursive_directory_iterator at(root, error), end; at != end; at.increment(error)) {
    const fs::path real = "/" / at->path().lexically_relative(root);
    const fs::file_status stored = at->symlink_status(none);
    if (is_character_file(stored) && is_directory(real, none)) AddUserFiles(real, false, &files);
    if (!is_directory(stored) && is_regular_file(real, none)) files.insert(real);
  }
  return files;
}

struct CommonStart {
  uint64_t size = 0;      // of the whole lines that two files begin with
  bool is_whole = false;  // It is all of the old file.
};

CommonStart CommonStartOf(const fs::path& old, const fs::path& log) {
  std::ifstream ours(log), theirs(old);
  CommonStart common;
  uint64_t size = 0;
  for (std::istreambuf_iterator<char> a(ours), b(theirs), end; b != end; ++a, ++b) {
    if (a == end || *a != *b) return common;
    ++size;
    if (*b == '\n') common.size = size;
  }
  return {size, true};
}

auto LinesOfLog(std::string_view text) {
  const auto as_text = [](auto line) { return std::string_view(line); };
  return text | std::views::split('\n') | std::views::transform(as_text);
}

/// Marks the lines that the file has, unless it is binary.
void MarkOldLines(const fs::path& file, std::map<std::string, bool, std::less<>>* is_old) {
  std::ifstream in(file);
  std::string start(4096, '\0');
  start.resize(in.readsome(start.data(), std::ssize(start)));
  if (start.contains('\0')) return;
  in.seekg(0);
  for (std::string line; std::getline(in, line);) {
    const auto found = is_old->find(line);
    if (found != is_old->end() && !line.empty()) found->second = true;
  }
}

}  // namespace

void RemoveOldLines(const fs::path& disk, const fs::path& project,
                    std::vector<EndOfDataLog>* logs) {
  if (logs->empty()) return;
  std::set<fs::path> rewritten = FilesChangedBy(disk), sources = rewritten;
  if (!project.empty()) AddUserFiles(project, true, &sources);
  std::map<std::string, bool, std::less<>> is_old;
  std::map<fs::path, uint64_t> removed;  // bytes
  for (EndOfDataLog& log : *logs) {
    // Without its start, neither an old line nor a secret could be recognised.
    const size_t partial = log.begin > 0 ? std::min(log.text.find('\n'), log.text.size()) + 1 : 0;
    uint64_t old = 0;
    for (const fs::path& source : sources) {
      const CommonStart common = CommonStartOf(source, log.file);
      old = std::max(old, common.size);
      if (common.is_whole) rewritten.erase(source);
    }
    removed[log.file] = old;
    log.text.erase(0, std::max<uint64_t>(partial, old - std::min(old, log.begin)));
    for (const std::string_view line : LinesOfLog(log.text)) is_old.emplace(line, false);
  }
  for (const fs::path& file : rewritten) MarkOldLines(file, &is_old);
  for (EndOfDataLog& log : *logs) {
    const auto is_new = [&is_old](std::string_view line) { return !is_old.find(line)->second; };
    std::string text = LinesOfLog(log.text) | std::views::filter(is_new) |
                       std::views::join_with('\n') | std::ranges::to<std::string>();
    const uint64_t bytes = removed[log.file] + log.text.size() - text.size();
    if (bytes > 0) {
      text.insert(0, Format("[Cleave has left out {} bytes that your files had before the "
                            "run.]\n",
                            bytes));
    }
    log.text = std::move(text);
  }
}

}  // namespace cleave
