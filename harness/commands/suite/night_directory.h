// The directory of a night. night.json has its plan, and runs.jsonl a line for each finished run.
// These two are its whole state: the pages are made from them.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/scoped_fd.h"
#include "harness/commands/suite/results/digest.h"

namespace cleave {

bool IsNight(const std::filesystem::path& directory);

/// Ignores a last line that a crash has torn. A later line about a run replaces the earlier one.
/// Throws UsageError if there is no night, or if it is damaged.
Night ReadNight(const std::filesystem::path& directory);
/// Whether it has a night with tests: see HistoryEntry. Throws like ReadNight.
bool HasStarted(const std::filesystem::path& directory);

/// A name that is safe in a path, in a link and in the artifacts of CI services.
std::string FolderName(const std::string& name);

/// Points `latest` beside the directory to it, or warns that it cannot. If CI has made a folder of
/// that link, the folder gets another name, unless it is only a copy.
void PointLatestTo(const std::filesystem::path& directory);
/// Makes PARENT/<UTC time>, and points PARENT/latest to it.
std::filesystem::path MakeDatedDirectory(const std::filesystem::path& parent);

/// Whether a suite is running there.
bool IsNightInUse(const std::filesystem::path& directory);

/// The right to write to a night. Methods throw std::system_error if that fails.
class NightDirectory {
 public:
  /// Creates and locks the directory. Throws UsageError if another process holds it, or if a night
  /// would overwrite files that are not its own.
  explicit NightDirectory(const std::filesystem::path& path);

  const std::filesystem::path& path() const { return path_; }
  /// An empty file. Whoever has this descriptor open holds the lock.
  int lock() const { return lock_.get(); }

  /// Moves the night into a new folder below earlier/, and returns that.
  std::filesystem::path SetAside() const;
  /// Replaces the state.
  void Save(const Night& night) const;
  /// Returns once the run is on disk.
  void Append(const NightRun& run) const;
  void WritePages(const NightDigest& digest) const;

 private:
  std::filesystem::path path_;
  ScopedFd lock_;
};

}  // namespace cleave
