// A migration that a JSON file describes: two stores, and the commands that move data from one to
// the other. docs/migrations.md documents the file.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

/// A part of the procedure: a command that does its work and ends.
struct MigrationStep {
  std::string name;  // also the field in the file, e.g. "load"
  std::vector<std::string> command;
};

struct MigrationDescription {
  std::filesystem::path file;  // an absolute path
  Json json;                   // the whole file
  std::string name, summary;
  std::string source, destination;  // targets by name, or files that describe stores
  std::string promises = "linearizable";
  std::vector<TargetFlag> settings;
  std::map<std::string, std::string> environment;
  std::vector<std::string> packages;
  std::map<std::string, int> ports;  // of the application, by placeholder
  std::string hint;
  /// In their order. Clients write to the source meanwhile.
  std::vector<MigrationStep> steps;
  /// Before clients write, and while they have stopped so that they can move to the destination.
  MigrationStep prepare, cutover;
  MigrationStep resume, abort;
  std::vector<std::string> check, status, sync, application, ready, client;
  /// The destination is made from a backup after the source has died.
  bool recovery = false;

  /// The steps that run while clients write, and the cutover.
  std::vector<std::string> StepsWithClients() const;
  /// All commands, e.g. to find out whether their programs exist.
  std::vector<MigrationStep> Commands() const;
  /// Whether clients go on at the destination in the end. They do not if that is only a copy of one
  /// moment, or if an application writes to both stores.
  bool ClientsMove() const { return promises != "prefix" && application.empty(); }
};

/// The name of the step during which the copy is made. `recovery` happens before it, and `sync`
/// begins after it.
inline constexpr const char* kLoad = "load";

/// Whether a file describes a migration, and not a store.
bool IsMigration(const Json& json);
/// Throws DescriptionError, which names the field.
MigrationDescription ReadMigration(const std::filesystem::path& file);

}  // namespace cleave
