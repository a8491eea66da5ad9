// A search learns only from a run that the server refuses a workload, or large values. That run is
// no error.
#pragma once

#include <string>

#include "harness/commands/suite/results/night.h"

namespace cleave {

inline constexpr char kServerRefusesIt[] = "the server refuses it";

/// The workload that a search has chosen for this run, if the server has refused it; otherwise "".
std::string RefusedWorkloadOf(const NightRun& run);

/// The same as "workload=NAME", or "value-size=N" if the server took no write of that size.
std::string RefusedChoiceOf(const NightRun& run);

}  // namespace cleave
