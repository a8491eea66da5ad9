// A store that a JSON file describes: how it is started, asked and stopped, and which data types
// its clients support. docs/target-files.md documents the file.
#pragma once

#include <signal.h>

#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/suggest.h"
#include "harness/run/nodes/private_files.h"
#include "harness/run/target.h"
#include "targets/described/access/connect_key.h"
#include "targets/described/borrowed/client_url.h"
#include "targets/described/described_groups.h"
#include "targets/described/facts/fact_source.h"
#include "targets/described/placeholders.h"
#include "targets/described/requests/client_table.h"
#include "targets/described/start_script.h"
#include "targets/described/templates.h"

namespace cleave {

/// Something is wrong with the file. The message names the file, the field, what is expected and
/// what is there.
using DescriptionError = UsageError;

inline constexpr std::chrono::milliseconds kUsualProbeTimeout{900};

/// The command of a node's first start, and that of all later ones.
struct StartCommand {
  Command first, later;
};

struct UserDescription {
  std::filesystem::path file;  // an absolute path
  Json json;                   // the whole file
  std::string name, summary;
  std::vector<Offer> offers;
  std::string promises = "linearizable";
  int nodes = 0;                     // the only allowed number of nodes; 0: any
  std::map<std::string, int> ports;  // by the name of their placeholder
  std::string peer = "{ip}";         // how {peers} and {others} write one node
  std::string separator = ",";       // what {peers} and {others} put between two nodes
  std::vector<TargetFlag> settings;  // each with its values; the default is first
  std::vector<NodeRole> roles;       // empty: all nodes do the same
  std::map<std::string, std::string> environment;  // of every command
  Command install, check, client;
  std::optional<Command> shared_client;  // the words of each client, if one process serves all
  std::vector<StartCommand> starts;  // one for all nodes, or one for each
  Command start;                     // all words of `starts`; empty: Cleave starts no server
  NodeProbe version, stop, ready, leader;
  ClientTable table;                  // instead of `client`
  std::optional<ClientUrl> borrowed;  // instead of `client`
  Command replace;                    // starts a server whose disk is new; empty: impossible
  std::string hint;                   // what to do when `check` fails
  std::vector<std::string> packages;  // Debian packages for `cleave install`
  int stop_signal = SIGTERM;  // used when there is no `stop`
  std::string log = "server.log";
  bool not_root = false;  // the server refuses to run as root
  std::vector<ExpectedExit> exits;
  std::vector<ExpectedExit> outsider_exits;  // those with "member": false
  std::vector<std::string> failures;  // see Program
  std::vector<std::string> conda;     // packages of conda-forge for `cleave install`
  NodeProbe setup;                    // runs once, when all nodes are up
  NodeProbe cleanup;                  // removes the keys of a run from a running store
  NodeProbe up;                       // the probe that `setup` waits for; default: `ready`
  std::map<std::string, int> port_steps;  // by how much a port grows from node to node
  std::map<std::string, std::vector<int>> port_lists;  // the port of each node
  std::vector<FileTemplate> files;
  std::vector<FileTemplate> copies;       // of "copy"; they have no placeholder
  bool localhost = false;                 // the nodes find each other there
  bool replace_is_start = false;          // "replace" is true
  std::optional<int64_t> start_in_order;  // the first node's lead, in nanoseconds
  std::map<std::string, bool> from_setup;  // the values that `setup` prints; true: a secret
  NodeProbe after_start;
  bool private_tmp = false;
  std::optional<PrivateFiles> private_files;
  std::optional<StartScript> script;  // `starts` and `setup` then have its launchers
  bool clients_see_node_files = false;
  int64_t start_timeout = 0;  // see TargetInfo
  std::chrono::milliseconds probe_timeout = kUsualProbeTimeout;
  std::chrono::milliseconds stop_timeout{0};  // 0: whoever stops the server decides
  bool consensus_terms = false;
  bool stop_before_leave = false;
  std::vector<std::string> survives, avoid, variants;  // see TargetInfo
  std::vector<StoreAction> actions;
  std::map<std::string, NodeProbe> action_commands;  // by FieldOfAction
  NodeProbe dump;                                    // of the audit, unless that is a command
  std::vector<FactSource> facts;
  DescribedGroups groups;
  ConnectKey connect;
  bool leaderless = false;       // "leader" is false
  int64_t nemesis_interval = 0;  // see TargetInfo
  std::string url;               // by which other programs reach a node
  std::map<std::string, std::string> effects;  // see TargetTraits, also for the next two
  int64_t lease = 0, max_lag = 0;
  std::vector<std::string> given;   // placeholders whose values come by DescribedStore::Connect
  bool setup_before_start = false;  // in Target::BeforeFirstStart

  bool HasUp() const { return !up.empty(); }
  bool HasLeader() const { return !leader.empty(); }
  /// All that the file has, with the functions of `table`.
  std::vector<const NodeProbe*> Probes() const;
  /// The texts with placeholders that the clients need.
  Command NeedsOfClients() const;
  const StartCommand& StartOf(size_t index) const {
    return starts.at(starts.size() > 1 ? index : 0);
  }
  const Command& ReplaceOf(size_t index) const {
    return replace_is_start ? StartOf(index).later : replace;
  }
  /// The port with this name of the node at `index`, which counts from 0.
  int PortOf(const std::string& port, size_t index) const {
    // With --connect, there may be more servers than the list has.
    const auto list = port_lists.find(port);
    if (list != port_lists.end()) return list->second[index % list->second.size()];
    const int step = port_steps.contains(port) ? port_steps.at(port) : 0;
    return ports.at(port) + step * static_cast<int>(index);
  }
};

/// The names of all fields, and of the placeholders that are always available.
const std::vector<std::string>& UserDescriptionFields();
const std::vector<std::string>& UserPlaceholders();

/// Throws DescriptionError. For an unknown field, the message suggests the most similar field.
UserDescription ReadUserDescription(const std::filesystem::path& file);
/// The same for a content without "when", which stands for the file or for a part of it.
UserDescription DescriptionOfJson(const std::filesystem::path& file, const Json& content,
                                  const std::vector<std::string>& given = {});

}  // namespace cleave
