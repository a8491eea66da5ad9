// See night_builds.h.
#include "harness/commands/suite/night_builds.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/system_files.h"
#include "harness/commands/suite/run_files.h"

namespace cleave {

Json TargetOfRun(const std::filesystem::path& run) {
  const Json test = TryParseJson(ReadFileEnd(run / "test.json"));
  return At(test, "target");
}

SeenBuilds BuildsOfNight(const std::filesystem::path& directory, const Night& night) {
  SeenBuilds seen;
  for (const NightRun& run : night.runs) {
    // A search chooses among releases by itself.
    const std::string test =
        run.explored.words.empty() ? Format(" in the test '{}'", run.test) : "";
    if (!test.empty() && !run.first.store_version.empty()) {
      seen[Format("the version{}", test)].insert(run.first.store_version);
    }
    const Json target = TargetOfRun(directory / run.first.directory);
    const Json& files = At(At(target, "build"), "files");
    if (!files.is_object()) continue;

    // Beside a user's own build, the machines may have different shells and interpreters.
    bool own = false;
    for (const auto& file : files.items()) own = own || !IsFileOfSystem(file.key());
    for (const auto& file : files.items()) {
      if (own && IsFileOfSystem(file.key())) continue;
      seen[file.key()].insert(DumpJson(file.value()));
      // The machines may have it in different folders.
      const std::string name = std::filesystem::path(file.key()).filename();
      if (!test.empty()) seen[name + test].insert(DumpJson(file.value()));
    }
  }
  return seen;
}

std::string BuildDifference(const SeenBuilds& a, const SeenBuilds& b) {
  for (const auto& [thing, builds] : a) {
    const auto other = b.find(thing);
    if (other == b.end()) continue;
    const bool same = std::ranges::includes(builds, other->second) ||
                      std::ranges::includes(other->second, builds);
    if (!same) return thing;
  }
  return "";
}

}  // namespace cleave
