// What each model reads: its functions, and the shapes of their arguments and answers.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// The values that a model reads in one place.
struct ValueShape {
  const char* words;  // completes "it expects …"
  /// `value` is the input or the output of `op`, and never kNoValue.
  bool (*fits)(const ValueTable& values, const Operation& op, ValueId value);
};

struct Signature {
  std::vector<std::string_view> functions;
  ValueShape argument, answer;
  /// The answer can only rule executions out. So an anomaly of the other operations stands,
  /// whatever the answer means.
  bool only_constrains = false;
};

/// Empty for a checker that reads no values, such as `stats`. `checker` is no alias.
std::span<const Signature> SignaturesOf(std::string_view checker);

}  // namespace cleave
