// Copies a program or a description's folder from the controller to a node on another machine.
#pragma once

#include <filesystem>

#include "harness/run/cluster.h"

namespace cleave {

/// Whether the node is another machine, on which Cleave has folders and starts programs.
bool TakesUploads(const Node& node);

/// Where programs on the node find the controller's `path` after Upload. Relative paths between
/// two uploads stay right. A node that takes no uploads uses `path` itself.
std::filesystem::path UploadedPath(const Node& node, const std::filesystem::path& path);

/// Uploads a file or a folder. A folder goes without its hidden entries, such as .git and .env, and
/// without stored runs. Throws std::runtime_error before it sends anything if the rest is too
/// large.
asio::awaitable<void> Upload(Node& node, std::filesystem::path path);

}  // namespace cleave
