// Fits the output of replay and shrink into a terminal, which would break lines within words.
#pragma once

#include <string>

namespace cleave {

/// Breaks the lines between words. A line that begins with kCommandLabel goes on after a backslash,
/// so that a shell takes all of it.
std::string LinesOfWidth(const std::string& text, size_t width);
inline constexpr char kCommandLabel[] = "  command: ";

/// The same for the terminal at this descriptor. A file or a pipe gets the text as it is.
std::string LinesForTerminal(const std::string& text, int descriptor);

}  // namespace cleave
