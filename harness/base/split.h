// Cuts a text into its parts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// A separator at the very end only ends the last part, as it ends a line. Parts may be empty.
std::vector<std::string> SplitAt(std::string_view text, char separator);

inline std::vector<std::string> SplitLines(std::string_view text) { return SplitAt(text, '\n'); }

/// The parts between ASCII's white space. None of them is empty.
std::vector<std::string> SplitWords(std::string_view text);

}  // namespace cleave
