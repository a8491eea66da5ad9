// The nodes of a store and how they start, from which a draft gets "start" or "script", "ports"
// and "roles". All texts may have placeholders.
#pragma once

#include <set>
#include <span>

#include "harness/commands/init/draft.h"
#include "harness/commands/init/watch/program_kind.h"
#include "targets/described/start_script.h"

namespace cleave {

struct NodeLayout {
  int port = 0;  // of its clients
  std::vector<std::string> words = {};
  std::vector<std::string> variables = {};  // NAME=VALUE
  std::string folder = {};                  // "": that of the target file
  bool detaches = false;                    // the program ends, and leaves the server behind
  bool has_clients = true;
  ProgramKind kind = {};
  std::set<std::string> paths = {};  // those of its words that name a file or a folder that it uses
  std::set<int> own_ports = {};      // on which it listens
};

struct StoreLayout {
  std::vector<NodeLayout> nodes = {};
  std::optional<StartScript> script = {};  // starts the nodes, so the file lacks their words
  std::vector<std::string> setup = {};     // lines of a shell
  std::set<std::string> secrets = {};      // variables that each run needs
  std::set<int> inseparable = {};          // the ports of what may be several servers in one node
  std::set<std::filesystem::path> inputs = {};  // files that the command reads, and no server
  std::set<std::filesystem::path> made = {};    // by `script`, and by no server
  std::vector<std::string> notes = {};
  bool in_order = false;
  bool needs_dot_env = false;  // a variable is left out, because .env has it
  FirstOptions once = {};
};

/// A role takes consecutive nodes, so this moves those with clients together, and returns them.
std::span<NodeLayout> GroupNodesWithClients(std::vector<NodeLayout>* nodes);

/// Replaces what the draft says of the nodes.
void DraftStart(StoreLayout layout, Draft* draft);

}  // namespace cleave
