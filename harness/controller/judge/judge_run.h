// The checks that every run of Cleave gets, whatever its workload and its promise.
#pragma once

#include "harness/controller/judge/judge.h"

namespace cleave {

/// Adds the results about lost keys and about crashes, if they have something to say. A user's
/// workload may remove keys on purpose.
void AddRunChecks(const History& history, Judgement* judgement, bool own_workload = false);

}  // namespace cleave
