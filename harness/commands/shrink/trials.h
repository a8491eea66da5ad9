// Runs scenarios. The search knows the store only through this interface.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/commands/shrink/scenario.h"

namespace cleave {

enum class TrialEnd : uint8_t {
  kFailed,  // with the anomaly in question
  kOther,   // invalid, but without it
  kValid,
  kUndecided,  // unknown or vacuous
  kError,      // the environment failed
  kStopped,    // by the budget or a signal
};

struct TrialResult {
  TrialEnd end = TrialEnd::kStopped;
  double seconds = 0;  // of the main phase until the anomaly, or else of all of it
};

class Trials {
 public:
  virtual ~Trials() = default;
  /// Whether `cleave test` accepts the scenario.
  virtual bool Possible(const Scenario& scenario) = 0;
  /// Runs all of them at once, and stops those that last until `deadline`.
  virtual std::vector<TrialResult> Run(const std::vector<const Scenario*>& batch,
                                       double deadline) = 0;
  /// Seconds since the beginning; infinite after a signal.
  virtual double Now() const = 0;
};

}  // namespace cleave
