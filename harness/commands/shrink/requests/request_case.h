// The ways in which the shrinker plays the requests of a scope again.
#pragma once

#include "harness/commands/shrink/scenario.h"
#include "workloads/own/api/requests.h"

namespace cleave {

/// The requests of one scope, and the faults during which they are sent.
struct RequestCase {
  ApiRequests requests;
  Scenario scenario;
  bool timed = false;  // otherwise each request follows the answer to the last
};

/// Lists of requests that may repeat an anomaly in one run with these faults.
struct RequestWay {
  std::vector<ApiRequests> lists;
  RequestCase common;  // without requests
};

/// The most reliable way comes first: no faults, then one fault of each kind that takes turns with
/// the requests, and then the original times. There are at most `width` lists in a way, unless
/// there are more scopes.
std::vector<RequestWay> WaysToRepeat(const std::vector<ApiRequests>& scopes, const Scenario& whole,
                                     size_t width);

/// Cuts off the time before the first and after the last thing that happens.
RequestCase Tightened(RequestCase one);

/// The requests as {"text": …}, with a {"note": …} for each fault and pause between them.
Json StepsOfCase(const RequestCase& one);

}  // namespace cleave
