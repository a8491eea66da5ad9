// Takes the numbers out of a JSON text that its parser would round or refuse.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// A JSON text in which "N.0" stands for literals[N]. It has no other number but those that fit
/// into an int64_t.
struct WithoutLongNumbers {
  std::string text = {};
  std::vector<std::string_view> literals = {};  // they point into the original text
};

/// Text that is malformed stays so. O(length).
WithoutLongNumbers TakeOutLongNumbers(std::string_view json);

}  // namespace cleave
