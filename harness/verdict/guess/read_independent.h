// Spares a large history of jepsen.independent from being read twice.
#pragma once

#include <optional>

#include "harness/history/reader.h"

namespace cleave {

/// The history with its keys split off, if the beginning of the file LooksIndependent and the rest
/// agrees. Nothing for a small or packed file, a pipe, or a file with errors.
std::optional<History> ReadIfIndependent(const std::filesystem::path& file, ReadOptions options);

}  // namespace cleave
