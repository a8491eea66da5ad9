// Some faults excuse an exit whatever the server says, so a bug can hide behind them.
// These warnings quote the exits whose message names no error of their fault.
#pragma once

#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// `exit` is the value of an event "server-exit". Returns "" if it needs no warning.
std::string WarningOfExcusedExit(const Json& exit);

/// Adds one warning for each distinct message to the "health" of results.json, which may be null.
void WarnOfExcusedExits(const History& history, Json* health);

}  // namespace cleave
