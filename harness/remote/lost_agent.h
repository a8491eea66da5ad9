// How the error of a run begins if it lost an agent. test.json records only the text, and a later
// check must reach the same verdict.
#pragma once

namespace cleave {

inline constexpr const char* kLostAgent = "lost the agent of ";

}  // namespace cleave
