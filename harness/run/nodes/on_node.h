// What faults and targets do on a node's machine, which may be another one than the controller's.
// All paths are that machine's. Failures throw std::runtime_error. node_tasks.cc does the work.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "harness/run/nodes/command.h"

namespace cleave {

struct FileFacts {
  bool exists = false, executable = false;
  std::filesystem::path resolved = {};    // without symbolic links
  int64_t modified = 0;                   // seconds since 1970
  std::vector<std::string> entries = {};  // of a folder
};

asio::awaitable<FileFacts> LookOn(Node& node, std::filesystem::path path);
asio::awaitable<bool> ExistsOn(Node& node, std::filesystem::path path);
/// The first 64 KiB of a file; "" if it does not exist.
asio::awaitable<std::string> ReadOn(Node& node, std::filesystem::path file);

/// Replaces a file in one step, so that a power loss does not take it. This function and the next
/// refuse paths outside the node's own folders.
asio::awaitable<void> WriteOn(Node& node, std::filesystem::path file, std::string text);
/// Removes a file or a whole folder, if it exists.
asio::awaitable<void> RemoveOn(Node& node, std::filesystem::path path);

/// A variable of the environment in which Cleave runs there; "" if it is not set.
asio::awaitable<std::string> VariableOn(Node& node, std::string name);
/// RunCommand beside the node's program. Pauses, kills and clock faults do not strike the command.
asio::awaitable<CommandResult> RunOn(Node& node, ChildOptions options,
                                     std::chrono::milliseconds limit,
                                     size_t most_output = kUsualOutput);

/// Node::LosePower.
asio::awaitable<LostData> LosePowerOn(Node& node, PowerLoss loss);
/// Node::StruckCalls.
asio::awaitable<Json> StruckCallsOn(Node& node, DiskTrouble::Kind kind);
/// Node::SetClock. Returns the shift with `begin` from the true clock of the node's machine.
asio::awaitable<ClockShift> ShiftClockOn(Node& node, ClockShift shift);
/// Empties the data directory durably, and returns how many files it had.
asio::awaitable<int64_t> WipeOn(Node& node);

/// CompleteDamage and DamageAndCompare of file_damage.h, for a file in the data directory.
asio::awaitable<Json> ChooseDamageOn(Node& node, const Json& parameters, uint64_t seed);
asio::awaitable<Json> DamageOn(Node& node, const Json& parameters);
/// Puts the file back as it was before its last damage.
asio::awaitable<void> UndoDamageOn(Node& node, std::string file);

}  // namespace cleave
