// Finds the data types that a client and its store serve.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/commands/init/draft.h"

namespace cleave {

/// Makes the trial with which a run begins, for each data type. If the store refuses one for good,
/// the draft gets "offers" with the others. The nodes must be ready, and "client" must be a URL.
asio::awaitable<void> LearnOffers(const RehearsedStore& rehearsed, Draft* draft);

/// Tries the usual data types on a program of the user's. The draft offers those whose trials it
/// survives. If there is none, the stage gets a problem with the program's last error.
asio::awaitable<void> LearnOffersOfProgram(const RehearsedStore& rehearsed, Draft* draft);

}  // namespace cleave
