// Divides the clients into groups, each of which works on one key at a time.
#pragma once

#include <algorithm>

#include "workloads/built_in.h"

namespace cleave {

struct KeyGroups {
  int64_t keys;  // that are in use at once
  int threads;   // of each key
};

inline KeyGroups GroupsOfKeys(const WorkloadOptions& options, int usual_threads) {
  const int64_t keys = std::clamp<int64_t>(
      options.key_count > 0 ? options.key_count : options.concurrency / usual_threads, 1,
      options.concurrency);
  // Rounded up, so that there are never more groups than requested keys. The last group may be
  // smaller.
  return {keys, static_cast<int>((options.concurrency + keys - 1) / keys)};
}

}  // namespace cleave
