// Finds a store's programs on the nodes. Each machine may have them in another place, and in
// another version. The controller need not have them.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

/// The first of these paths that is a program on the node, or an empty path.
asio::awaitable<std::filesystem::path> FirstProgramOn(Node& node,
                                                      std::vector<std::filesystem::path> paths);

/// What `cleave install` has fetched on another machine, as root or as the user who logs in there:
/// see ProgramsFolder. "" if there is nothing.
asio::awaitable<std::string> ProgramsFolderOn(Node& node, std::string store);

/// FindProgram on the node's machine.
asio::awaitable<std::filesystem::path> FindProgramOn(Node& node, std::string name,
                                                     std::string target, std::string folder);

/// The first line that `program --version` prints on the node's machine.
asio::awaitable<std::string> VersionLineOn(Node& node, std::filesystem::path program);
/// The word after `label`; "" when there is none.
std::string WordAfter(const std::string& label, const std::string& line);

/// One program on all nodes of a cluster.
class ProgramOnNodes {
 public:
  /// Throws like FindProgram.
  asio::awaitable<void> Find(Cluster& cluster, std::string name, std::string target,
                             std::string folder);
  const std::filesystem::path& On(const Node& node) const { return paths_.at(node.name()); }
  /// The word after `label` in what --version prints: "3.4.23", or "3.4.23 and 3.5.16".
  asio::awaitable<std::string> Version(Cluster& cluster, std::string label) const;

 private:
  std::map<std::string, std::filesystem::path> paths_;  // by node
};

/// " on n2 (10.0.0.2)" for a message about another machine, otherwise "".
std::string OnMachine(const Node& node);

/// NodeSite::admitted of all nodes. Servers copy their access rules from each other, so each needs
/// the whole list.
std::set<std::string> AdmittedAddresses(const Cluster& cluster);

/// The node's address as it stands before a port: in brackets if it is an IPv6 address.
std::string BeforePort(const std::string& address);

}  // namespace cleave
