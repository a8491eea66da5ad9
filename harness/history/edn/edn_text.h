// Parses the less common parts of EDN: escapes, character literals and unusual numbers.
#pragma once

#include <string>
#include <string_view>

#include "harness/history/value.h"

namespace cleave {

bool IsUtf8(std::string_view text);

/// Appends the character that an escape stands for. p is the position after the backslash. Returns
/// the position after the escape, or null if it is malformed. Zero bytes must follow the text.
const char* AppendEscape(const char* p, std::string* out);

/// The character that a literal stands for. `name` is the literal without its backslash: "a",
/// "newline", "u03A9". Empty if there is no such character.
std::string CharacterText(std::string_view name);

/// Interns a number in any form that Clojure prints (1N, 1.5M, 0x1F, 1/3, beyond 64 bits) as the
/// number that JSON would have. A ratio becomes a string, because JSON has no ratios. Returns
/// kNoValue if the text is malformed.
ValueId NumberValue(std::string_view text, ValueTable* values);

}  // namespace cleave
