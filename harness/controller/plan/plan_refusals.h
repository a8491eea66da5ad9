// Fits a run to what its server turns out to refuse, once that is known: just before the first
// operation. Only stores that borrow a client are probed like that.
#pragma once

#include "harness/controller/plan/plan.h"
#include "harness/run/test.h"

namespace cleave {

/// The workload does without the refused functions. If the server gives a weaker isolation level,
/// the run is checked by what that promises, unless the user has named a promise. If nothing is
/// left, the setup fails. `plan` and `setup` must outlive the run.
void FitToRefusals(const Plan& plan, TestSetup* setup);

}  // namespace cleave
