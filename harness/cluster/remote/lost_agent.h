// How the error of a run begins if it lost an agent.
#pragma once

namespace cleave {

inline constexpr const char* kLostAgent = "lost the agent of ";

}  // namespace cleave
