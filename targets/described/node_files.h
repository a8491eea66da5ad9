// Writes the "files" of a description for one node.
//
// A copy lies in the folder "files" beside the data directory, where no disk fault strikes it. A
// node on another machine has one copy there, and one for the commands on the controller.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/run/cluster.h"
#include "targets/described/templates.h"

namespace cleave {

/// Adds the placeholders of the files, for a node with these folders.
void AddFilePaths(const std::vector<FileTemplate>& files, const std::filesystem::path& data,
                  const std::filesystem::path& beside, Placeholders* values);

/// Writes the files outside the data directory, on this machine.
void WriteFilesHere(const std::vector<FileTemplate>& files, std::span<const Placeholders> nodes,
                    size_t self);
/// The same on the node's machine.
asio::awaitable<void> WriteFilesOn(Node& node, std::vector<FileTemplate> files,
                                   std::vector<Placeholders> nodes, size_t self);
/// Writes the files that the data directory lacks.
asio::awaitable<void> CompleteDataOn(Node& node, std::vector<FileTemplate> files,
                                     std::vector<Placeholders> nodes, size_t self);

}  // namespace cleave
