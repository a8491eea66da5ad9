// Tells a verdict in the requests and headers of S3, which its users know better than "cas".
#pragma once

#include "harness/history/history.h"
#include "harness/history/verdict.h"
#include "harness/run/test_options.h"

namespace cleave {

/// `result` has judged the data. Its anomalies get a new first line, and its data may get
/// kRefusedRequests. The verdict stays as it is.
void TellInS3Requests(const History& history, const TestOptions& options, CheckResult* result);

}  // namespace cleave
