// See node_values.h.
#include "targets/described/node_values.h"

#include <algorithm>

#include "harness/base/words.h"
#include "targets/described/actions/described_actions.h"
#include "targets/described/node_files.h"
#include "targets/described/running.h"

namespace cleave {

bool DefinesPlaceholder(const UserDescription& description, const std::string& name) {
  return description.ports.contains(name) || description.from_setup.contains(name) ||
         std::ranges::contains(description.settings, name, &TargetFlag::name) ||
         std::ranges::contains(description.given, name) ||
         std::ranges::contains(description.roles, name, &NodeRole::name) ||
         std::ranges::contains(description.files, name, &FileTemplate::placeholder);
}

Placeholders CommonValues(const UserDescription& description, const TargetOptions& options) {
  Placeholders common = {{"dir", description.file.parent_path()}, {"interface", options.interface}};
  if (description.private_files) common["home"] = description.private_files->home;
  for (const auto& [name, secret] : description.from_setup) common[name] = "";
  for (const std::string& name : description.given) common[name] = "";
  for (const TargetFlag& setting : description.settings) {
    common[setting.name] = options.Flag(setting.name, setting.values.front());
  }
  return common;
}

Placeholders ValuesOfNode(const UserDescription& description, const Placeholders& common,
                          const std::vector<Placeholders>& connected,
                          const std::vector<NodePlace>& places, size_t of) {
  Placeholders values;
  std::vector<std::string> peers, others;
  std::map<std::string, std::vector<std::string>> by_role;
  const auto roles = RolesOfNodes(description.roles, places.size());
  for (size_t i = 0; i < places.size(); ++i) {
    Placeholders peer = common;
    peer["node"] = places[i].name;
    peer["role"] = roles.empty() ? "" : roles[i].name;
    peer["id"] = std::to_string(i + 1);
    peer["ip"] = places[i].address;
    if (!DefinesPlaceholder(description, kMemberId)) peer[kMemberId] = peer["id"];
    if (!DefinesPlaceholder(description, kNodeIndex)) peer[kNodeIndex] = std::to_string(i);
    if (!DefinesPlaceholder(description, kNodeCount)) {
      peer[kNodeCount] = std::to_string(places.size());
    }
    for (const auto& [name, first] : description.ports) {
      const int port = description.PortOf(name, i);
      if (port > 65535) {
        throw std::runtime_error(description.file.string() + ": {" + name + "} of " +
                                 places[i].name + " is above 65535");
      }
      peer[name] = std::to_string(port);
    }
    for (const std::string& name : ConnectPlaceholders(description)) {
      peer[name] = name == "host" ? places[i].address : "";
    }
    for (const auto& [name, value] : connected.empty() ? Placeholders() : connected[i]) {
      peer[name] = value;
    }
    peers.push_back(Fill(description.peer, peer));
    by_role[peer["role"]].push_back(peers.back());
    if (i != of) {
      others.push_back(peers.back());
      continue;
    }
    values.insert(peer.begin(), peer.end());
    values["data"] = places[i].data;
    values["logs"] = places[i].logs;
    AddFilePaths(description.files, places[i].data, places[i].logs, &values);
  }
  values["peers"] = Join(peers, description.separator);
  values["others"] = Join(others, description.separator);
  if (HasMembership(description)) {
    values["members"] = values["peers"];
    values["joining"] = "false";
  }
  for (const NodeRole& role : description.roles) {
    values[role.name] = Join(by_role[role.name], description.separator);
  }
  return values;
}

void RenewMemberId(const UserDescription& description, size_t nodes, Placeholders* values) {
  if (DefinesPlaceholder(description, kMemberId)) return;
  std::string& id = values->at(kMemberId);
  id = std::to_string(std::stoul(id) + nodes);
}

}  // namespace cleave
