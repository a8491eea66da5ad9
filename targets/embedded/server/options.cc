// Parsing the command line of cleave-node.
#include "targets/embedded/server/options.h"

#include <charconv>
#include <chrono>

#include "harness/base/words.h"
#include "targets/embedded/protocols.h"

namespace cleave::embedded {
namespace {

uint64_t Number(const std::string& option, const std::string& text, uint64_t low, uint64_t high) {
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < low || value > high) {
    throw UsageError(option + " " + text + ": not a number from " + std::to_string(low) + " to " +
                     std::to_string(high));
  }
  return value;
}

Endpoint ParseEndpoint(const std::string& option, const std::string& text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0) {
    throw UsageError(option + " " + text + ": not ADDRESS:PORT");
  }
  std::string address = text.substr(0, colon);
  if (address.size() > 2 && address.front() == '[' && address.back() == ']') {
    address = address.substr(1, address.size() - 2);
  }
  return {address, static_cast<uint16_t>(Number(option, text.substr(colon + 1), 0, 65535))};
}

void ParseCluster(const std::string& text, ServerOptions& options) {
  std::istringstream parts(text);
  for (std::string part; std::getline(parts, part, ',');) {
    const size_t equals = part.find('=');
    if (equals == std::string::npos || equals == 0) {
      throw UsageError("--cluster " + part + ": not NAME=ADDRESS:PORT");
    }
    options.node.names.push_back(part.substr(0, equals));
    options.peers.push_back(ParseEndpoint("--cluster", part.substr(equals + 1)));
  }
}

int64_t WallClock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::string Row(std::string_view name, std::string_view text) {
  const size_t space = name.size() < 23 ? 23 - name.size() : 1;
  return "    " + std::string(name) + std::string(space, ' ') + std::string(text) + "\n";
}

std::string BugList(const ProtocolInfo& protocol) {
  std::string out;
  for (const BugInfo& bug : protocol.bugs) out += Row(bug.name, bug.summary);
  return out;
}

const ProtocolInfo* ChooseProtocol(const std::string& name) {
  const ProtocolInfo* protocol = FindProtocol(name);
  if (protocol != nullptr) return protocol;
  std::vector<std::string> names;
  for (const ProtocolInfo& known : Protocols()) names.push_back(known.name);
  throw UsageError("--protocol " + name + ": unknown; there are " + Join(names));
}

/// Takes an option of the protocol. Returns false if it has none of this name.
bool TakeSetting(const std::string& option, const std::string& value, ServerOptions& options) {
  for (const TargetFlag& flag : options.protocol->flags) {
    if (option != "--" + flag.name) continue;
    if (std::count(flag.values.begin(), flag.values.end(), value) == 0) {
      throw UsageError(option + " " + value + ": must be one of " + Join(flag.values));
    }
    options.node.settings[flag.name] = value;
    return true;
  }
  return false;
}

void Finish(ServerOptions& options, const std::string& node) {
  if (options.node.names.empty()) throw UsageError("--cluster is missing");
  if (node.empty()) throw UsageError("--node is missing");
  if (options.data.empty()) throw UsageError("--data is missing");
  if (options.client.address.empty()) throw UsageError("--client is missing");
  const auto& names = options.node.names;
  const auto found = std::find(names.begin(), names.end(), node);
  if (found == names.end()) throw UsageError("--node " + node + ": not in --cluster");
  if (std::set<std::string>(names.begin(), names.end()).size() != names.size()) {
    throw UsageError("--cluster names a node twice");
  }
  options.node.self = static_cast<NodeId>(found - names.begin());
  options.node.wall_clock = WallClock;
}

void ChooseBug(const std::string& name, ServerOptions& options) {
  for (const BugInfo& bug : options.protocol->bugs) {
    if (bug.name == name) options.node.bug = bug.name;
  }
  if (options.node.bug != name) {
    throw UsageError("--bug " + name + ": unknown; there are\n" + BugList(*options.protocol));
  }
}

}  // namespace

