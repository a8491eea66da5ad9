// A copy of the user's project as it was when the command began. Nodes with private files see it
// in front of the real folder, so the user may edit and build while a search goes on.
//
// The copy lies in an unnamed file in memory, so it reaches no disk, and ends with the command.
// The command's children find it through an environment variable.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/scoped_fd.h"

namespace cleave {

/// Each run unpacks the copy, so its size is limited. Files that a command names come first, then
/// code, and then other small files. Each group begins at the top of the project.
struct FrozenLimits {
  uintmax_t of_named = uintmax_t{512} << 20, of_others = uintmax_t{128} << 20;  // bytes
  uintmax_t of_plain_file = uintmax_t{256} << 10;                               // that is no code
  size_t files = 5'000;
};

class FrozenProject {
 public:
  struct File {
    enum Kind : char { kFolder = 'd', kCode = 'c', kPlain = 'p', kOnlyWatched = 'w' };

    Kind kind = kPlain;
    uint32_t mode = 0, owner = 0, group = 0;
    int64_t modified = 0, changed = 0;  // mtime and ctime, in nanoseconds
    std::string_view hash = {}, content = {};
  };

  /// Copies the folder of the target file. Throws std::system_error if memory is short.
  FrozenProject(const std::filesystem::path& target_file, const Json& description,
                const FrozenLimits& limits = {});
  /// Reads the `archive` of another process.
  explicit FrozenProject(ScopedFd archive);
  ~FrozenProject();
  FrozenProject(const FrozenProject&) = delete;
  FrozenProject& operator=(const FrozenProject&) = delete;

  const ScopedFd& archive() const { return archive_; }
  /// By their whole paths. Code that did not fit, and installed packages, are only watched.
  const std::map<std::string_view, File>& files() const { return files_; }
  /// nullptr unless the file was copied.
  const File* Copy(const std::filesystem::path& path) const;
  /// Whether some of the user's own code did not fit.
  bool lacks_code() const { return lacks_code_; }

  /// Writes the copies below `root`, under their whole paths. Throws std::system_error.
  void Unpack(const std::filesystem::path& root) const;

 private:
  void Index();

  ScopedFd archive_;
  std::string_view mapped_;
  std::map<std::string_view, File> files_;
  bool lacks_code_ = false;
};

/// The file's ctime in nanoseconds, which every write changes; -1 if it is gone.
int64_t ChangeTimeOf(const char* file);

}  // namespace cleave
