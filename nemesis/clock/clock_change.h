// The ways in which a clock goes wrong, as parameters of the fault "clock":
//   {"change": "jump", "ms": 500}                        ahead by 500 ms
//   {"change": "backwards", "ms": 500}                   behind by 500 ms
//   {"change": "strobe", "ms": 200, "period-ms": 10}     ahead for 10 ms, right for 10 ms, …
//   {"change": "drift", "ppm": -50000}                   loses 50 ms in each second
#pragma once

#include <string>
#include <vector>

#include "harness/run/fault.h"
#include "harness/run/faults/clock_shift.h"

namespace cleave {

/// "jump", "backwards", "strobe", "drift".
std::vector<std::string> ClockChanges();

/// Removes the parameters that describe the change, and returns them. What is left chooses the
/// nodes. The name of a change may also be given as "shape". Throws FaultError for parameters that
/// no change has.
Json TakeClockChange(Json* parameters);

/// Chooses what is not given: the change, and its figures. Times are between 4 ms and 4 minutes,
/// short ones as often as long ones. Throws FaultError for parameters that do not fit the change.
Json CompleteClockChange(Json change, Random& random);

/// `parameters` are complete. The shift's `begin` is left open.
ClockShift ClockShiftOf(const Json& parameters);

}  // namespace cleave
