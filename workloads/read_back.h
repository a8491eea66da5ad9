// Reads old keys again, during the run and at its end, for workloads whose keys retire.
#pragma once

#include <functional>

#include "harness/run/workload.h"

namespace cleave {

/// Keys are k0, k1, …. A group is `width` keys in a row, which one operation reads.
struct ReadBack {
  int64_t width = 1;
  int64_t live = 1;  // groups that are in use at once
  /// The operation that reads a group. `n` differs for each operation of the run.
  std::function<Op(int64_t group, int64_t n)> read = nullptr;
  /// The operation is a write that the store must refuse.
  bool by_refusal = false;
  /// If it is set, some operations write a key that nothing else writes. It needs a width of 1.
  std::function<Op(int64_t key)> write_once = nullptr;
  /// If it is set too, some of those keys are deleted after faults.
  std::function<Op(int64_t key)> remove = nullptr;
};

/// The final reads of a longer run are a sample of this many groups.
inline constexpr int64_t kMostGroupsReadBack = 10'000;

/// Mixes reads of old keys into the workload's generator, and gives it final reads of all keys. The
/// two generators share what they have seen, so the workload serves for one run.
void AddReadBack(const WorkloadOptions& options, ReadBack how, Workload* workload);

/// Sets Workload::write_used_keys to the newest keys and a sample of all ages. Call it after
/// AddReadBack. `n` is a number that no other operation of the run has.
void WriteUsedKeys(std::function<Op(int64_t key, int64_t n)> write, Workload* workload);

}  // namespace cleave
