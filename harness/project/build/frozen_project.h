// A copy of the user's project as it was when the command began. Nodes with private files see it
// in front of the real folder, so the user may edit and build while a search goes on.
#pragma once

#include "harness/base/json.h"
#include "harness/project/build/file_archive.h"

namespace cleave {

/// Each run unpacks the copy, so its size is limited. Files that a command names come first, then
/// code, and then other small files. Each group begins at the top of the project.
struct FrozenLimits {
  uintmax_t of_named = uintmax_t{512} << 20, of_others = uintmax_t{128} << 20;  // bytes
  uintmax_t of_plain_file = uintmax_t{256} << 10;                               // that is no code
  size_t files = 5'000;
};

/// Its files have their whole paths as names. Code that did not fit, and installed packages, are
/// only watched.
class FrozenProject : public FileArchive {
 public:
  using FileArchive::FileArchive;
  /// Copies the folder of the target file.
  FrozenProject(const std::filesystem::path& target_file, const Json& description,
                const FrozenLimits& limits = {});

  /// Whether some of the user's own code did not fit.
  bool LacksCode() const;

 private:
  /// Returns false if it has no `room`, or if somebody writes to the file.
  bool Freeze(const std::filesystem::path& path, File::Kind kind, uintmax_t* room);
};

}  // namespace cleave
