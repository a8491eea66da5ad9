// What a running store says about its own way back from a fault. The controller decides which
// faults that refuses: see harness/plan/running/harm_to_store.h.
#pragma once

#include <cstdint>
#include <string>

#include "harness/base/safety_answer.h"

namespace cleave {

/// What a fault may do to a server.
enum class Upset : uint8_t {
  kCrash,     // SIGKILL
  kShutdown,  // SIGTERM, and SIGKILL if the server takes more than a few seconds
  kFailover,  // another server takes the lead
};

/// One server's answer for one upset.
struct StoreHarm {
  SafetyAnswer answer = SafetyAnswer::No();  // Yes says which of the user's data would be lost.
  std::string remedy = {};
  std::string folder = {};  // of the server's data; "" if it does not tell
};

}  // namespace cleave
