// Checks that a queue which answered "empty" was empty at some moment of that operation.
#pragma once

#include "checkers/findings.h"

namespace cleave {

/// Whether an operation says that the queue was empty: an ok drain, a dequeue of null, or a failed
/// dequeue that observed [] or null, or whose error says so.
bool FoundQueueEmpty(const History& history, uint32_t operation);

/// Reports `not-empty`, if the promise forbids stale reads. An element is certainly inside from its
/// acknowledgement until the call of the operation that takes it. Operations of unknown outcome
/// take the elements that never came out, the oldest first. An element that was enqueued twice
/// proves nothing. O(n log n).
Shown JudgeEmptyAnswers(Findings* findings);

}  // namespace cleave
