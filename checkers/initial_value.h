// The value with which an object begins (CheckOptions::initial).
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Whether the checker can begin with this JSON text. A register can begin with any value, a
/// counter with a whole number, and kv-append with a string. All other objects begin empty.
bool TakesInitial(std::string_view checker, const std::string& initial);

/// The number with which a counter begins; 0 unless it TakesInitial.
int64_t InitialCount(const CheckOptions& options);

/// Registers begin as null unless somebody says otherwise, but many stores begin them with 0, "" or
/// the like. Returns why an invalid result may rest on that, with the option that settles it; or
/// "". If the history is invalid with both values, `result` gets anomalies that depend on neither,
/// and `options` the value with which the checker finds them. O(values read); it runs the checker
/// again only if a key is seen with such a value early on.
std::string DoubtOfInitialValue(const History& history, CheckOptions* options, CheckResult* result);

}  // namespace cleave
