// See releases.h. fetch.sh and maven.sh fill the folders.
#include "targets/releases/releases.h"

#include <re2/re2.h>

#include <algorithm>
#include <cstring>
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "targets/common/cache.h"
#include "targets/common/programs.h"
#include "targets/registry.h"
#include "targets/releases/maven.h"

namespace cleave {

void AddReleaseFlag(TargetInfo* target, ReleaseSources sources) {
  const auto bin = std::ranges::find(target->flags, "bin", &TargetFlag::name);
  if (sources.store.empty() || bin == target->flags.end() || bin->folder.empty()) return;
  const bool may_differ = bin->may_differ;
  target->releases = std::move(sources);
  if (std::ranges::contains(target->flags, "release", &TargetFlag::name)) return;
  target->flags.push_back({.name = "release",
                           .summary = "runs this release, which `cleave install` fetches",
                           .number = "VERSION",
                           .may_differ = may_differ});
}

std::string ReleaseIn(const TargetInfo& target, const std::map<std::string, std::string>& flags) {
  return flags.contains("release") && !IsSetting(target, "release") ? flags.at("release") : "";
}

std::filesystem::path ReleaseFolder(const TargetInfo& target, const std::string& version) {
  if (target.releases.store.empty()) {
    throw UsageError(Format(
        "target {} has no --release{}", target.name,
        target.file.empty() ? ""
                            : Format(": {} needs \"releases\" for that", target.file.string())));
  }
  return ReleaseFolder(target.releases.store, version);
}

bool IsReleaseVersion(const std::string& text) {
  static const RE2 kVersion("[0-9][0-9A-Za-z._~-]{0,40}");
  return RE2::FullMatch(text, kVersion);
}

std::string NameForInstall(const std::string& name, const std::filesystem::path& file) {
  const TargetInfo* const named = FindTarget(name);
  return file.empty() || (named != nullptr && named->file == file) ? name : file.string();
}

std::filesystem::path ReleaseFolder(const std::string& store, const std::string& version) {
  if (!IsReleaseVersion(version)) {
    throw UsageError(Format("--release takes a version such as 3.4.16, not '{}'", version));
  }
  const std::filesystem::path releases = CachePath("releases");
  if (releases.empty()) throw std::runtime_error("there is no cache folder: set XDG_CACHE_HOME");
  return releases / store / version;
}

std::string ReleaseOrigin(const TargetInfo& target, const std::string& version) {
  std::string origin;
  std::getline(std::ifstream(ReleaseFolder(target, version) / "cleave-release"), origin);
  return origin;
}

std::string ReleaseBefore(const TargetInfo& target, const std::string& version) {
  static const RE2 kSeries("([0-9]+)[.]([0-9]+)[0-9.]*");
  int major = 0, minor = 0, other_major = 0, other_minor = 0;
  std::string best;
  std::error_code none;
  if (!RE2::FullMatch(version, kSeries, &major, &minor)) return best;
  for (const auto& folder :
       std::filesystem::directory_iterator(ReleaseFolder(target, version).parent_path(), none)) {
    const std::string other = folder.path().filename();
    if (RE2::FullMatch(other, kSeries, &other_major, &other_minor) && other_major == major &&
        other_minor + 1 >= minor && strverscmp(other.c_str(), version.c_str()) < 0 &&
        strverscmp(other.c_str(), best.c_str()) > 0 && exists(folder.path() / "cleave-release")) {
      best = other;
    }
  }
  return best;
}

std::map<std::string, std::string> WithReleaseFolder(const TargetInfo& target,
                                                     std::map<std::string, std::string> flags) {
  const std::string version = ReleaseIn(target, flags);
  if (version.empty()) return flags;
  if (const auto maven = MavenOf(target)) maven->RequireBuilt(version);
  if (ReleaseOrigin(target, version).empty()) {
    throw NotInstalled(
        Format("{} {}", target.releases.store, version),
        Format("{} --release {}", NameForInstall(target.name, target.file), version));
  }
  flags["bin"] = ReleaseFolder(target, version) / "bin";
  return flags;
}

}  // namespace cleave
