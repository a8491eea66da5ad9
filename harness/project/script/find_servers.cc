// See find_servers.h.
#include "harness/project/script/find_servers.h"

#include <algorithm>

namespace cleave {
namespace {

/// Each listener joins the outermost program above it that listens too.
std::vector<SeenServer> FoldListeners(const SeenStart& seen,
                                      const std::vector<Listener>& listeners) {
  std::vector<SeenServer> servers;
  for (const Listener& listener : listeners) {
    auto server = std::ranges::find_if(servers, [&](const SeenServer& one) {
      return seen.Descends(listener.program, one.program);
    });
    if (server == servers.end()) server = servers.insert(server, SeenServer{listener.program});
    server->ports.insert(listener.port);
    server->processes.insert(listener.process);
  }
  return servers;
}

bool HasAnyPort(const SeenServer& server, const auto& ports) {
  return std::ranges::find_first_of(server.ports, ports) != server.ports.end();
}

/// Whether the children of a program are the servers, and it only controls them.
bool AreLaunched(const SeenStart& seen, const std::vector<SeenServer>& children,
                 const std::vector<int>& wanted, bool has_all) {
  std::set<std::filesystem::path> programs;
  size_t named = 0, with_chosen_port = 0;
  for (const SeenServer& child : children) {
    if (!HasAnyPort(child, seen.chosen_ports)) continue;
    ++with_chosen_port;
    named += HasAnyPort(child, wanted) ? 1 : 0;
    programs.insert(seen.programs[child.program].executable);
  }
  return has_all ? named > 1 : programs.size() < with_chosen_port;
}

}  // namespace

FoundServers FindServers(const SeenStart& seen, std::vector<Listener> listeners,
                         const std::vector<int>& wanted, bool has_all) {
  std::ranges::stable_sort(listeners, {}, &Listener::program);  // Ancestors come first.
  FoundServers found;
  std::set<int> programs;
  for (const Listener& listener : listeners) programs.insert(listener.program);
  for (const int program : programs) {
    SeenServer own = {program};
    std::vector<Listener> below;
    for (const Listener& listener : listeners) {
      if (listener.program == program) {
        own.ports.insert(listener.port);
      } else if (seen.Descends(listener.program, program)) {
        below.push_back(listener);
      }
    }
    if (below.empty() || HasAnyPort(own, wanted)) continue;
    // A build tool with a random port may run the server as its child.
    if (!HasAnyPort(own, seen.chosen_ports) ||
        AreLaunched(seen, FoldListeners(seen, below), wanted, has_all)) {
      std::erase_if(listeners, [&](const Listener& one) { return one.program == program; });
    } else {
      found.may_be_launcher = true;
    }
  }
  const std::vector<SeenServer> all = FoldListeners(seen, listeners);
  for (const SeenServer& server : all) {
    bool by_server = false, by_tool = false;
    for (int i = 0; i < std::ssize(seen.programs); ++i) {
      if (!HasAnyPort(server, seen.programs[i].called) || seen.Descends(i, server.program))
        continue;
      const bool serves = std::ranges::any_of(all, [&](const SeenServer& one) {
        return seen.Descends(i, one.program) && HasAnyPort(one, seen.chosen_ports);
      });
      (serves ? by_server : by_tool) = true;
    }
    if (by_server || HasAnyPort(server, seen.chosen_ports)) {
      found.servers.push_back(server);
    } else if (by_tool) {
      found.daemons.insert(server.program);
    }
  }
  // A script forks its servers in order, but they race to execute their programs.
  std::ranges::sort(found.servers, {}, [&seen](const SeenServer& server) {
    return std::pair(seen.programs[server.program].line, *server.processes.begin());
  });
  return found;
}

}  // namespace cleave
