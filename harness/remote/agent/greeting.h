// The first thing that an agent says: what it is, and on which machine it runs.
#pragma once

#include "harness/base/json.h"

namespace cleave {

/// {"protocol", "version", "facts", "addresses"}. The addresses are those that others may reach.
Json AgentGreeting();

}  // namespace cleave
