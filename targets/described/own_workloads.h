// The workloads that a description lists in "workloads".
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/run/target.h"
#include "targets/described/description_reader.h"

namespace cleave {

/// The name of the workload that --run gives.
inline constexpr char kCommandsWorkload[] = "commands";

/// The shell lines of --setup, --run and --check.
struct ListedCommands {
  std::string setup, run, check;
};

/// By their names. That of a file lacks the extension.
struct OwnWorkloads {
  std::map<std::string, std::filesystem::path> files;
  std::map<std::string, ListedCommands> commands;

  bool empty() const { return files.empty() && commands.empty(); }
  /// The default of --workload, if the target has no client.
  std::string Usual() const {
    if (empty()) return kCommandsWorkload;
    return files.empty() ? commands.begin()->first : files.begin()->first;
  }
};

/// `file` is the description's absolute path.
OwnWorkloads ReadOwnWorkloads(const DescriptionReader& in, const std::filesystem::path& file);

/// The same for a target; empty unless a description defines it.
std::map<std::string, std::filesystem::path> OwnWorkloadsOf(const TargetInfo& target);
std::map<std::string, ListedCommands> ListedCommandsOf(const TargetInfo& target);
/// A description whose workloads all bring their clients needs no "client".
bool HasDescribedClient(const TargetInfo& target);
/// Whether its clients are Cleave's own, because it is built in or borrows them.
bool HasBuiltInClient(const TargetInfo& target);

}  // namespace cleave
