// What `init` prints after a trial that has failed, so that a long search shows its evidence.
#pragma once

#include "harness/commands/doctor/rehearsal.h"
#include "harness/commands/init/learn/restart_trial.h"

namespace cleave {

/// A later trial may mend the problem, so the user gets only a few lines of it.
void TellProblem(const Rehearsal& seen);

void TellComeback(Comeback seen);

}  // namespace cleave
