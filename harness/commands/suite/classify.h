// Decides what a run means for its night.
#pragma once

#include "harness/commands/suite/suite.h"

namespace cleave {

/// Sets the status, the causes, the sentence and the ticket from what the run's attempts showed.
void ClassifyRun(const Expectation& expectation, NightRun* run);

/// Whether the run failed only because nodes did not recover, while it shared the machine.
bool NeedsRepeatAlone(const NightRun& run);

/// Whether the run has no verdict only because it ended early, after an anomaly that is no failure.
bool NeedsFullLength(const NightRun& run);

}  // namespace cleave
