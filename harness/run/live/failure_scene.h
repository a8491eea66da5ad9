// What a test does for the person who must find the cause of its failure. harness/controller/scene
// implements it.
#pragma once

#include <string>

#include "harness/run/run_part.h"

namespace cleave {

class FailureScene : public RunPart {
 public:
  /// The violation that the run has shown so far; "" if it has shown none, or if nobody would use
  /// the answer now. The test asks at the end of this phase, while no client works.
  virtual asio::awaitable<std::string> FindViolation(const TestOutcome& outcome,
                                                     RunPhase phase) = 0;
  /// Whether the run holds at a violation.
  virtual bool Holds() const = 0;
  /// Waits until the user has looked, or until the outcome shows an interruption or an error.
  virtual asio::awaitable<void> Hold(std::string why, const TestOutcome& outcome) = 0;
};

}  // namespace cleave
