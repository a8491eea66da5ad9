// See new_lines.h.
#include "nemesis/schedules/new_lines.h"

namespace cleave {

NewLines::NewLines(const std::vector<std::filesystem::path>& folders) {
  for (const auto& folder : folders) logs_.try_emplace(folder, folder, "", ServerLogs::kAllFiles);
}

bool NewLines::Match(LogPattern& pattern, const std::filesystem::path& folder) {
  bool found = false;
  const auto take = [&](const ServerLogLine& line) { found = found || pattern.FoundIn(line.text); };
  for (auto& [path, logs] : logs_) {
    if (folder.empty() || path == folder) logs.Read(/*ended=*/false, take);
  }
  return found;
}

}  // namespace cleave
