// A mistake in the code of a user's workload. It ends a run, and is never a verdict on the store.
#pragma once

#include "harness/run/client.h"

namespace cleave {

/// The text begins with the user's file, and with its line if that is known.
class WorkloadError : public EnvironmentError {
 public:
  using EnvironmentError::EnvironmentError;
};

/// The "error_cause" in test.json after a WorkloadError.
inline constexpr char kWorkloadFailed[] = "workload";

}  // namespace cleave
