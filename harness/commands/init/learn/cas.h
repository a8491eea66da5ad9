// Learns how a store answers a compare-and-set that succeeds, and one that meets another value.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/commands/init/draft.h"

namespace cleave {

/// Adds the request of this command line, with a rule that no response meets.
void DraftCas(const std::string& line, Draft* draft);

/// Replaces that rule, if the trials show the true ones. The file must have the rules of its reads
/// and writes.
asio::awaitable<void> LearnCas(const RehearsedStore& rehearsed, Draft* draft);

/// A file that cannot tell a mismatch from a success would accuse a correct store.
void DropUnlearntCas(Draft* draft);

}  // namespace cleave
