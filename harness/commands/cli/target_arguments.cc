// See target_arguments.h.
#include "harness/commands/cli/target_arguments.h"

#include <unistd.h>

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/target_help.h"
#include "harness/project/build/code_files.h"
#include "targets/described/description.h"
#include "targets/registry.h"

namespace cleave {
namespace {

/// --bin FILE means its folder. A file that the target does not start would silently go untested.
std::filesystem::path FolderOfServer(const std::filesystem::path& program,
                                     const std::string& target) {
  const std::shared_ptr<const TargetInfo> info = RequireTarget(target);
  const std::filesystem::path file = info->stack.empty() ? info->file : "";
  const std::filesystem::path whole = absolute(program);
  const std::string name = program.filename(), folder = whole.parent_path();
  std::optional<UserDescription> described;
  if (!file.empty()) {
    described = ReadUserDescription(file);
    const auto is_it = [&whole](const auto& named) { return equivalent(named, whole); };
    if (std::ranges::any_of(FilesNamedBy(At(described->json, "start"), file.parent_path()), is_it))
      return folder;
    // Only the run can tell what a script starts. It ends if it uses nothing from the folder.
    if (described->script) return folder;
  }
  if (access(program.c_str(), X_OK) != 0) {
    throw UsageError("--bin: " + program.string() + " is not executable");
  }
  if (described && !described->start.empty() && described->start[0] == name) return folder;
  throw UsageError("--bin: " +
                   (file.empty() ? target + " takes a folder of programs"
                                 : "\"start\" does not begin with \"" + name + "\"") +
                   ". To look for all programs there first, give --bin " + folder);
}

}  // namespace

TestRequest WithAbsoluteFolders(const TestRequest& request, const TestRequest& test) {
  const bool cluster = test.Has(&TestOptions::cluster);
  return request.Edited([cluster, &test](GivenOption& given) {
    if (!given.option->Is(TestOption::kOfTarget) || !given.option->Is(TestOption::kPath))
      return true;
    if (given.option->kind == "FILE") return true;  // It is read on this machine.
    std::filesystem::path folder = given.text;
    const std::string flag = "--" + given.option->name;
    std::error_code error;
    if (cluster && !folder.is_absolute()) {
      throw UsageError(flag + ": give the whole path of " + given.text + " on the nodes");
    }
    if (!cluster && flag == "--bin" && is_regular_file(folder, error)) {
      folder = FolderOfServer(folder, test.options().target);
    }
    if (!cluster && !is_directory(folder, error)) {
      throw UsageError(flag + ": there is no folder " + given.text);
    }
    given.text = cluster ? (folder / "").parent_path() : canonical(folder);
    return true;
  });
}

std::map<std::string, std::string> UpgradeFlagsOf(const TestRequest& request) {
  const std::string line = request.Text(&TestOptions::upgrade_flags);
  if (line.empty()) return {};
  try {
    const TestRequest upgrade = ParseTestLine(line);
    for (const GivenOption& given : upgrade.given()) {
      if (given.Flag().empty()) throw UsageError("it may have only options of the target");
    }
    return WithAbsoluteFolders(upgrade, request).options().target_flags;
  } catch (const UsageError& error) {
    throw UsageError("--upgrade \"" + line + "\": " + error.what());
  }
}

}  // namespace cleave
