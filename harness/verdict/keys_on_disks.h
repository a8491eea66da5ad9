// Reads what the disks have seen of the keys that are written once: see followed_keys.h.
#pragma once

#include <map>
#include <set>

#include "harness/record/followed_keys.h"
#include "harness/verdict/judge.h"

namespace cleave {

struct StepOnDisk {
  int64_t time;  // as in the history
  KeyStep step;
  std::string node, file;
};

struct FollowedWrite {
  uint32_t id;           // in a run, the index of its operation
  int64_t acknowledged;  // as in the history
};
/// By the numbers of their keys.
using FollowedWrites = std::map<int64_t, FollowedWrite>;

/// It stays empty unless the disks have shown nearly all acknowledged writes. It also does if
/// the nodes keep syncing other files than those with the keys, which may then be mere logs.
class KeysOnDisks {
 public:
  using NodesByRole = std::map<std::string, std::vector<std::string>>;

  explicit KeysOnDisks(const RecordedRun& run);
  /// For a cluster that has no history. Times are nanoseconds since 1970.
  KeysOnDisks(const std::filesystem::path& directory, int nodes, NodesByRole roles,
              const FollowedWrites& writes);

  /// Of an acknowledged write; nullptr if it was not followed.
  const std::vector<StepOnDisk>* StepsOf(uint32_t write) const;
  /// "1 of 3 nodes", which had synced such a write when it was acknowledged.
  std::string SyncedAtAnswer(uint32_t write) const;
  /// The same for all of them: usually, and at the least.
  std::optional<CheckResult> Durability() const;

 private:
  struct Seen {
    std::vector<StepOnDisk> steps;
    std::set<int> synced;  // nodes, at the acknowledgement
  };

  void Read(const std::filesystem::path& directory, int64_t origin, const FollowedWrites& writes);

  int nodes_ = 0, replicas_ = 0;  // A role that has stored no key has no replicas.
  NodesByRole roles_;
  std::map<uint32_t, Seen> seen_;
};

}  // namespace cleave
