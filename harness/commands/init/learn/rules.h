// Writes what the responses of an experiment mean, as "expect" and "answers" of a request.
#pragma once

#include "harness/commands/init/learn/value_place.h"

namespace cleave {

/// The evidence must have absences and stored writes.
void AddRulesOfRead(const ResponseEvidence& evidence, const SeenPlace& place, Json* read);
void AddRulesOfWrite(const ResponseEvidence& evidence, const SeenPlace& place, Json* write);

}  // namespace cleave
