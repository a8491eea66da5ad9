// Decides whether a run may go on beyond its time limit, and with which faults: see
// nemesis/overtime/overtime.h.
#pragma once

#include <memory>

#include "harness/controller/plan/plan.h"
#include "harness/run/test.h"
#include "nemesis/nemesis.h"
#include "nemesis/overtime/overtime.h"

namespace cleave {

/// Call it when `setup` is otherwise complete. Returns nullptr if the run must end on time.
std::shared_ptr<Overtime> SetUpOvertime(const Plan& plan, Nemesis& nemesis, Cues* cues,
                                        TestSetup* setup);

}  // namespace cleave
