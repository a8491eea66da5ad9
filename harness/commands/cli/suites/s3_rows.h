// A test of a store that speaks S3 tries five promises, unless it names a workload or a consistency
// model. Each promise gets a run of its own, so that a broken one does not hide the others.
#pragma once

#include "harness/commands/suite/suite.h"

namespace cleave {

bool AsksForS3Promises(const TestRequest& request);

/// Replaces each such test by one for each promise. The suite must have passed CheckSuiteRows.
void AddS3Promises(Suite* suite);

/// What `cleave test` does with such a request. Returns the exit code.
int TestS3Promises(const TestRequest& request);

}  // namespace cleave
