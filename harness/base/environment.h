// The environment variables of everything that a test starts: few, and the same everywhere.
#pragma once

#include <filesystem>
#include <map>
#include <string>

namespace cleave {

/// PATH, HOME and LANG.
std::map<std::string, std::string> MinimalEnvironment(const std::filesystem::path& home);

/// A variable of this process; "" if it is not set.
std::string EnvironmentVariable(const char* name);

/// What the user types to run Cleave: the launcher's name, such as "./cleave", or "cleave".
std::string CleaveAsCalled();

}  // namespace cleave
