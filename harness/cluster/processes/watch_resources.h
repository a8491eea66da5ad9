// Records how much memory, how many descriptors and how much disk the local nodes of a run use.
#pragma once

#include <chrono>
#include <filesystem>
#include <thread>

namespace cleave {

/// Writes the run's resources.tsv (harness/history/resource_samples.h) until the thread is
/// destroyed. It takes at most a fiftieth of a core, and looks less often in a long run.
std::jthread WatchResources(const std::filesystem::path& run,
                            std::chrono::milliseconds shortest_pause);

}  // namespace cleave
