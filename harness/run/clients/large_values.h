// --value-size: the store gets a long text for each number that a workload writes, and the history
// keeps the number. The text is a function of the key and the number, so any change to it shows.
#pragma once

#include <string>

#include "harness/run/operation_spec.h"

namespace cleave {

/// The largest value fills three parts of an upload to S3, and fits into a client's answer.
inline constexpr int64_t kSmallestValueSize = 32, kLargestValueSize = 12 << 20;

/// Letters, digits and dots. Each block begins with the number, so a mixture names its parts. The
/// rest is random, so that a store cannot compress it away.
std::string LargeValue(const Json& key, int64_t number, size_t size);
/// The number of a large value, or {kTornValue: what the text consists of}.
Json NumberOfLargeValue(const Json& key, const std::string& text, size_t size);

/// The operation's value as the store gets it.
Json WithLargeValues(const Invocation& op, size_t size);
/// Turns the store's answer into that of the history. Throws EnvironmentError if the client has
/// made a number of a text.
void RestoreNumbers(const Invocation& op, size_t size, Completion* done);

/// Whether there is a torn value anywhere in a result.
bool HasTornValue(const Json& result);

}  // namespace cleave
