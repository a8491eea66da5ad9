// What the judges of a user's commands read from the marks of a history.
#pragma once

#include "harness/record/recorded_command.h"

namespace cleave {

using MarkedEnds = std::vector<MarkedCommand>;

MarkedEnds EndsOfRole(const History& history, RecordedCommand::Role role);
/// Where the first assertion of a command failed; kNever if none did. That ends the run.
Position FirstFailedAssertion(const History& history);
/// ": " and the last line that it has printed, or "".
std::string LastWords(const RecordedCommand& end);
/// "at 3.2 s it exited with 1: no route to host"
std::string WhenAndHow(const MarkedCommand& end);

/// Whether a fault explains why a start of --run has failed.
struct FaultBehindEnd {
  enum Explains : uint8_t { kNo, kPerhaps, kYes };

  const FaultSpan* fault = nullptr;  // the last one before the end; nullptr if there is none
  Explains explains = kNo;
  std::string why_not = {};  // a clause, unless it is kYes
};
FaultBehindEnd FindFaultBehind(const History& history, const MarkedEnds& runs,
                               const MarkedCommand& end);

}  // namespace cleave
