// The rounds of a storm of leaders as a recorded schedule holds them. A round has only the members
// that differ from LeaderRound's defaults. So a new step needs a default that turns it off, and
// then leaves all recorded rounds as they were.
#pragma once

#include "harness/base/json.h"
#include "nemesis/leaders/round.h"

namespace cleave {

Json ToJson(const DrawnRounds& rounds);
/// Null has no rounds. Throws UsageError for the first mistake.
DrawnRounds ReadDrawnRounds(const Json& list);

}  // namespace cleave
