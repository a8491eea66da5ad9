// How a run tells a suite that its store lacks a kind of request.
#pragma once

namespace cleave {

/// In the data of the first check: a sentence on a kind of request that the store has never taken,
/// and has called unsupported or malformed.
inline constexpr char kRefusedRequests[] = "refused-requests";

}  // namespace cleave
