// Keeps the nodes' files of a run in its data folder, and copies their logs into the results
// without the secrets. So the results never hold a log that is not clean, however the run ends.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// In a node's folder of the results: the ends of the logs that its data directory has.
inline constexpr char kLogsOfData[] = "data-logs";

class PublishedLogs {
 public:
  /// With `mount`, this process and its children find the nodes' files in `run`/nodes. That needs a
  /// mount namespace. Servers that run as other users could not enter the data folder itself.
  /// `project` is the folder of the user's target file: see RemoveOldLines.
  PublishedLogs(const std::filesystem::path& run, bool mount, std::filesystem::path project = {});
  /// Publishes, unless that has been done.
  ~PublishedLogs();

  /// The folder in whose "nodes" the nodes write.
  const std::filesystem::path& home() const { return mounted_ ? run_ : data_; }

  /// Call it once no server runs. Returns what went wrong.
  std::vector<std::string> Publish();

 private:
  struct Progress {
    ino_t file = 0;
    uint64_t copied = 0;
  };

  void FollowLogs();
  void CopyNewLines(const std::filesystem::path& file);
  void PublishNode(const std::filesystem::path& node, std::vector<std::string>* problems) const;

  const std::filesystem::path run_, data_, project_;
  const bool mounted_;
  ScopedFd results_;  // the real `run`/nodes, also while the mount covers it
  std::map<std::filesystem::path, Progress> progress_;
  std::jthread follower_;
};

}  // namespace cleave
