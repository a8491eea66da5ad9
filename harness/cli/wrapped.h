// Fits help and listings into a terminal of 100 columns.
#pragma once

#include <string>

namespace cleave {

/// Breaks longer lines between words. A row of a table goes on below its last column, which begins
/// after the last gap of two spaces near the start of the line, and `hang` columns further in.
std::string Wrapped(const std::string& text, size_t hang = 0);

}  // namespace cleave
