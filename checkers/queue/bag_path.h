// Fast path for a queue without an order, whose values are unique. It is exact. Each value must
// come out at most once and not before it went in, and no answer "empty" may fall into a time when
// some value was certainly inside. Values that never came out are given to the crashed dequeues,
// the first value to the first dequeue, because that leaves the queue empty as often as possible.
#pragma once

#include "checkers/object/fast_path.h"

namespace cleave {

/// Functions enqueue(v) and dequeue() → v, or null if the queue was empty; it is empty at first.
/// Not applicable if values repeat or are null, or to other functions and failures. O(n). The
/// anomaly is non-linearizable. Thread-safe.
FastResult CheckBagPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

}  // namespace cleave
