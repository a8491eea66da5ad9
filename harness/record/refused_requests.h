// How a run tells a suite what its store has made of each kind of request.
#pragma once

namespace cleave {

/// In the data of the first check: a sentence on a kind of request that the store has never taken,
/// and has called unsupported or malformed.
inline constexpr char kRefusedRequests[] = "refused-requests";
/// In the same place: sentences on the requests with which the store has shown its promise.
inline constexpr char kShownRequests[] = "shown-requests";

}  // namespace cleave
