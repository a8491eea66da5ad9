// The targets that cleave knows by name. A new target is either a folder with a JSON file, or C++
// code and a row in registry.cc.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include "harness/run/target.h"

namespace cleave {

/// The folder with the targets' files: the installed one, or the one in the sources.
std::filesystem::path TargetsFolder();

/// All targets. The compiled ones come first, in the order in which people should read them. The
/// targets that JSON files describe follow (see DescribedTargets), including those whose file is
/// wrong.
std::span<const TargetInfo> Targets();
/// The first of them. Unlike Targets(), this reads no files, which takes most of a short command.
std::span<const TargetInfo> CompiledTargets();
/// Returns nullptr when no target has this name. The result may be a copy of one in Targets().
const TargetInfo* FindTarget(std::string_view name);
/// The only number of nodes on which the target runs with these flags, or 0 if any number is
/// allowed. A flag that is absent or "" has its default value.
int OnlyNodes(const TargetInfo& target, const std::map<std::string, std::string>& flags);

/// StackRole::words of each store in the target's stack.
std::vector<std::string> StoresOfStack(const TargetInfo& target);

/// Whether the flag is given as --set NAME=VALUE, and not as --NAME.
bool IsSetting(const TargetInfo& target, const std::string& flag);

/// The consistency level that the target promises for this data type.
std::string PromiseOf(const TargetInfo& target, const std::string& interface,
                      const std::map<std::string, std::string>& flags = {});

/// Servers run in another folder than the caller, and so may a repetition of the run.
void MakePathsAbsolute(const TargetInfo& target, std::map<std::string, std::string>* settings);

}  // namespace cleave
