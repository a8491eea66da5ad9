// The checks that every run of Cleave gets, whatever its workload and its promise.
#pragma once

#include "harness/controller/judge.h"

namespace cleave {

/// Adds the results about lost keys and about crashes, if they have something to say.
void AddRunChecks(const History& history, Judgement* judgement);

}  // namespace cleave
