// Named releases of a store: --release VERSION runs one that `cleave install` has fetched.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/run/target.h"

namespace cleave {

/// Adds --release VERSION, unless a setting has that name. The target must have --bin already.
void AddReleaseFlag(TargetInfo* target, ReleaseSources sources);

/// The version of --release among these flags, or "".
std::string ReleaseIn(const TargetInfo& target, const std::map<std::string, std::string>& flags);

/// Where the release lies once it is fetched. Its programs are in bin/. Throws UsageError if the
/// target has no releases, or if the text is no version.
std::filesystem::path ReleaseFolder(const TargetInfo& target, const std::string& version);
std::filesystem::path ReleaseFolder(const std::string& store, const std::string& version);
bool IsReleaseVersion(const std::string& text);

/// The argument of `cleave install`: the name of a shipped target, or else its file.
std::string NameForInstall(const std::string& name, const std::filesystem::path& file);

/// Where a fetched release came from, in one line; "" if it was not fetched.
std::string ReleaseOrigin(const TargetInfo& target, const std::string& version);

/// The newest fetched release that is older than this one, by at most one minor version. Stores
/// support a rolling upgrade from there. "" if there is none.
std::string ReleaseBefore(const TargetInfo& target, const std::string& version);

/// The flags with the --bin that --release stands for. Throws NotInstalled.
std::map<std::string, std::string> WithReleaseFolder(const TargetInfo& target,
                                                     std::map<std::string, std::string> flags);

}  // namespace cleave
