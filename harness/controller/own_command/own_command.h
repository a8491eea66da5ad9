// One of a user's shell lines: --setup, --run or --check. This class says how it starts, and
// records how each start has ended, both beside a server and for the target `directory`.
#pragma once

#include <map>
#include <span>

#include "harness/base/child_process.h"
#include "harness/record/recorded_assertion.h"
#include "harness/record/recorded_command.h"

namespace cleave {

/// Nanoseconds for --setup, for --check, and for the end of --run.
int64_t TimeForCommand(const TestOptions& options);

class OwnCommand {
 public:
  /// `line` is that of the role, with its placeholders filled in. `assertions` is a folder of
  /// AssertionFiles, which no other command uses meanwhile.
  OwnCommand(RecordedCommand::Role role, const TestOptions& options, std::string line,
             std::filesystem::path assertions);

  const std::string& line() const { return line_; }

  /// Begins a start. `variables` are the caller's and the store's.
  ChildOptions Begin(std::map<std::string, std::string> variables, int output, int error);
  /// Takes what the start has printed.
  void Take(std::string_view bytes);
  /// All of its processes are gone, and have reported these assertions.
  RecordedCommand End(ProcessEnding ending, bool stopped,
                      std::span<const RecordedAssertion> assertions);
  /// The last lines of the latest start, without secrets.
  std::string LastLines() const;

 private:
  const RecordedCommand::Role role_;
  const std::string line_, shown_line_;
  const std::filesystem::path folder_, assertions_, pipe_note_;
  ScopedFd nothing_;
  std::string printed_;  // the end of the output, as it came
  bool ended_ = false;
};

}  // namespace cleave
