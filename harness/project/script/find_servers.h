// Tells the servers of a store from the other programs that listen, such as launchers and the
// daemons of build tools.
#pragma once

#include "harness/project/script/seen_program.h"

namespace cleave {

struct Listener {
  int program = 0, port = 0, process = 0;
};

struct FoundServers {
  std::vector<SeenServer> servers;  // in the order of their start
  std::set<int> daemons;            // programs with a random port that only tools have called
  bool may_be_launcher = false;     // a server would be one if another of its children listened
};

/// `wanted` are the ports that the user has named. With `has_all`, they are one of each server.
FoundServers FindServers(const SeenStart& seen, std::vector<Listener> listeners,
                         const std::vector<int>& wanted, bool has_all);

}  // namespace cleave
