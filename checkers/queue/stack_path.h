// Fast path for a stack whose values are unique. It is exact. The method is decrease and conquer,
// after Lee & Mathur, "Efficient Decrease-and-Conquer Linearizability Monitoring", OOPSLA 2025. At
// a moment at which no value is certainly inside, the history falls apart into two. If there is no
// such moment, some value lies at the bottom all the time: its push may come first and its pop
// last. Any such value may be taken away without changing the verdict. If there is none, there is
// no linearization.
#pragma once

#include "checkers/object/fast_path.h"

namespace cleave {

/// Functions push(v) and pop() → v, or null if the stack was empty; it is empty at first. Not
/// applicable if values repeat or are null, or to other functions and failures. Not applicable
/// either if the verdict depends on which crashed pop took which value, and the likeliest choices
/// fail.
/// O(n (log n + c²)) for concurrency c, O(n log n) in practice. Anomalies: unexpected, duplicated,
/// future, reordered, not-empty. Thread-safe.
FastResult CheckStackPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

}  // namespace cleave
