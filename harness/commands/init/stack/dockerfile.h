// What one stage of a Dockerfile says about its program. Nothing is built.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace cleave {

struct DockerStage {
  std::string image;  // on which it builds
  std::vector<std::string> entry_point = {}, command = {}, shell = {"/bin/sh", "-c"};
  std::filesystem::path folder = "/";
  std::map<std::string, std::string> environment = {};
  /// For paths in the image, the files or folders of the context that were copied there.
  std::map<std::filesystem::path, std::filesystem::path> copies = {};
};

/// `target` names the stage, or is empty for the last one. Throws UsageError if there is none.
DockerStage ReadDockerStage(std::string text, const std::string& target,
                            const std::filesystem::path& context,
                            const std::map<std::string, std::string>& arguments);

/// Where a path lies by the nearest of the `places` above it; empty if there is none.
std::filesystem::path PathBehind(
    const std::map<std::filesystem::path, std::filesystem::path>& places,
    const std::filesystem::path& path);

}  // namespace cleave
