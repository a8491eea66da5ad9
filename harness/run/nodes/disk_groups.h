// Learns the replica groups of a store from which disks get each key: see followed_keys.h. This is
// evidence like the guess of a leader. It aims faults and excuses a store, and never accuses one.
#pragma once

#include <filesystem>
#include <map>

#include "harness/history/store_shape.h"

namespace cleave {

class DiskGroups {
 public:
  /// Takes the lines that the node's file of keys has got since the last call.
  void Read(const std::string& node, const std::filesystem::path& file);
  /// The node has written the key with this number. `time` is in nanoseconds.
  void Wrote(const std::string& node, int64_t key, int64_t time);
  size_t keys() const { return writes_.size(); }

  /// The nodes that wrote the key together with its first writer. StoreShape::GroupWith then gives
  /// the group that had the key at that time.
  NodeSet FirstWriters(int64_t key) const;
  /// The groups, named by their members, as in "n1+n2+n3". Empty unless the keys written before
  /// `until` show two or more. O(keys · log(keys)).
  std::vector<ReplicaGroup> Groups(int64_t until) const;

 private:
  std::map<int64_t, std::map<std::string, int64_t>> writes_;  // the first of each key on each node
  std::map<std::string, std::streamoff> read_;                // bytes of each node's file
};

}  // namespace cleave
