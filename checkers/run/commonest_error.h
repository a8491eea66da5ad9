// Quotes the error that operations ended with most often, so that nobody has to search for it.
#pragma once

#include <functional>
#include <string>

#include "harness/history/history.h"

namespace cleave {

/// ` (79 ended with "abort: NOPERM …")`, of the operations that are not ok and that `meant`
/// accepts; "" if none has an error. Errors count by their symbol, because texts contain addresses
/// and numbers. O(operations).
std::string QuoteCommonestError(const History& history,
                                const std::function<bool(const Operation&)>& meant = nullptr);

/// The text without line breaks, and short enough for the line of a verdict.
std::string QuotedInVerdict(std::string text);

}  // namespace cleave
