// One run of a program on a disk: the directory at its start, its calls, and for each change the
// time in which a crash can lose it. A *point* is the moment after so many calls.
#pragma once

#include <algorithm>
#include <optional>
#include <set>

#include "harness/cluster/states/file_tree.h"

namespace cleave {

/// Each allows all power losses of the one before it. A kill loses nothing.
enum class CrashRules : uint8_t { kKill, kExt4, kStrict };

class Recording {
 public:
  static constexpr size_t kNever = SIZE_MAX;

  /// Each value holds from the point before it.
  template <class T>
  using Versions = std::vector<std::pair<size_t, T>>;

  /// A new size, or the part of a write that lies in one page.
  struct Change {
    size_t call;
    bool resizes;
    ByteRange range;  // of a new size, only the end counts
    off_t size_before;
    FileBytes::PagePtr before = {}, after = {};
    size_t durable_at = kNever;  // the first such point
    size_t failed_at = kNever;   // from this point on, only the size that it gave can be saved

    off_t page() const { return range.begin - range.begin % kDiskPage; }
  };

  /// A file that moves to another folder may keep its old name too, as on btrfs.
  struct OldName {
    size_t gone_at = kNever;    // the point at which its folder is synced
    size_t reused_by = kNever;  // the next call that gives it to a file
  };

  struct File {
    FileTree original;  // null if the run has made it
    Versions<FileAttributes> attributes = {};
    Versions<int64_t> times = {};
    Versions<FileBytes> cached = {}, durable = {};
    std::vector<Change> changes = {};
    std::vector<size_t> replacements = {};  // the calls by which it has replaced another file
    size_t appends = 0;
    uint64_t link_group = 0;
    std::string last_path = {};
  };

  /// `lines` were printed before its start. The disk writes `sector` bytes as a whole. Throws
  /// std::runtime_error if the log uses a file that `start` lacks.
  Recording(FileTree start, DiskLog log, std::string_view lines = "", off_t sector = kDiskSector);

  const FileTree& start() const { return start_; }
  /// Writes have lost their `bytes`.
  const std::vector<LoggedCall>& calls() const { return log_.calls; }
  const std::vector<File>& files() const { return files_; }
  off_t sector() const { return sector_; }
  bool piped() const { return log_.piped; }
  /// Where the files were at the start, as far as the run has touched them.
  const std::map<NameInFolder, FileId>& first_names() const { return first_names_; }
  /// The first point at which the name of this call is durable by the strict rules.
  size_t NameSettledAt(size_t call) const { return settled_[call]; }
  /// Null unless the call has moved a file to another folder.
  const OldName* OldNameOf(size_t call) const;
  /// How many calls ext4's journal has at the point.
  size_t CommittedAt(size_t point) const;
  /// What the program has printed until the point.
  std::string_view LinesAt(size_t point) const { return {output_.data(), printed_[point]}; }
  /// The first call that has failed, and the last restart.
  std::optional<size_t> failure() const { return failure_; }
  std::optional<size_t> restart() const { return restart_; }
  /// About the bytes of memory that it takes.
  uint64_t Weight() const;

  /// What programs see at the point, and at the end.
  FileTree CacheAt(size_t point) const;
  FileTree End() const { return CacheAt(calls().size()); }

 private:
  /// What only the constructor needs of a file.
  struct Open {
    std::vector<size_t> pending;  // places in `changes`
    std::set<off_t> failed_pages;
  };

  void AddFile(const LoggedFile& logged);
  void AddOtherNames(FileId folder);
  void Take(size_t place);
  void Take(const CallEffect& effect, size_t point);
  void FollowOldNames(size_t place);
  void Add(FileId file, Change change);
  void Write(size_t place);
  void Save(const CallEffect& effect, size_t point);

  FileTree start_;
  DiskLog log_;
  off_t sector_;
  std::vector<File> files_;
  std::vector<Open> open_;
  std::map<NameInFolder, FileId> first_names_;
  std::vector<size_t> settled_;  // for each call
  Versions<size_t> committed_ = {{0, 0}};
  std::map<size_t, OldName> old_names_;                 // by their calls
  std::multimap<NameInFolder, size_t> open_old_names_;  // that are not gone
  std::string output_;
  std::vector<size_t> printed_;  // for each point
  std::optional<size_t> failure_, restart_;
  uint64_t written_ = 0;
};

/// The value that holds at the point.
template <class T>
const T& VersionAt(const Recording::Versions<T>& versions, size_t point) {
  const auto later = std::ranges::upper_bound(versions, point, {}, &std::pair<size_t, T>::first);
  return std::prev(later)->second;
}

}  // namespace cleave
