// The version of this build.
#pragma once

namespace cleave {

/// "0.2.0+202612251430.1a2b3c4": the release, then the commit's time in UTC and its hash. Link
/// cleave_version.
const char* CleaveVersion();

}  // namespace cleave
