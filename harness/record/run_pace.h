// Where the time of a run went, and how many faults it struck: "pace" in results.json.
#pragma once

#include "harness/base/json.h"
#include "harness/history/history.h"
#include "harness/record/results.h"

namespace cleave {

struct PacePhase {
  const char *key, *words;
};

/// In the order of a run. They do not overlap. The last two are known only to the run itself.
inline constexpr PacePhase kPacePhases[] = {{"start", "starting the servers"},
                                            {"ballast", "writing ballast"},
                                            {"faults", "under faults"},
                                            {"outage", "waiting for the store after a fault"},
                                            {"calm", "serving between faults"},
                                            {"answers", "waiting for the last answers"},
                                            {"heal", "healing"},
                                            {"recovery", "recovery"},
                                            {"final", "final reads and writes"},
                                            {"stop", "stopping the servers"},
                                            {"judge", "judging"},
                                            {"report", "writing the report"}};

/// {"faults": N, "actions": N, "ms": {PHASE: MILLISECONDS}}. It counts what took effect. Null
/// unless the history is that of a run that came to its end.
Json PaceOfRun(const History& history, const Judgement& judgement);

}  // namespace cleave
