// Which clocks of a run Cleave can change: those of the clients, and the rate of all.
#pragma once

#include "harness/base/status.h"
#include "harness/plan/plan.h"

namespace cleave {

/// Throws UsageError if --nemesis or the schedule asks for them, and they are impossible. A
/// sequence then skews only the servers.
bool HasClientClocks(const Plan& plan);

/// Whether the nodes' time can run faster in this plan, on a machine that has the means.
Status CheckFasterTime(const Plan& plan);
/// Whether the run has a use for that.
bool WantsFasterTime(const Plan& plan);
/// Whether it gets it on this machine. See WhyMachineLacks for the first call.
bool HasFasterTime(const Plan& plan);
/// Throws UsageError if --time-rate is impossible.
void RequireTimeRate(const Plan& plan);

}  // namespace cleave
