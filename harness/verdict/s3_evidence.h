// A promise is kept only if the store was seen to keep it. These rules say what a run without
// anomalies has seen, and make its result unknown if that is too little.
#pragma once

#include "harness/history/verdict.h"
#include "harness/verdict/s3_answers.h"

namespace cleave {

/// The store must have decided a race. Single PUTs and uploads in parts take other paths through a
/// store, so each needs its own. Sets kShownRequests.
void DemandRaces(const History& history, const S3Answers& answers, CheckResult* result);

/// S3 hides an absent object behind 403 from some accounts. This does not apply under faults,
/// because a server that starts may deny anything.
void DoubtDeniedGets(const History& history, const S3Answers& answers, CheckResult* result);

/// A sentence on the uploads in parts, or on why there were none.
std::string WordsOfUploads(const History& history, const S3Answers& answers);

}  // namespace cleave
