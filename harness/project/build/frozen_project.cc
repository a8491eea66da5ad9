// See frozen_project.h.
#include "harness/project/build/frozen_project.h"

#include <algorithm>

#include "harness/base/read_file.h"
#include "harness/project/build/project_files.h"

namespace cleave {

namespace fs = std::filesystem;

FrozenProject::FrozenProject(const fs::path& target_file, const Json& description,
                             const FrozenLimits& limits) {
  const ProjectFiles project = ListProject(target_file, description, limits.of_plain_file);
  uintmax_t room = limits.of_named;
  for (const fs::path& file : project.named) {
    if (!Freeze(file, IsCodeFile(file) ? File::kCode : File::kPlain, &room))
      Add(file, File::kOnlyWatched, file);
  }
  room = limits.of_others;
  size_t copies = 0;
  for (const fs::path& file : project.code) {
    if (++copies > limits.files || !Freeze(file, File::kCode, &room))
      Add(file, File::kLacking, file);
  }
  for (const fs::path& file : project.plain) {
    if (++copies <= limits.files) Freeze(file, File::kPlain, &room);
  }
  for (const fs::path& file : project.of_packages) Add(file, File::kOnlyWatched, file);
  Index();
  std::set<fs::path> folders;
  std::vector<fs::path> entries = project.links;
  for (const auto& [path, file] : files()) {
    if (!file.IsOnlyWatched()) entries.emplace_back(path);
  }
  for (const fs::path& path : entries) {
    for (fs::path above = path.parent_path(); folders.insert(above).second;) {
      above = above.parent_path();
    }
  }
  for (const fs::path& folder : folders) Add(folder, File::kFolder, folder);
  Index();
}

bool FrozenProject::Freeze(const fs::path& path, File::Kind kind, uintmax_t* room) {
  std::error_code gone;
  const uintmax_t size = fs::file_size(path, gone);
  if (gone || size > *room || access(path.c_str(), R_OK) != 0) return false;
  const int64_t before = ChangeTimeOf(path.c_str());
  const std::string content = ContentOfFile(path);
  if (content.size() != size || ChangeTimeOf(path.c_str()) != before) return false;
  *room -= size;
  Add(path, kind, path, content);
  return true;
}

bool FrozenProject::LacksCode() const {
  return std::ranges::any_of(files(),
                             [](auto& file) { return file.second.kind == File::kLacking; });
}

}  // namespace cleave
