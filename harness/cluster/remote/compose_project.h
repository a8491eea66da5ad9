// Finds the containers of a Compose project by the labels that Compose gives them.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// "docker", or "podman" if only that is installed.
std::string InstalledEngine();

/// The names of the containers of these services (none: of all), sorted. Stopped and paused ones
/// count, so that the names n1 … nN stay the same. Those of `compose run` do not, nor, without
/// `services`, jobs that have ended well. Throws if a service has none.
std::vector<std::string> ContainersOfProject(const std::vector<std::string>& engine,
                                             const std::string& project,
                                             const std::vector<std::string>& services);

}  // namespace cleave
