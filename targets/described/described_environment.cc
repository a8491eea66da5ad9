// See described_environment.h.
#include "targets/described/described_environment.h"

#include <cstdlib>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "targets/common/cache.h"
#include "targets/common/programs.h"
#include "targets/described/placeholders.h"
#include "targets/registry.h"

namespace cleave {
namespace {

std::string CallersVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

/// The folders of the environments that the caller has activated, each with a colon behind it.
/// Conda activates its base in every shell, so that one is no choice of the caller.
std::string ActivatedFolders() {
  std::string folders;
  const auto add = [&](const char* variable, const char* below) {
    const std::string folder = CallersVariable(variable);
    if (folder.starts_with('/')) folders += Format("{}{}:", folder, below);
  };
  add("VIRTUAL_ENV", "/bin");
  if (CallersVariable("CONDA_DEFAULT_ENV") != "base") add("CONDA_PREFIX", "/bin");
  add("NVM_BIN", "");
  return folders;
}

}  // namespace

std::map<std::string, std::string> DescribedEnvironment(
    std::map<std::string, std::string> environment, const std::string& store,
    const std::string& bin) {
  const auto append = [&](const char* variable, const std::string& folder) {
    std::string& list = environment[variable];
    list += (list.empty() ? "" : ":") + WithoutPlaceholders(folder);
  };
  std::string first = environment.contains("PATH") ? "" : ActivatedFolders();
  const std::filesystem::path programs = ProgramsFolder(store);
  if (std::error_code none; std::filesystem::exists(programs, none)) {
    environment["CLEAVE_PROGRAMS"] = WithoutPlaceholders(programs);
    first.insert(0, (programs / "bin").string() + ":");
    append("NODE_PATH", programs / "node_modules");
  }
  if (!first.empty()) {
    environment.emplace("PATH", MinimalEnvironment({}).at("PATH"));
    environment["PATH"].insert(0, WithoutPlaceholders(first));
  }
  append("PYTHONPATH", TargetsFolder() / "clients");
  append("NODE_PATH", TargetsFolder() / "clients");
  // Run by root, Python would leave files in the installation that no package owns.
  environment.emplace("PYTHONDONTWRITEBYTECODE", "1");
  // Python would hold back what a server prints, and lose it at a kill.
  environment.emplace("PYTHONUNBUFFERED", "1");
  return WithBinFolder(std::move(environment), bin);
}

}  // namespace cleave
