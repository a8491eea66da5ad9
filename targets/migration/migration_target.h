// A migration as a target: two stores, the procedure that moves data from one to the other, and
// clients that move with the data. docs/migrations.md is the guide.
#pragma once

#include <filesystem>
#include <span>

#include "harness/run/target.h"

namespace cleave {

/// The migration that the file describes. Its stores are among `stores`, or files of their own.
/// Throws DescriptionError.
TargetInfo MigrationTarget(const std::filesystem::path& file, std::span<const TargetInfo> stores);

}  // namespace cleave
