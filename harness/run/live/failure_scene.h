// What a test does for the person who must find the cause of its failure. harness/controller/scene
// implements it.
#pragma once

#include <string>

#include "harness/base/json.h"
#include "harness/run/asio.h"

namespace cleave {

struct TestOutcome;

class FailureScene {
 public:
  virtual ~FailureScene() = default;
  /// Takes the event of a crash that makes the run invalid. Returns whether the main phase ends.
  virtual bool Crashed(const Json& exit) = 0;
  /// The failure at which the test holds now; "" if it goes on. The test asks while no client
  /// works: before healing, and again before it stops the servers.
  virtual asio::awaitable<std::string> WhyHold(const TestOutcome& outcome) = 0;
  /// Waits until the user has looked, or until the outcome shows an interruption or an error.
  virtual asio::awaitable<void> Hold(std::string why, const TestOutcome& outcome) = 0;
};

}  // namespace cleave
