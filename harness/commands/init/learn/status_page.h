// Finds the role and the term on a status page by trial failovers, and never by their names.
#pragma once

#include "harness/commands/doctor/rehearsal_steps.h"

namespace cleave {

/// The file's "leader" must be the bare request for the page. `rules` gets its "expect" and "term",
/// as far as the failovers confirm them. It kills and restarts nodes.
asio::awaitable<void> LearnStatusPage(const RehearsedStore& rehearsed, Json* rules);

}  // namespace cleave
