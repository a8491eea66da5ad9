// A place in which servers can run without a test: private namespaces and a temporary folder.
#pragma once

#include <filesystem>
#include <functional>

namespace cleave {

/// Calls `work` in private namespaces, with an empty folder. Returns its exit code. The folder is
/// kept, and named, only if that is not 0. Call it before any thread starts.
int OnRehearsalStage(const std::function<int(const std::filesystem::path& folder)>& work);

}  // namespace cleave
