// The commands of a migration's file, ready to run. Each of them knows how to reach both stores.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "harness/run/nodes/target_part.h"
#include "targets/described/client.h"
#include "targets/described/described_commands.h"
#include "targets/migration/description.h"

namespace cleave {

/// The values that are known before there are nodes.
Placeholders ValuesOf(const MigrationDescription& description, const TargetOptions& options);

/// Throws with the file's hint if a program is missing or "check" fails.
asio::awaitable<void> CheckCommands(std::shared_ptr<const MigrationDescription> description,
                                    Placeholders values, std::string folder = "");

class MigrationCommands {
 public:
  MigrationCommands(std::shared_ptr<const MigrationDescription> description,
                    const TargetOptions& options, const TargetPart& source,
                    const TargetPart& destination);

  /// All commands share the data directory of `first`. The application has an address if the file
  /// has one.
  void SetPlaces(const Node& first, const std::string& application);
  asio::awaitable<void> Check() const { return CheckCommands(description_, values_, folder_); }
  /// Check for a node on another machine. Scripts may use the files in the folders `stores`.
  asio::awaitable<void> Deploy(Node& node, std::set<std::filesystem::path> stores);

  /// `more` is what this command needs to know beyond the stores.
  Program On(const Node& node, const std::string& field, const std::vector<std::string>& command,
             const std::map<std::string, std::string>& more) const;
  /// What a short command prints; nothing if it fails.
  asio::awaitable<std::optional<std::string>> Ask(std::string field,
                                                  std::vector<std::string> command) const;
  /// A client that talks to the application on this node.
  std::unique_ptr<Client> OpenApplication(const Node& node);
  std::vector<std::string> Warnings() const { return clients_.tally().Warnings(); }

 private:
  Placeholders ValuesOn(const Node& node) const;
  std::map<std::string, std::string> WithStores(
      std::map<std::string, std::string> environment) const;

  const std::shared_ptr<const MigrationDescription> description_;
  const std::string folder_;  // of --bin
  DescribedCommands commands_;
  const Node* first_ = nullptr;
  const TargetPart &source_, &destination_;
  Placeholders values_;
  UserClients clients_;  // of the application
};

}  // namespace cleave
