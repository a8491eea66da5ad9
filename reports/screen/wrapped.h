// Fits help, listings and verdicts into the width of a terminal.
#pragma once

#include <string>

namespace cleave {

/// Breaks longer lines between words. A row of a table goes on below its last column, which begins
/// after the last gap of two spaces near the start of the line, and `hang` columns further in.
std::string Wrapped(const std::string& text, size_t hang = 0, size_t width = 100);

}  // namespace cleave
