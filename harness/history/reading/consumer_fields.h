// jepsen.tests.kafka tells in two further fields of an event that a consumer has lost its position.
// A History has no room for fields, so the reader moves them into the result of the operation.
#pragma once

#include "harness/history/history.h"

namespace cleave {

/// "rebalance-log" becomes a last step ["rebalance", [log…]], and "seek-to-beginning?" becomes the
/// result of its assign. `called` and `returned` have the field's value in the two events of each
/// of the operations, or kNoValue. Returns false for any other field.
bool TakeConsumerField(std::string_view name, std::span<const uint32_t> operations,
                       std::span<const ValueId> called, std::span<const ValueId> returned,
                       History* history);

bool SeeksToBeginning(const ValueTable& values, const Operation& assign);

}  // namespace cleave
