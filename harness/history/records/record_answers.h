// Finds out what the operation of a record returned. Each field that the operation's function does
// not use gets a note, and a doubt if it could change the verdict.
#pragma once

#include "harness/history/records/record_outcomes.h"
#include "harness/history/records/timed_operations.h"

namespace cleave {

class RecordAnswers {
  using Role = RecordRole;
  using Status = RecordStatus;

 public:
  /// `outcomes` has learned all records. `missing` is the result of a read that lacks the field.
  RecordAnswers(RecordReading* reading, RecordOutcomes* outcomes, ValueId missing)
      : in_(*reading), outcomes_(*outcomes), missing_(missing) {}

  /// Sets the outcome and the answer of an operation that has its function and its input.
  void Complete(const Record& r, TimedOperation* op);
  /// Whether any read returned something else than null.
  bool reads_values() const { return reads_values_; }

 private:
  void OfRead(const Record& r, Status status, TimedOperation* op);
  void DoubtResult(const Record& r, TimedOperation* op);
  void OfDelete(const Record& r, Status status, RawEvent* done);
  void OfUpdate(const Record& r, TimedOperation* op);
  void OfMismatch(const Record& r, RawEvent* done);
  void ForModel(const Record& r, Status status, RawEvent* done);
  /// Returns whether the other reading is in force.
  bool LeaveOutAnswer(RecordGuess kind, const Record& r, Role role, FunctionId f);
  bool Answers(const Record& r, FunctionId f);

  RecordReading& in_;
  RecordOutcomes& outcomes_;
  const ValueId missing_;
  bool reads_values_ = false, wrapped_ = false;
};

}  // namespace cleave
