// Tells what happened to a job that never ran, or that ran twice.
#pragma once

#include <vector>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Adds a "story" to the detail of these anomalies, in the form that write_story.h describes.
void AddStoriesOfJobs(const History& history, std::vector<CheckResult>* results);

}  // namespace cleave
