// Finds the data types of a built-in client that the store cannot serve.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/commands/init/draft.h"

namespace cleave {

/// Makes the trial with which a run begins, for each data type. If the store refuses one for good,
/// the draft gets "offers" with the others. The nodes must be ready, and "client" must be a URL.
asio::awaitable<void> LearnOffers(const RehearsedStore& stage, Draft* draft);

}  // namespace cleave
