// The process of the agent that serves the controller.
#pragma once

#include <filesystem>

#include "harness/base/json.h"

namespace cleave {

/// Serves the session in a child process, and returns when that has ended. A worker that starts
/// servers has a pid and a mount namespace, so the kernel ends them and their disks with it.
/// `opened` is the answer to the first request. Failures go to standard error.
void RunWorker(const Json& session, const std::filesystem::path& folder, const Json& opened);

}  // namespace cleave
