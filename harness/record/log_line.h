// Reads the time, the level and the message of a log line. It knows the common forms, and no store:
// a JSON object, or text that has a time of day and perhaps a level near its beginning.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace cleave {

/// The level of a log line, or the kind of one of Cleave's own events. assets/logs.js has the same
/// order.
enum class LineKind : uint8_t {
  kDebug,
  kInfo,
  kWarning,
  kError,
  kPhase,
  kFault,
  kHeal,
  kLeader,
  kAccused
};

struct ParsedLogLine {
  std::optional<int64_t> stamp;  // nanoseconds since midnight, on the writer's clock
  int64_t resolution = 0;        // the stamp's last digit counts so many nanoseconds
  std::optional<LineKind> level;
  std::string text;  // without date and time; of JSON, the message and then the other fields
};

ParsedLogLine ParseLogLine(std::string_view line);

/// Whether the text may speak of an election or a change of leader.
bool MentionsLeadership(std::string_view text);

}  // namespace cleave
