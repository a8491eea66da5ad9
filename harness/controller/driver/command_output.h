// Writes what a user's commands print into the run's commands.log, without the known secrets. Each
// line has the seconds on the history's clock, and the command's option:
//
//   12.345 run: pgbench: error: client 0 aborted
#pragma once

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>

#include "harness/base/line_buffer.h"
#include "harness/record/recorded_command.h"

namespace cleave {

class CommandOutput {
 public:
  /// Beyond so many bytes, the file gets only the last lines of each start that has failed. Beyond
  /// twice as many, it gets nothing.
  static constexpr size_t kRoom = 4 << 20;

  explicit CommandOutput(const std::filesystem::path& file) : out_(file) {}

  /// One command runs at a time. Times are nanoseconds.
  void Begin(std::string option, int64_t time, const std::string& line);
  void Take(int64_t time, std::string_view bytes);
  void End(int64_t time, const RecordedCommand& end);
  /// The bytes that the file lacks.
  uint64_t dropped() const { return dropped_; }

 private:
  void TakeLine(int64_t time, std::string_view line);
  void Write(int64_t time, char separator, const std::string& text);

  std::ofstream out_;
  std::string option_;
  LineBuffer unread_;
  bool cut_ = false;       // The file lacks a part of the present output.
  bool too_long_ = false;  // The line that goes on now was written already.
  uint64_t written_ = 0, dropped_ = 0;
};

}  // namespace cleave
