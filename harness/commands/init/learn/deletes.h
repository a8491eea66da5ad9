// Learns how a store acknowledges a delete, which may differ from how it acknowledges a write.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"

namespace cleave {

/// The file must have the rules of its reads and writes. Adds those of "delete" to `request`.
asio::awaitable<void> LearnDeletes(const RehearsedStore& rehearsed, Json* request);

}  // namespace cleave
