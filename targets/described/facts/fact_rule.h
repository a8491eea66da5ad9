// A comparison of the values that one node tells, such as "commit <= max(last, snapshot)":
//
//   comparison = sum ("<=" | "<" | ">=" | ">" | "==" | "!=") sum
//   sum        = ["-"] operand {("+" | "-") operand}
//   operand    = name | digits | ("max" | "min") "(" sum "," sum {"," sum} ")"
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

class FactRule {
 public:
  /// Throws std::invalid_argument, which says what it has expected, and where.
  explicit FactRule(const std::string& text);

  /// Has no answer unless `values` has a number for each name.
  std::optional<bool> Holds(const Json& values) const;

  const std::string& text() const { return text_; }
  /// The text without symbols, for an id: "first at most snapshot plus 1".
  const std::string& words() const { return words_; }
  /// In the order of the text. There is at least one.
  const std::vector<std::string>& names() const { return names_; }

 private:
  std::string text_, words_;
  std::vector<std::string> names_;
  std::function<bool(const Json&)> holds_;
};

/// Whether a comparison can refer to a value of this name.
bool IsNameOfValue(const std::string& text);

}  // namespace cleave
