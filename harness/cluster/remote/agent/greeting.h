// The first thing that an agent says: what it is, and on which machine it runs.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// {"protocol", "version", "facts", "addresses": OuterAddresses, "interfaces": the addresses of
/// each, "listening": [[address, port], …] as in ListedSocket}.
Json AgentGreeting();

/// This machine's addresses, without those of loopback and link-local ones.
std::vector<std::string> OuterAddresses();

}  // namespace cleave
