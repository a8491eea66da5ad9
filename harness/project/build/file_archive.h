// Copies of files in an unnamed file in memory. They reach no disk, and end with the command. The
// command's children find an archive through an environment variable.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// All members throw std::system_error if memory is short.
class FileArchive {
 public:
  struct File {
    /// Of the last two kinds it has no copy. kLacking is the user's own code that did not fit.
    enum Kind : uint8_t { kFolder, kCode, kPlain, kLink, kOnlyWatched, kLacking };

    bool IsOnlyWatched() const { return kind >= kOnlyWatched; }

    Kind kind = kPlain;
    uint32_t mode = 0, owner = 0, group = 0;
    int64_t modified = 0, changed = 0;         // mtime and ctime, in nanoseconds
    std::string_view hash = {}, content = {};  // only code has a hash
  };

  FileArchive();
  /// Reads the archive of another process.
  explicit FileArchive(ScopedFd archive);
  ~FileArchive();
  FileArchive(const FileArchive&) = delete;
  FileArchive& operator=(const FileArchive&) = delete;

  /// The archive that a parent process has shared under this key; closed if there is none.
  static ScopedFd Inherited(const std::string& key);
  /// Call it before any thread starts.
  void Share(const std::string& key) const;

  // These replace a file of the same name. A forked child may call them too.
  /// The file gets the mode, owner and times of `like`, if that exists.
  void Add(const std::string& name, File::Kind kind, const std::filesystem::path& like,
           std::string_view content = {});
  /// Copies a file with its holes, a link, or a folder without its entries. Ignores anything else.
  void AddCopy(const std::string& name, const std::filesystem::path& source, bool is_code = false);
  /// Shows the added files to the members below.
  void Index();

  /// By their names.
  const std::map<std::string_view, File>& files() const { return files_; }
  /// nullptr unless it has the content of such a regular file.
  const File* Copy(const std::filesystem::path& name) const;
  /// Writes the files whose names lie in the folder `part` below `root`.
  void Unpack(const std::filesystem::path& root, const std::string& part = "") const;

 private:
  void AddHead(const std::string& name, File::Kind kind, const std::filesystem::path& like,
               const std::string& hash, size_t size);
  void WriteContent(const File& file, const std::string& path) const;

  ScopedFd archive_;
  std::string_view mapped_;
  std::map<std::string_view, File> files_;
};

/// The file's ctime in nanoseconds, which every write changes; -1 if it is gone.
int64_t ChangeTimeOf(const char* file);

}  // namespace cleave
