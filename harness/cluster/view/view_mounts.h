// Makes the mount namespace of a view. It is a guard against accidents, and no sandbox: a program
// that is root in the namespace can undo the mounts.
#pragma once

#include "harness/base/scoped_fd.h"
#include "harness/cluster/view/view_plan.h"

namespace cleave {

/// The kernel has refused an overlay that the view needs.
class OverlayRefused : public std::system_error {
 public:
  using std::system_error::system_error;
};

/// Puts the folders and copies that the plan needs on a node's disk, and keeps what is there.
void PlantView(const ViewPlan& plan, const std::filesystem::path& disk);

/// Returns a new namespace. The caller's own stays as it is. Throws std::system_error.
ScopedFd MountView(const ViewPlan& plan, const std::filesystem::path& disk);

/// Where the node's disk keeps what the node sees at this path.
inline std::filesystem::path StoredAt(const std::filesystem::path& disk,
                                      const std::filesystem::path& path) {
  return disk / kRootLayer / path.relative_path();
}

}  // namespace cleave
