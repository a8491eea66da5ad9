// Releases from Maven: the key "maven" of a target file. maven.sh fills a release's folder
// with its jars, the target's compiled sources, a class archive and the launcher bin/cleave-java.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

struct MavenRecipe {
  std::filesystem::path file;                        // the target file
  std::string store;                                 // its name
  std::string release;                               // the default of --release
  std::vector<std::string> artifacts;                // may contain {release}
  std::vector<std::filesystem::path> sources;        // Cleave's module comes first
  std::optional<std::vector<std::string>> training;  // options of a test; nothing: no archive
  int jdk = 0;                                       // the major version that it needs; 0: any

  /// Whether the release was built from this recipe, and from the present text of its sources.
  bool IsBuilt(const std::string& version) const;
  /// Throws NotInstalled unless it is.
  void RequireBuilt(const std::string& version) const;
  /// Makes the next build fetch the jars again if one is a snapshot, whose content may change.
  void ExpireSnapshots(const std::string& version) const;
  /// The command that builds whatever the release lacks.
  std::vector<std::string> BuildCommand(const std::string& version) const;
};

/// Nothing if the target file has no "maven". Throws UsageError.
std::optional<MavenRecipe> ReadMaven(const std::filesystem::path& file, const Json& json);
std::optional<MavenRecipe> MavenOf(const TargetInfo& target);

}  // namespace cleave
