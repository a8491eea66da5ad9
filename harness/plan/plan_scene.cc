// See scene.h.
#include "harness/plan/plan_scene.h"

#include "harness/base/suggest.h"
#include "harness/record/request/run_place.h"

namespace cleave {

void RequireSceneOptions(const TestOptions& options) {
  if (options.on_failure != "heal" && options.on_failure != "hold")
    throw UsageError(UnknownWord("value of --on-failure", options.on_failure, {"heal", "hold"}));
  if (options.on_failure == "hold" && options.keep_going)
    throw UsageError("--on-failure hold stops at the first violation: leave out --keep-going");
  if (options.save_data < 0 || options.save_data > 1 << 30)
    throw UsageError("--save-data must be a number of MiB, or 0 for no copies");
  if (options.core_files && !IsLocal(options))
    throw UsageError("--core-files needs local nodes, so it excludes --connect and --cluster");
}

}  // namespace cleave
