// The fields of events that Cleave does not know. A note names them, and a field that looks like a
// key or a result gets another reading (see guesses.h).
#pragma once

#include <map>

#include "harness/history/reader.h"
#include "harness/history/reading/guesses.h"

namespace cleave {

/// Whether the readers may skip a field that EventFieldByName does not know. The fast readers leave
/// an event with any other unknown field to the careful ones.
bool IsIrrelevantEventField(std::string_view name);

class LeftOutFields {
 public:
  /// A parser calls this before each event, because it may parse an event twice or in vain.
  void BeginEvent() { pending_.clear(); }
  void Take(std::string_view name, ValueId value) { pending_.emplace_back(name, value); }
  bool pending() const { return !pending_.empty(); }
  /// The fields that were taken belong to the event at this position.
  void Keep(Position position);

  /// Applies --columns key=NAME, and adds the note and the guesses. `file` is for the note.
  void Finish(std::string_view file, const RecordNames& given, History* history,
              ReaderGuesses* guesses) const;

 private:
  std::vector<std::pair<std::string, ValueId>> pending_;
  std::map<std::string, std::vector<std::pair<Position, ValueId>>> cells_;
  std::string surplus_;  // a field for which there was no room
};

}  // namespace cleave
