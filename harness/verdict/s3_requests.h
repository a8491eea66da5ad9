// Tells a verdict in the requests and headers of S3, which its users know better than "cas".
#pragma once

#include "harness/history/history.h"
#include "harness/history/verdict.h"
#include "harness/record/request/test_options.h"

namespace cleave {

/// The anomalies of the data get a new first line, and the first check of the data may get
/// kRefusedRequests. The verdicts stay as they are.
void TellInS3Requests(const History& history, const TestOptions& options,
                      std::vector<CheckResult>* results);

}  // namespace cleave
