// Fast path for generated identifiers. It is exact: if no two are equal, any order explains them.
#pragma once

#include "checkers/object/fast_path.h"

namespace cleave {

/// The function is generate() → id. O(n), or O(n log n) if the object has few of the history's
/// values. The anomaly is non-linearizable. Thread-safe.
FastResult CheckIdsPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

}  // namespace cleave
