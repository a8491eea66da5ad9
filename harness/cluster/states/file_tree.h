// A directory in memory. Trees share all that they have in common, so two of them are compared, and
// one is turned into the other on a real file system, in the time that their difference takes.
#pragma once

#include <filesystem>
#include <map>

#include "harness/cluster/disk/disk_log.h"
#include "harness/cluster/states/file_bytes.h"

namespace cleave {

class TreeNode;
using FileTree = std::shared_ptr<const TreeNode>;

/// A file, a folder or a link. It has no owner, and of its times only that of its last change.
class TreeNode {
 public:
  using Entries = std::map<std::string, FileTree>;

  FileAttributes attributes;
  FileBytes bytes;
  int64_t modified = 0;     // in nanoseconds since 1970
  uint64_t link_group = 0;  // files with the same one are hard links; 0: it has one name

  bool IsFolder() const;
  /// Equal for equal contents, whatever their times are.
  uint64_t Hash() const;
  uint64_t HashOfTimes() const { return MixedHash(modified, sum_of_times_); }
  /// About the bytes that it takes to write the tree. Each name counts as some pages.
  uint64_t Weight() const;
  bool HasLinks() const { return link_group != 0 || linked_ > 0; }

  /// Null if the folder has no such name.
  FileTree Find(const std::string& name) const;
  /// Null removes the name.
  void Put(const std::string& name, FileTree node);
  Entries All() const;
  /// Later copies share the present entries.
  void Share();
  /// At least the names under which the two folders differ, or which lead to hard links.
  std::vector<std::string> NamesUnlike(const TreeNode& other) const;

 private:
  std::shared_ptr<const Entries> shared_;
  Entries changed_;  // null: removed
  uint64_t sum_ = 0, sum_of_times_ = 0, weight_ = 0;
  int64_t linked_ = 0;
};

/// Throws std::system_error, or std::length_error if the tree weighs more than `most`. The result
/// shares the pages that are equal in `like`, which saves time and memory.
FileTree ReadTree(const std::filesystem::path& path, uint64_t most = UINT64_MAX,
                  const FileTree& like = nullptr);

/// Makes `path` hold `wanted`. It must hold `present` now, or nothing if that is null. Throws
/// std::system_error.
void LayTree(const std::filesystem::path& path, const FileTree& present, const FileTree& wanted);

/// The first path under which the trees differ; "" if they are equal.
std::string FirstDifference(const FileTree& one, const FileTree& other,
                            const std::string& path = ".");

}  // namespace cleave
