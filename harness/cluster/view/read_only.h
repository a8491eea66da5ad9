// Makes mounts of the calling thread's namespace read-only. Both functions throw std::system_error.
#pragma once

#include <filesystem>

namespace cleave {

void MakeMountReadOnly(const std::filesystem::path& point);
/// The mount, and all mounts below it.
void MakeMountsReadOnly(const std::filesystem::path& top);

}  // namespace cleave
