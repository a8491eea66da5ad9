// Rewrites a history into another reading of the same file (see readings.h). Keeps the invariants
// of history.h.
#pragma once

#include <span>

#include "harness/history/history.h"

namespace cleave {

class HistoryEditor {
 public:
  explicit HistoryEditor(History* history) : h_(*history) {}

  void Warn(std::string warning) { h_.warnings_.push_back(std::move(warning)); }
  /// Gives an id to a value that no operation may have.
  void AddValue(const Json& value) { h_.values_.FromJson(value); }
  ValueTable& values() { return h_.values_; }
  /// The operations did what their completions say.
  void TrustCompletions(std::span<const uint32_t> operations);
  /// The operations did what they were asked to. A transaction keeps the results of those reads
  /// that it was asked for.
  void TrustInvocations(std::span<const uint32_t> operations);
  /// The operations have no answer any more.
  void ForgetAnswers(std::span<const uint32_t> operations);
  /// These writes were ok at the time of their info events, which each must have.
  void Acknowledge(std::span<const uint32_t> writes);
  /// The operations answered null.
  void AnswerNull(std::span<const uint32_t> operations) {
    for (const uint32_t i : operations) h_.operations_[i].output = kNull;
  }
  /// Each operation gets its input and its output, except where that is kNoValue.
  void SetValues(std::span<const uint32_t> operations, std::span<const ValueId> inputs,
                 std::span<const ValueId> outputs);
  /// Each operation gets its part as a key, or as a further part of its key. Name all operations.
  void SplitKeys(std::span<const uint32_t> operations, std::span<const ValueId> parts);
  /// Orders and numbers events by their times. Operations of different processes that touch are
  /// concurrent. An event without a time has that of the event above it. O(n log n).
  void OrderByTime();
  /// Moves each invocation up to the previous completion of its process.
  void InvokeEarly();
  /// Removes the events of the nemesis at these ascending positions. No other event moves.
  void ForgetFaultEvents(std::span<const Position> positions);
  /// Keeps the events before `end`. Operations keep their indices, and the open ones become kInfo.
  void CutAt(Position end);

 private:
  struct Moment {
    int64_t time;
    int64_t step;  // orders moments of one time
    Position* position;
  };
  std::vector<int64_t> TimesByPosition() const;
  ValueId AsInvoked(const Operation& op);
  void Renumber(std::vector<Moment> moments);

  History& h_;
};

}  // namespace cleave
