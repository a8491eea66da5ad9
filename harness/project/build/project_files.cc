// See project_files.h.
#include "harness/project/build/project_files.h"

#include <dirent.h>
#include <sys/stat.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/run/nodes/private_files.h"
#include "targets/common/cache.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMostListedEntries = 200'000;

bool HoldsPackages(const fs::path& folder) {
  std::error_code absent;
  return folder.filename() == "node_modules" || exists(folder / "pyvenv.cfg", absent);
}

/// Other people's projects lie below these folders.
bool HoldsOtherProjects(const fs::path& folder) {
  return LiesIn(EnvironmentVariable("HOME"), folder.native()) ||
         std::ranges::contains(TemporaryFolders(), folder);
}

CodeFiles NamedInProject(const Json& description, const fs::path& folder, uintmax_t most_script) {
  CodeFiles named = FilesNamedBy(description, folder), inside;
  std::error_code gone;
  for (const fs::path& file : CodeFiles(named)) {
    if (fs::file_size(file, gone) > most_script || !IsCodeFile(file)) continue;
    if (!IsBinaryProgram(file)) named.merge(FilesNamedBy(ContentOfFile(file), folder));
  }
  for (const fs::path& file : named) {
    const fs::path real = fs::canonical(file, gone);
    if (!gone && LiesIn(real, folder.native())) inside.insert(real);
  }
  return inside;
}

}  // namespace

bool HoldsResults(const fs::path& folder) {
  std::error_code absent;
  return exists(folder / "harness.log", absent) || exists(folder / "night.json", absent);
}

ProjectFiles ListProject(const fs::path& target_file, const Json& description,
                         uintmax_t most_plain) {
  const fs::path top = target_file.parent_path(), cache = CachePath("builds").parent_path();
  ProjectFiles project = {NamedInProject(description, top, most_plain), {}, {}, {}};
  project.named.erase(target_file);
  const bool only_top = HoldsOtherProjects(top);
  size_t entries = 0;
  // std::filesystem takes several times as long for each of a hundred thousand files.
  std::deque<std::pair<std::string, bool>> open = {{top, false}};  // with: is it of a package?
  for (; !open.empty() && entries < kMostListedEntries; open.pop_front()) {
    const auto [folder, of_package] = open.front();
    const std::unique_ptr<DIR, int (*)(DIR*)> listing(opendir(folder.c_str()), closedir);
    for (const dirent* entry = nullptr; listing && (entry = readdir(listing.get())); ++entries) {
      const std::string_view name = entry->d_name;
      const std::string path = Format("{}/{}", folder, entry->d_name);
      struct stat file = {};
      if (name == "." || name == ".." || lstat(path.c_str(), &file) != 0) continue;
      if (S_ISDIR(file.st_mode) && !only_top) {
        const bool package = of_package || HoldsPackages(path);
        const bool foreign = name.starts_with('.') || path == cache.native() || HoldsResults(path);
        if (package || !foreign) open.emplace_back(path, package);
      }
      if (S_ISLNK(file.st_mode) && !of_package) project.links.emplace_back(path);
      if (!S_ISREG(file.st_mode) || path == target_file.native()) continue;
      const fs::path whole = path;
      if (project.named.contains(whole)) continue;
      if ((file.st_mode & S_IXUSR) != 0 || HasEndingOfCode(whole)) {
        (of_package ? project.of_packages : project.code).push_back(whole);
      } else if (!of_package && std::cmp_less_equal(file.st_size, most_plain)) {
        project.plain.push_back(whole);
      }
    }
  }
  return project;
}

}  // namespace cleave
