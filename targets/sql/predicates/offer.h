// What a SQL target says about the workload `sql`: its flags, its promises and its variants.
#pragma once

#include <string>
#include <vector>

#include "harness/run/target.h"

namespace cleave {

/// What the vendor documents for a value of --isolation.
struct SqlLevel {
  std::string isolation, promise;
  double weight = 0;  // in a search; 0: it is left out
};

/// Adds the data type `sql`, --features and --script. Call it once `connect` is set. A level
/// without a promise gets monotonic-snapshot-read. If the target has a `snapshot_setting` and that
/// is on, repeatable-read promises snapshot isolation.
void OfferPredicates(TargetInfo* info, const std::vector<SqlLevel>& levels,
                     const std::string& snapshot_setting = "");

}  // namespace cleave
