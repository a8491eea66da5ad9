// One run of a program on a disk: the directory at its start, its calls, and for each change the
// time in which a crash can lose it. A *point* is the moment after so many calls.
#pragma once

#include <array>
#include <optional>
#include <set>

#include "harness/cluster/states/file_tree.h"

namespace cleave {

/// Each allows all power losses of the one before it. A kill loses nothing.
enum class CrashRules : uint8_t { kKill, kExt4, kStrict };

class Recording {
 public:
  static constexpr size_t kNever = SIZE_MAX;

  /// One value for each of the rules.
  template <class T>
  struct ByRules : std::array<T, 3> {
    T& operator()(CrashRules rules) { return (*this)[static_cast<size_t>(rules)]; }
    const T& operator()(CrashRules rules) const { return (*this)[static_cast<size_t>(rules)]; }
  };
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
    ByRules<size_t> durable_at = {{0, kNever, kNever}};  // the first such point
    size_t failed_at = kNever;  // from this point on, only the size that it gave can be saved

    off_t page() const { return range.begin - range.begin % kDiskPage; }
  };

  struct File {
    FileTree original;  // null if the run has made it
    Versions<FileAttributes> attributes;
    ByRules<Versions<FileBytes>> durable;
    std::vector<Change> changes = {};
    uint64_t link_group = 0;
    std::string last_path = {};
  };

  /// Throws std::runtime_error if the log uses a file that `start` lacks.
  Recording(FileTree start, DiskLog log);

  const FileTree& start() const { return start_; }
  const std::vector<LoggedCall>& calls() const { return log_.calls; }
  const std::vector<File>& files() const { return files_; }
  /// Where the files were at the start, as far as the run has touched them.
  const std::map<NameInFolder, FileId>& first_names() const { return first_names_; }
  /// The first point at which the name of this call is durable.
  size_t NameDurableAt(size_t call, CrashRules rules) const { return names_[call](rules); }
  /// What the program has printed until the point.
  std::string_view LinesAt(size_t point) const { return {output_.data(), printed_[point]}; }
  std::optional<size_t> failed_sync() const { return failed_sync_; }

  /// What programs see at the end.
  FileTree End() const;

 private:
  /// What only the constructor needs of a file.
  struct Open {
    ByRules<std::vector<size_t>> pending;  // places in `changes`
    std::set<off_t> failed_pages;
  };

  void AddFile(const LoggedFile& logged);
  void AddOtherNames(FileId folder);
  void Take(size_t place);
  void Take(const CallEffect& effect, size_t point);
  void Add(FileId file, Change change);
  void Write(size_t place);
  void Save(const CallEffect& effect, CrashRules rules, size_t point);
  FileBytes& NewVersion(FileId file, CrashRules rules, size_t point);

  FileTree start_;
  DiskLog log_;
  std::vector<File> files_;
  std::vector<Open> open_;
  std::map<NameInFolder, FileId> first_names_;
  std::vector<ByRules<size_t>> names_;  // for each call
  std::string output_;
  std::vector<size_t> printed_ = {0};  // for each point
  std::optional<size_t> failed_sync_;
};

}  // namespace cleave
