// Finds the progress that a command reports: lines of JSON in its log, {"rows": 500, "of": 2000}.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/base/json.h"
#include "harness/run/nodes/server_logs.h"

namespace cleave {

/// What the line says about the progress; nothing if it says something else.
std::optional<Json> ProgressIn(const std::string& line);

class ProgressLog {
 public:
  /// Begins at the present end of the log.
  explicit ProgressLog(const std::filesystem::path& file);
  /// The newest progress since the last call.
  std::optional<Json> Newest();

 private:
  ServerLogs log_;
};

}  // namespace cleave
