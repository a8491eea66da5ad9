// One reading of a file of records: what its steps have learned so far, and what they had to guess.
// A file is read again for each guess on which a verdict may rest, with that guess turned round.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/history/records/record_table.h"

namespace cleave {

/// The kinds of guesses. Each says what its other reading is.
enum class RecordGuess : uint8_t {
  kSilentOutcome,  // a record that does not tell its outcome is info
  kZero,           // 0 or "" is the same as an absent key, and tells nothing more
  kErrorAnswers,   // an unknown error says that the key is absent, or that a cas met another value
  kFailure,        // an update whose failure or success is doubtful is info
  kAbsentWord,     // a read of a word like "NoSuchKey", which nobody wrote, found no key
  kUpdateAnswers,  // an update returns what it found
  kRefusal,        // a result like false or "conflict" is a failure, also for a user's model
  kFlagIsResult,   // the field `ok` is the result of a user's function
  // These have no other reading.
  kLostAnswer,   // something was left out that can only rule out more orders
  kLostMeaning,  // something was left out that may change what an operation does
  kWrapped,      // a map may only wrap the value
  kKinds,
};

/// A set of values, with one bit for each.
class ValueMarks {
 public:
  bool contains(ValueId value) const { return value < marks_.size() && marks_[value]; }
  /// Returns whether the value is new.
  bool Add(ValueId value) {
    if (contains(value)) return false;
    if (value >= marks_.size()) marks_.resize(2 * size_t{value} + 64);
    marks_[value] = true;
    return true;
  }

 private:
  std::vector<bool> marks_;
};

class RecordReading {
 public:
  using Role = RecordRole;

  /// `other_readings` has the bits of the guesses that are turned round.
  RecordReading(const RecordFile& file, uint32_t other_readings, EventCollector* collector);

  /// What an option mends in all records is said once, so that it hides no other error.
  void Fail(const Record& r, const std::string& reason) {
    if (!reason.contains("give --") || noted_.insert(reason).second)
      FailRecord(r.origin, reason, collector);
  }
  void NoteOnce(const Origin& origin, const std::string& text);
  /// Names a field that the function has no use for, and that cannot change a verdict.
  void NoteUnused(const Record& r, Role role, FunctionId f);

  /// Records a guess, and returns whether its other reading is in force. `words` returns what was
  /// assumed, and the options that settle it. Only the first guess of a kind is put into words.
  template <class Words>
  bool Guess(RecordGuess kind, const Origin& origin, Words words) {
    const uint32_t bit = 1U << static_cast<unsigned>(kind);
    if ((guessed_ & bit) == 0) AddGuess(kind, origin, words());
    guessed_ |= bit;
    return IsOther(bit);
  }
  bool IsOther(uint32_t bit) const { return (other_readings_ & bit) != 0; }

  bool IsZero(ValueId value) const { return IsZeroValue(values, value); }
  bool Is(ValueId v, ValueKind kind) const { return v != kNoValue && values.kind(v) == kind; }
  bool IsText(ValueId value) const { return Is(value, ValueKind::kString); }
  bool IsBool(ValueId v) const { return Is(v, ValueKind::kTrue) || Is(v, ValueKind::kFalse); }
  std::string Text(ValueId value) const {
    return IsText(value) ? std::string(values.AsText(value)) : values.ToText(value);
  }
  static ValueId OrNull(ValueId value) { return value == kNoValue ? kNull : value; }
  ValueId Pair(ValueId a, ValueId b) { return values.List(std::array{OrNull(a), OrNull(b)}); }
  /// The file's name of the column that has this role.
  std::string Column(Role role) const;
  const std::string& Name(FunctionId f) const { return names_[f]; }

  bool Observes(FunctionId f) const { return f < observes_.size() && observes_[f]; }
  static bool Writes(FunctionId f) { return f == kWrite || f == kPut; }
  static bool Reads(FunctionId f) { return f == kRead || f == kGet; }
  /// Whether the store may answer no.
  static bool Asks(FunctionId f) { return f == kCas || f == kAcquire || f == kRelease; }
  static bool OnRegister(FunctionId f) {
    return Reads(f) || Writes(f) || f == kCas || f == kDelete;
  }
  void Write(ValueId value) {
    written.Add(value);
    writes_maps = writes_maps || Is(value, ValueKind::kMap);
  }
  /// Call it for each function that a record has.
  void Use(FunctionId f, const std::string& name);

  const RecordFile& file;
  const RecordNames& given;
  EventCollector* const collector;
  ValueTable& values;
  const bool structs;      // the records are Go's, in which a field that was not set is zero
  bool versioned = false;  // puts have a Version
  bool exact = false;      // a user's model gets the results as they are
  bool registers = true;   // all functions are those of registers
  std::set<FunctionId> used;
  ValueMarks written;
  bool writes_maps = false;
  bool omits_values = false;   // a record lacks the field of a value that was read or written
  bool lacks_answers = false;  // an operation that must tell how it ended does not

 private:
  void AddGuess(RecordGuess kind, const Origin& origin, const std::string& words);

  const uint32_t other_readings_;
  uint32_t guessed_ = 0;
  std::vector<bool> observes_;  // by function
  std::vector<std::string> names_;
  std::set<std::string> noted_;
  std::set<std::pair<Role, FunctionId>> unused_;
};

}  // namespace cleave
