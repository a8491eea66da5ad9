// See replaced_files.h.
#include "harness/cluster/view/replaced_files.h"

#include <sys/mount.h>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/cluster/view/read_only.h"

namespace cleave {
namespace {

std::set<std::filesystem::path>& PathsWithOtherFiles() {
  static std::set<std::filesystem::path> paths;
  return paths;
}

}  // namespace

void ReplaceFiles(const std::map<std::string, std::string>& files) {
  for (const auto& [path, other] : files) {
    const std::string what = Format("replacing {} for this run", path);
    Checked(mount(other.c_str(), path.c_str(), nullptr, MS_BIND, nullptr), what);
    MakeMountReadOnly(path);
    PathsWithOtherFiles().insert(std::filesystem::canonical(path));
  }
}

const std::set<std::filesystem::path>& ReplacedFiles() { return PathsWithOtherFiles(); }

std::filesystem::path& FrozenRoot() {
  static std::filesystem::path root;
  return root;
}

}  // namespace cleave
