// How a history shows a large value that did not come back whole: {"torn-value": "its parts"}.
#pragma once

namespace cleave {

inline constexpr const char* kTornValue = "torn-value";

}  // namespace cleave
