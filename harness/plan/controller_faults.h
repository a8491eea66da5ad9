// Sets up the faults that work on the controller alone, with any cluster: those between clients
// and the store, and the user's commands.
#pragma once

#include <memory>

#include "harness/record/request/test_options.h"
#include "harness/run/fault.h"
#include "nemesis/command/command_guard.h"

namespace cleave {

/// Throws UsageError unless the fault `command` has its three commands. Notes their secrets.
void RequireFaultCommands(const TestOptions& options);

/// nullptr if the run has no fault `command`.
std::unique_ptr<CommandGuard> GuardFaultCommands(const TestOptions& options);

/// What these faults will do, for RequireConsent.
std::vector<std::string> ControllerActions(const TestOptions& options);

}  // namespace cleave
