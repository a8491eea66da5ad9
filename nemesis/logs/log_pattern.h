// A user's regular expression for the lines of a log. Logs are other people's text, so no line may
// crash or stall the match.
//
// PCRE2 matches it, in its dialect for ECMAScript. A character is a byte, unless the pattern has
// a \u. The search backtracks, so each line has a budget of steps and memory.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace cleave {

class LogPattern {
 public:
  /// Throws std::invalid_argument with what is wrong.
  explicit LogPattern(const std::string& pattern);

  /// Whether a part of the line matches. After a line that was beyond the budget, none does: that
  /// line may have been the first match.
  bool FoundIn(std::string_view line);
  bool gave_up() const { return gave_up_; }

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
  bool gave_up_ = false;
};

}  // namespace cleave
