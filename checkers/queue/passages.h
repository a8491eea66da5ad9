// Pairs the puts and takes of a container whose values are unique,
// and finds the anomalies that queues and stacks have in common.
// The fast paths of queues, priority queues and stacks build on it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/object/fast_path.h"
#include "harness/history/columns/column.h"

namespace cleave {

/// One value's way through a container. The value is certainly inside in (put_ret, take_call), if
/// that is not empty. This is its certain stay.
struct Passage {
  Position put_call;
  Position put_ret;             // kNever: crashed
  Position take_call = kNever;  // kNever: it stays
  Position take_ret = kNever;   // kNever: it stays, or a crashed operation took it
  uint32_t put;                 // index into ObjectHistory::ops
  uint32_t take = kNone;        // the completed take that got it
};

struct Passages {
  BigVector<Passage> values;          // in call order of the puts; see PairPutsAndTakes
  BigVector<uint32_t> empty_answers;  // indices into ops, in call order
  BigVector<uint32_t> crashed_takes;  // the same
  bool decided = false;               // `result` is final, and the rest is incomplete
  FastResult result;
};

/// Pairs puts and takes by value. Crashed puts whose value nobody took are left out: if there is a
/// linearization with them, there is one without. The result is decided if values repeat or are
/// null, if operations are unknown, or if a value was taken from nowhere, twice, or too early.
/// O(operations).
Passages PairPutsAndTakes(const ObjectHistory& object, FunctionId put, FunctionId take);

/// Finds a take that answered "empty" although something was inside at every moment of it: [call,
/// ret] lies within the union of certain stays. `by_put_ret` orders the values. If nothing is
/// wrong, the result has no anomaly, and *gaps (unless it is null) gets an event for each answer.
/// It is the first event of the take such that nothing is certainly inside between it and the next
/// event. O(values + answers).
FastResult CheckEmptyAnswers(const ObjectHistory& object, const Passages& passages,
                             std::span<const uint32_t> by_put_ret,
                             BigVector<Position>* gaps = nullptr);

/// The operation that took a value: its take, or the crashed operation that it was given to; kNone
/// if it stays. O(log n).
uint32_t TakerOf(const ObjectHistory& object, const Passage& passage);

/// Puts the chosen values into words, with how long each was certainly inside, separated by commas.
/// Adds their operations to *evidence.
std::string StaysInWords(const ObjectHistory& object, const BigVector<Passage>& values,
                         std::span<const uint32_t> chosen, std::vector<uint32_t>* evidence);

/// The fewest values whose certain stays cover (from, to) without a gap. Such values must exist.
/// The first one is inside before `from`, unless `from` is its put_ret. O(values).
std::vector<uint32_t> FewestToCover(std::span<const Passage> values,
                                    std::span<const uint32_t> by_put_ret, Position from,
                                    Position to);

}  // namespace cleave
