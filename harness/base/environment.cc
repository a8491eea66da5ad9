// The environment variables of everything that a test starts.
#include "harness/base/environment.h"

#include <cstdlib>

namespace cleave {

std::map<std::string, std::string> MinimalEnvironment(const std::filesystem::path& home) {
  return {{"PATH", "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"},
          {"HOME", home},
          {"LANG", "C.UTF-8"}};
}

std::string EnvironmentVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::string CleaveAsCalled() {
  const char* called = std::getenv("CLEAVE_COMMAND");
  return called != nullptr ? called : "cleave";
}

}  // namespace cleave
