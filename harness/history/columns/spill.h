// Spills big columns to disk. A spilled column is a mapped file without a name, so its users still
// see a plain array, and no file is left even after SIGKILL. Only the place of the bytes changes,
// so no verdict does. It suits columns that are read mostly in order.
#pragma once

#include <cstddef>
#include <filesystem>

namespace cleave {

/// In bytes.
struct SpillLimits {
  size_t column = size_t{64} << 20;      // smaller columns stay in memory
  size_t resident = size_t{640} << 20;   // a larger process unmaps the pages of spilled columns
  size_t free_disk = size_t{256} << 20;  // is left for the results and the report
};

/// While it lives, the big columns of all threads are spilled to `directory`, or else to /var/tmp.
/// If neither is a writable disk with room, they stay in memory. Columns may outlive the scope.
/// Scopes do not nest.
class SpillScope {
 public:
  explicit SpillScope(const std::filesystem::path& directory, const SpillLimits& limits = {});
  ~SpillScope();
  SpillScope(const SpillScope&) = delete;
  SpillScope& operator=(const SpillScope&) = delete;
};

// The functions below serve column.cc. They are thread-safe.

bool IsSpilled(const void* block);
/// Returns nullptr if the block must be in memory.
void* NewSpilled(size_t bytes);
/// Grows a spilled block, which may move. Returns nullptr and keeps the block if there is no room.
void* GrowSpilled(void* block, size_t bytes);
void FreeSpilled(void* block);

}  // namespace cleave
