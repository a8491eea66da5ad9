// `cleave doctor --cluster FILE`: what works on other machines.
#pragma once

#include <filesystem>

namespace cleave {

/// Asks for consent unless `yes`. Prints the machines and the faults that they cannot inject. With
/// `trials` it tries the others like TryFaults. Throws if a machine cannot be used.
int ExamineCluster(const std::filesystem::path& file, bool trials, bool yes);

}  // namespace cleave
