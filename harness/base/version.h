// The version of this build.
#pragma once

#include <string_view>

namespace cleave {

/// "0.2.0+202612251430.1a2b3c4": the release, then the commit's time in UTC and its hash. Link
/// cleave_version.
const char* CleaveVersion();

/// What the compiler has optimised: "all", "hot" (the code that handles each event) or "nothing".
const char* CleaveOptimisation();
inline bool CleaveIsOptimised() { return std::string_view(CleaveOptimisation()) != "nothing"; }

}  // namespace cleave
