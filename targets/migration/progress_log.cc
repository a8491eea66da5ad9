// See progress_log.h.
#include "targets/migration/progress_log.h"

namespace cleave {

std::optional<Json> ProgressIn(const std::string& line) {
  if (!line.starts_with("{")) return std::nullopt;
  const Json json = TryParseJson(line);
  if (!json.is_object() || !json.contains("rows") || !json["rows"].is_number()) return std::nullopt;
  Json progress;
  for (const char* member : {"rows", "of"}) {
    if (json.contains(member) && json[member].is_number()) progress[member] = json[member];
  }
  return progress;
}

ProgressLog::ProgressLog(const std::filesystem::path& file)
    : log_(file.parent_path(), file.filename(), ServerLogs::kNoOthers) {}

std::optional<Json> ProgressLog::Newest() {
  std::optional<Json> newest;
  log_.Read(/*ended=*/false, [&newest](const ServerLogLine& line) {
    if (auto progress = ProgressIn(line.text)) newest = std::move(progress);
  });
  return newest;
}

}  // namespace cleave