ServerOptions ParseServerOptions(std::span<const std::string> arguments) {
  ServerOptions options;
  // Which other options there are depends on the protocol.
  const auto named = std::find(arguments.begin(), arguments.end(), "--protocol");
  const bool has_name = named != arguments.end() && named + 1 != arguments.end();
  options.protocol = ChooseProtocol(has_name ? named[1] : Protocols().front().name);
  NodeOptions& self = options.node;
  std::string node;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& option = arguments[i];
    if (option == "--help" || option == "-h") {
      options.help = true;
      return options;
    }
    if (option == "--version") {
      options.version = true;
      return options;
    }
    if (option == "--datagrams") {
      options.datagrams = true;
      continue;
    }
    if (i + 1 == arguments.size()) throw UsageError(option + ": unknown, or its value is missing");
    const std::string& value = arguments[++i];
    if (option == "--node") {
      node = value;
    } else if (option == "--cluster") {
      ParseCluster(value, options);
    } else if (option == "--client") {
      options.client = ParseEndpoint(option, value);
    } else if (option == "--data") {
      options.data = value;
    } else if (option == "--seed") {
      self.seed = Number(option, value, 0, UINT64_MAX);
    } else if (option == "--patience") {
      self.patience = static_cast<int64_t>(Number(option, value, 10, 60'000));
    } else if (option == "--heartbeat") {
      self.heartbeat = static_cast<int64_t>(Number(option, value, 1, 10'000));
    } else if (option == "--snapshot-entries") {
      self.snapshot_entries = Number(option, value, 1, 1'000'000'000);
      self.keep_entries = self.snapshot_entries / 5;
    } else if (option == "--bug") {
      ChooseBug(value, options);
    } else if (option != "--protocol" && !TakeSetting(option, value, options)) {
      throw UsageError(option + ": unknown option");
    }
  }
  Finish(options, node);
  return options;
}

std::string ServerVersion() { return CLEAVE_VERSION; }

std::string ServerUsage() {
  std::string protocols;
  for (const ProtocolInfo& protocol : Protocols()) {
    protocols += "\n" + protocol.name + ": " + protocol.summary + "\n";
    for (const TargetFlag& flag : protocol.flags) {
      protocols += "  --" + flag.name + " " + Join(flag.values, "|") + "  " + flag.summary + "\n";
    }
    protocols += "  --bug NAME               switches on a seeded bug:\n" + BugList(protocol);
  }
  return "cleave-node: one node of a replicated key-value store\n"
         "\n"
         "  cleave-node --protocol NAME --node NAME --cluster NAME=ADDRESS:PORT,…\n"
         "              --client ADDRESS:PORT --data DIR\n"
         "\n"
         "  --protocol NAME          how the nodes agree; see below (" +
         Protocols().front().name +
         ")\n"
         "  --node NAME              which node of the cluster this is\n"
         "  --cluster LIST           all nodes with the addresses at which they talk to each "
         "other\n"
         "  --client ADDRESS:PORT    where clients are served (HTTP)\n"
         "  --data DIR               the node's durable state; created if it does not exist\n"
         "  --seed N                 the seed of random timeouts (1)\n"
         "  --patience MS            how long others wait for a silent leader (200)\n"
         "  --heartbeat MS           the time between heartbeats (40)\n"
         "  --snapshot-entries N     applied entries between snapshots (5000);\n"
         "                           more when the state is large\n"
         "  --datagrams              nodes send each other short messages over UDP, not TCP\n"
         "  --help, --version\n" +
         protocols +
         "\n"
         "Example, a cluster of one:\n"
         "  cleave-node --node n1 --cluster n1=127.0.0.1:8081 --client 127.0.0.1:8080 --data "
         "/tmp/n1\n"
         "  curl -X PUT -d '{\"value\": 1}' http://127.0.0.1:8080/v1/kv/x\n"
         "\n"
         "Ends with 0 on SIGTERM, 254 on wrong options, 255 when it cannot go on.\n";
}

}  // namespace cleave::embedded
