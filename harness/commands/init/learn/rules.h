// Writes what the responses of an experiment mean, as "expect" and "answers" of a request.
#pragma once

#include "harness/commands/init/learn/value_place.h"

namespace cleave {

/// The evidence must have absences and stored writes.
void AddRulesOfRead(const ResponseEvidence& evidence, const SeenPlace& place, Json* read);
void AddRulesOfWrite(const ResponseEvidence& evidence, const SeenPlace& place, Json* write);

/// Of the evidence, `stored` has the calls that have set a value, `never_seen` those that met
/// another value, and `absences` those that met no key. Returns false if no rule tells a mismatch
/// from a success.
bool AddRulesOfCas(const ResponseEvidence& evidence, Json* cas);

}  // namespace cleave
