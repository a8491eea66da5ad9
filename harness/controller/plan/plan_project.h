// Freezes the user's project once for a whole command, and shows that copy to the nodes of a run.
#pragma once

#include <filesystem>

#include "harness/controller/fingerprint/frozen_project.h"
#include "harness/controller/plan/plan.h"

namespace cleave {

/// nullptr unless the plan runs a target file of the user's on this machine. The first call for a
/// file makes the copy, or finds that of a parent process. A command makes that call before it
/// starts threads, children or namespaces.
const FrozenProject* FrozenProjectOf(const Plan& plan);

/// While it lives, views show the frozen project, unless the plan replaces a file.
class FrozenLayer {
 public:
  /// Does nothing for a plan without private files. Call it inside the run's namespaces.
  FrozenLayer(const Plan& plan, const std::filesystem::path& run);
  ~FrozenLayer();
  FrozenLayer(const FrozenLayer&) = delete;
  FrozenLayer& operator=(const FrozenLayer&) = delete;

 private:
  std::filesystem::path root_;
};

}  // namespace cleave
