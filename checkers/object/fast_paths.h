// Finds and runs the fast path of a model. Each path has a file beside its model, whose head has
// the method.
#pragma once

#include <string_view>

#include "checkers/lock/owned_lock.h"
#include "checkers/object/fast_path.h"

namespace cleave {

/// Runs the fast path of the model with that name. Not applicable if the model has none. `permits`
/// is for a semaphore, and `initial` for a register. `order` is as for every path, see fast_path.h.
FastResult CheckFastPath(std::string_view model, const ObjectHistory& object, uint32_t permits,
                         std::vector<uint32_t>* order, ValueId initial = kNull);

/// The evidence of a violation that CheckFastPath found, plus the changes that
/// the evidence mentions but does not cite: the appends of the elements that a
/// list's reads show, or the adds that a counter's read may have seen. These few
/// operations already have no possible order, for the same reason as the whole
/// history. None if no few do. Indices into object.ops, ascending.
/// O(operations log evidence).
std::vector<uint32_t> WithWhatItSpeaksOf(std::string_view model, const ObjectHistory& object,
                                         const FastResult& violation);

/// Functions add(n), inc and increment (1), dec and decrement (-1), and read → integer; 0 at first.
/// Not applicable if adds differ in amount (0 aside), or to other functions, answers and failures.
/// O(n) except for the inverse of Ackermann's function. Anomalies: unexpected (the counter never
/// had that value), stale-read. Thread-safe.
FastResult CheckCounterPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

/// The function is generate() → id. O(n), or O(n log n) if the object has few of the history's
/// values. The anomaly is non-linearizable. Thread-safe.
FastResult CheckIdsPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

/// Functions acquire and release, one permit each; all permits are free at first. permits = 1 is a
/// mutex that is not reentrant. Crashed operations are exact if they are the last of their process.
/// Not applicable if a process releases what it does not hold or acquires twice, or to other
/// functions, amounts and answers, or to refusals of several permits. O(n).
/// Anomaly: held-by-too-many. Thread-safe.
FastResult CheckSemaphorePath(const ObjectHistory& object, uint32_t permits,
                              std::vector<uint32_t>* order = nullptr);

/// Functions acquire and release, which may be refused. Not applicable if a process goes on after a
/// crash. O(n log n). The anomaly is non-linearizable. Thread-safe.
FastResult CheckOwnedLockPath(const ObjectHistory& object, OwnedLock lock,
                              std::vector<uint32_t>* order = nullptr);

/// The model versioned-register. Not applicable if a completed update does not tell its version, or
/// if the verdict depends on which crashed update made which version, and the likeliest choice
/// fails. O(n · concurrency) at worst. The anomaly is non-linearizable. Thread-safe.
FastResult CheckVersionedPath(const ObjectHistory& object, ValueId initial,
                              std::vector<uint32_t>* order = nullptr);

/// Functions enqueue(v) and dequeue() → v, or null if the queue was empty; it is empty at first.
/// Not applicable if values repeat or are null, or to other functions and failures. O(n). The
/// anomaly is non-linearizable. Thread-safe.
FastResult CheckBagPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

/// Functions enqueue(v) and dequeue() → v, or null if the queue was empty; it is empty at first.
/// Not applicable if values repeat or are null, or to other functions and failures. O(n).
/// Anomalies: unexpected, duplicated, future, reordered, lost, not-empty. Thread-safe.
FastResult CheckFifoPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

/// Functions enqueue(v) or insert(v), and dequeue() or delete-min() → v, the smallest, or null if
/// the queue was empty; it is empty at first. Integers come by size, and all other values after
/// them, by id. Not applicable if values repeat or are null, or to other functions and failures.
///
/// Crashed puts are exact. Crashed takes are left out at first. If there is no linearization then,
/// they are given to values that stay in the way, the most urgent first. If there is still none,
/// the path assumes that all values that stay are taken as soon as the first crashed take is
/// called. If even that does not help, there is a violation; otherwise the path is not applicable.
///
/// O(n log n). Anomalies: unexpected, duplicated, future, reordered, lost, not-empty. Thread-safe.
FastResult CheckPriorityPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

/// Functions push(v) and pop() → v, or null if the stack was empty; it is empty at first. Not
/// applicable if values repeat or are null, or to other functions and failures. Not applicable
/// either if the verdict depends on which crashed pop took which value, and the likeliest choices
/// fail.
/// O(n (log n + c²)) for concurrency c, O(n log n) in practice. Anomalies: unexpected, duplicated,
/// future, reordered, not-empty. Thread-safe.
FastResult CheckStackPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);

/// Functions append(v) or add(v), and read → list, where null is an empty list. The object is empty
/// at first. In a list every add has its place; in a set, adds that all reads show together have no
/// order among them. Not applicable if two operations add the same element, or to other functions,
/// answers and failures. O(operations + elements of distinct reads). Anomalies: unexpected,
/// duplicated, incomparable-reads (of sets), incompatible-order (of lists), future-read,
/// stale-read, lost, reordered. Thread-safe.
FastResult CheckListPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);
/// The same for sets: the order of elements in a read says nothing. An element that one read shows
/// twice is still an anomaly.
FastResult CheckGrowSetPath(const ObjectHistory& object, std::vector<uint32_t>* order = nullptr);
/// The same if operations may add an element again, which changes nothing.
FastResult CheckSetOfRepeatedAdds(const ObjectHistory& object);

}  // namespace cleave
