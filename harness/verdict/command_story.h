// Tells what a start of --run met before it failed: the faults, the requests that they struck, and
// the first line of output that was new.
#pragma once

#include <span>
#include <vector>

#include "harness/history/history.h"
#include "harness/history/verdict.h"
#include "harness/record/command_log.h"

namespace cleave {

/// Adds a "story" to the detail of `command-failed`, in the form that write_story.h describes.
void AddStoryOfCommand(const History& history, std::span<const PrintedLine> printed,
                       std::vector<CheckResult>* results);

}  // namespace cleave
