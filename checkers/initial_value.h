// The value with which an object begins (CheckOptions::initial).
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Whether the checker can begin with this JSON text. A register can begin with any value, a
/// counter with a whole number, and kv-append with a string. All other objects begin empty.
bool TakesInitial(std::string_view checker, const std::string& initial);

/// The number with which a counter begins; 0 unless it TakesInitial.
int64_t InitialCount(const CheckOptions& options);

}  // namespace cleave
