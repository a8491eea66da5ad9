// Notices that a store has sent a snapshot, or has compacted its log so that it must send one. This
// guides faults and reports coverage, and never decides a verdict.
#pragma once

#include <functional>
#include <map>

#include "harness/run/cluster.h"
#include "harness/run/nodes/server_logs.h"

namespace cleave {

/// The target's coverage marker for a node that receives a snapshot.
inline constexpr char kSnapshotMarker[] = "snapshot-transfer";

struct SnapshotSources {
  /// An expression of RE2 for the log line of kSnapshotMarker. Without it, the disks must do.
  std::string marker = {};
  /// Leads to the node's data, where no fault delays a look; "" if it is out of sight.
  std::function<std::filesystem::path(const Node&)> data = nullptr;
};

/// A compaction shrinks a log, removes one of its segments or an older snapshot, or renames a new
/// file over an old one.
class CompactionWatch {
 public:
  /// Whether the folder shows one since the earlier looks.
  bool Look(const std::filesystem::path& folder);

 private:
  struct File {
    uintmax_t largest = 0;
    uint64_t inode = 0;
    bool lasted = false;  // unlike a draft that is about to be renamed
    int smaller = 0;      // looks in a row; one may fall into the rewriting of the file
  };
  std::map<std::filesystem::path, File> files_;
};

class SnapshotSigns {
 public:
  /// Only what happens from now on counts. The nodes and `sources` must outlive it.
  SnapshotSigns(const std::vector<Node*>& nodes, const SnapshotSources& sources);

  /// A server may rewrite its files when it starts, so its disk shows nothing any more.
  void Restarts(const Node& node) { disks_.erase(&node); }
  /// Call it several times a second, because a log soon grows again.
  bool Seen();

 private:
  const SnapshotSources& sources_;
  std::vector<ServerLogs> logs_;
  std::map<const Node*, CompactionWatch> disks_;
  bool seen_ = false;
};

}  // namespace cleave
