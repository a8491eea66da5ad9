// A place in which servers can run without a test: private namespaces and a temporary folder.
#pragma once

#include <filesystem>
#include <functional>
#include <vector>

namespace cleave {

/// Calls `work` in private namespaces, with an empty folder. Returns its exit code. The folder is
/// kept, and named, only if that is not 0. Call it before any thread starts. For `shared`, see
/// EnterPrivateNamespaces.
int OnRehearsalStage(const std::function<int(const std::filesystem::path& folder)>& work,
                     const std::vector<std::filesystem::path>& shared = {});

}  // namespace cleave
