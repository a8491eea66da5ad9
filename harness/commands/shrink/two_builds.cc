// See two_builds.h.
#include "harness/commands/shrink/two_builds.h"

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/system_files.h"
#include "harness/commands/suite/night_builds.h"
#include "harness/project/build/build.h"
#include "harness/project/build/kept_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// All that chooses the store's behaviour, apart from its programs. Defaults are left out.
Json OptionsOfStore(const Plan& plan) {
  const TestOptions& options = plan.options;
  std::map<std::string, std::string> flags = options.target_flags;
  for (const TargetFlag& flag : plan.target->flags) {
    const auto given = flags.find(flag.name);
    if (given == flags.end()) continue;
    const bool of_programs = flag.values.empty() && (flag.name == "bin" || flag.name == "release");
    if (of_programs || (!flag.values.empty() && given->second == flag.values[0])) {
      flags.erase(given);
    }
  }
  return Json::array({options.target, options.bug, options.nodes, flags, options.upgrade_flags});
}

std::string FlagOfPlan(const Plan& plan, const std::string& name) {
  const std::map<std::string, std::string>& flags = plan.options.target_flags;
  return flags.contains(name) ? flags.at(name) : "";
}

Json BuildOfMovedRun(const fs::path& run, const ProjectMove& move) {
  Json build = At(TargetOfRun(run), "build");
  for (const char* key : {"files", kOwnFilesKey, kReadFilesKey}) {
    if (!At(build, key).is_object()) continue;
    Json moved = Json::object();
    for (const auto& file : build[key].items()) {
      moved[move.Apply(fs::path(file.key())).string()] = file.value();
    }
    build[key] = moved;
  }
  for (Json& path : build["unserved"])
    path = move.Apply(fs::path(path.get<std::string>())).string();
  return build;
}

/// Whether the run has used this file, as far as its record can tell.
bool WasUsed(const Json& build, const std::string& path) {
  if (!build.contains(kReadFilesKey) || build.contains(kReadFilesGapKey)) return true;
  return At(build, "files").contains(path) || At(build, kReadFilesKey).contains(path);
}

/// The system's programs and Cleave's own may have been updated, which is no fix of the store.
void RestoreOldBuild(const Json& build, const Build& today, TwoBuilds* builds) {
  const Json& own = At(build, kOwnFilesKey);
  Json files = own.is_object() ? own : Json::object();
  if (At(build, "files").is_object()) files.update(At(build, "files"));
  for (const auto& file : files.items()) {
    const std::string& path = file.key();
    const std::string now = today.HashOf(path);
    if (now.empty() && own.contains(path)) {
      builds->notes.push_back(Format("the old build lacks {}, which has been removed", path));
    }
    // Both builds get today's client, so that a weaker one cannot pass for a fix.
    const bool of_test = std::ranges::contains(ListAt(build, "unserved"), Json(path));
    if (now.empty() || file.value() == now || of_test) continue;
    const std::string change = Format("{} has changed since the run", path);
    const fs::path copy = KeptFile(TextAt(files, path));
    if (IsFileOfSystem(path) || fs::path(path).filename() == "cleave-node") {
      builds->notes.push_back(change);
    } else if (!copy.empty()) {
      builds->old_files[path] = copy;
    } else if (!At(build, "files").contains(path)) {
      builds->notes.push_back(Format("{}, and has no copy, so the old build gets today's", change));
    } else {
      throw UsageError(
          Format("the old build was overwritten: {}, and this machine has no copy. Restore it, and "
                 "put the new build into another folder",
                 change));
    }
  }
  if (const std::string gap = TextAt(build, kOwnFilesGapKey); !gap.empty()) {
    builds->notes.push_back(Format("the copy of the old build may lack modules, because {}", gap));
  }
}

/// PATH cannot lead to a program that the target file names by its path, as in `./server`.
void TakeProgramsFrom(const fs::path& bin, const Json& build, const fs::path& project,
                      TwoBuilds* builds) {
  for (const auto& file : At(build, "files").items()) {
    const fs::path path = file.key(), other = fs::absolute(bin) / path.filename();
    std::error_code none;
    if (!LiesIn(path, project.native()) || !is_regular_file(path, none)) continue;
    if (is_regular_file(other, none) && !equivalent(path, other, none)) {
      builds->new_files[path] = other;
    }
  }
}

}  // namespace

TwoBuilds RequireTwoBuilds(const fs::path& run, const ProjectMove& move, const Plan& before,
                           const Plan& after) {
  const Json build = BuildOfMovedRun(run, move);
  const std::string old_bin = FlagOfPlan(before, "bin"), new_bin = FlagOfPlan(after, "bin");
  TwoBuilds builds;
  RestoreOldBuild(build, *RequireBuild(before), &builds);
  if (old_bin.empty() && !new_bin.empty() && !after.target->file.empty()) {
    TakeProgramsFrom(new_bin, build, after.target->file.parent_path(), &builds);
  }
  const auto used = [&build](const auto& file) { return WasUsed(build, file.first); };
  const auto commands = [](const TestOptions& of) {
    return std::tie(of.setup, of.run, of.check, of.folder);
  };
  builds.may_be_same = commands(before.options) == commands(after.options) &&
                       std::ranges::none_of(builds.old_files, used) &&
                       OptionsOfStore(before) == OptionsOfStore(after);
  if (builds.may_be_same && old_bin == new_bin &&
      FlagOfPlan(before, "release") == FlagOfPlan(after, "release")) {
    throw UsageError(
        Format("--compare needs a new build, but nothing has changed that a server of the run ran. "
               "Build the store again, or name the new build at the end: -- --bin DIR{}",
               after.options.run.empty()
                   ? ""
                   : ". A run keeps no copy of your commands' files, so name their new version "
                     "with -- --run LINE or -- --folder DIR"));
  }
  return builds;
}

fs::path ShrunkFolderOf(const Original& original) {
  const fs::path& run = original.directory;
  const fs::path of_search = run.string() + kShrunkSuffix;
  std::vector<fs::path> folders = {of_search};
  std::error_code none;
  for (const fs::path& parent :
       std::set<fs::path>{original.store / "shrink", "store/shrink", "."}) {
    for (const auto& entry : fs::directory_iterator(parent, none)) folders.push_back(entry.path());
  }
  std::erase_if(folders, [&](const fs::path& folder) {
    const Json result = TryParseJson(ContentOfFile(folder / "shrink.json"));
    return At(result, "confirmed") != true || !exists(folder / "run/test.json", none) ||
           (folder != of_search && TextAt(result, "original") != run.string());
  });
  if (folders.empty()) return {};
  const auto age = [&none](const fs::path& folder) {
    return last_write_time(folder / "shrink.json", none);
  };
  return std::ranges::max(folders, {}, age).lexically_normal();
}

}  // namespace cleave
