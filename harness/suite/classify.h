// Decides what a run means for its night.
#pragma once

#include "harness/suite/suite.h"

namespace cleave {

/// Sets the status, the causes, the sentence and the ticket from what the run's attempts showed.
void ClassifyRun(const Expectation& expectation, NightRun* run);

/// Whether the run failed only because nodes did not recover, while it shared the machine.
bool NeedsRepeatAlone(const NightRun& run);

}  // namespace cleave
