// Warnings about a store that keeps its promises, but would not last: it stays slow after the
// faults, or it leaks. They change no verdict. docs/reference/runs.md has the rules.
#pragma once

#include <istream>
#include <span>
#include <string>
#include <vector>

#include "harness/history/history.h"
#include "harness/history/resource_samples.h"

namespace cleave {

struct HealthWarning {
  std::string name;  // "slow", "memory-growth", "descriptor-growth" or "disk-growth"
  std::string text;
};

/// The "health" of results.json: its "warnings", and the first, highest and last of the
/// "resources" of each node. Null if there is neither. `in` is resources.tsv, which may be
/// missing or torn. `value_size` is the number of bytes in each value that the workload writes.
Json HealthOfRun(const History& history, std::istream& in, int64_t value_size);

/// At most one warning: about the whole store, else about a node, else about a function.
/// O(operations).
std::vector<HealthWarning> FindSlowdown(const History& history,
                                        std::span<const ResourceSample> samples);

/// At most one warning for each resource, about the node on which it grew most. O(samples), and
/// O(operations) for each steady growth.
std::vector<HealthWarning> FindGrowth(const History& history,
                                      std::span<const ResourceSample> samples, int64_t value_size);

}  // namespace cleave
