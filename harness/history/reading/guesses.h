// What a reader had to guess about a file. A verdict stands only if it does not depend on these
// guesses (see readings.h).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

struct ReaderGuess {
  std::string doubt;  // what is open, and the options that settle it
  bool doubts_valid = true, doubts_invalid = true;
  /// The bit with which `read_again` guesses otherwise. If it is 0, no other reading can be judged,
  /// and the doubt always stands.
  uint32_t other_reading = 0;
};

/// A field that is about the whole history, and that the reader has left out.
struct FieldBeside {
  std::string name;
  ValueId value;
};

struct ReaderGuesses {
  std::vector<ReaderGuess> all = {};
  std::vector<FieldBeside> beside = {};
  std::vector<std::string> uninvoked = {};  // functions whose events were left out
  /// The initial value as JSON, if the file has one and the user gave none; otherwise "".
  std::string initial = {};
  /// Returns the history with the other readings whose bits are set. May throw HistoryError.
  std::function<History(const History& first, uint32_t other_readings)> read_again = {};
};

}  // namespace cleave
