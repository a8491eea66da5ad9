// Makes the programs that this process starts load a library of harness/cluster/preload.
#pragma once

#include <cstdint>
#include <filesystem>

namespace cleave {

enum class Preloaded : uint8_t { kBacktrace, kRepeatCalls };

/// Writes the library to this place, and names it in LD_PRELOAD, which cannot have a path with a
/// space. Does nothing if it cannot be written.
void Preload(Preloaded library, const std::filesystem::path& place);

}  // namespace cleave
