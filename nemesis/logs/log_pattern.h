// A user's regular expression for the lines of a log. Logs are other people's text, so no line may
// crash or stall the match.
//
// The syntax is ECMAScript's, and a character is a byte. RE2 matches it in linear time. It lacks
// lookaheads and backreferences. For a pattern that has them, RE2 picks the lines that match the
// rest, and a backtracking search decides these within a fixed budget of steps and stack.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace cleave {

class LogPattern {
 public:
  /// Throws std::invalid_argument with what is wrong.
  explicit LogPattern(const std::string& pattern);

  /// Whether a part of the line matches.
  bool FoundIn(std::string_view line);
  /// How many lines counted as no match because the backtracking search gave up.
  int64_t undecided() const { return undecided_; }

 private:
  struct Engines;
  std::shared_ptr<const Engines> engines_;
  int64_t undecided_ = 0;
};

}  // namespace cleave
