// Reads what the disks have seen of the keys that are written once: see followed_keys.h.
#pragma once

#include <map>

#include "harness/controller/judge/run_checks.h"
#include "harness/run/record/followed_keys.h"

namespace cleave {

struct StepOnDisk {
  int64_t time;  // as in the history
  KeyStep step;
  std::string node, file;
};

class KeysOnDisks {
 public:
  /// It stays empty unless the disks have shown nearly all acknowledged writes.
  explicit KeysOnDisks(const RecordedRun& run);

  /// Of an acknowledged write; nullptr if it was not followed.
  const std::vector<StepOnDisk>* StepsOf(uint32_t write) const;
  /// "1 of 3 nodes", which had synced such a write when it was acknowledged.
  std::string SyncedAtAnswer(uint32_t write) const;
  /// The same for all of them: usually, and at the least.
  std::optional<CheckResult> Durability() const;

 private:
  size_t CountSynced(uint32_t write) const;

  const RecordedRun& run_;
  std::map<uint32_t, std::vector<StepOnDisk>> steps_;
};

std::optional<CheckResult> SummarizeDurability(const RunFacts& facts);

}  // namespace cleave
