// Judges a run on a bucket for every promise that it can show. Each promise has a check of its own,
// so that a breach of one is not put to another: see harness/record/s3_promises.h.
#pragma once

#include <vector>

#include "checkers/checker.h"
#include "harness/record/request/test_options.h"

namespace cleave {

/// The first of `results` has judged the data. It may be replaced, and may get kShownRequests.
void AddS3Checks(const History& history, const TestOptions& test, const CheckOptions& options,
                 std::vector<CheckResult>* results);

}  // namespace cleave
