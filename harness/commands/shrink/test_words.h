// Makes the requests of replay and shrink from that of the stored run.
#pragma once

#include <filesystem>
#include <string>

#include "harness/commands/shrink/scenario.h"
#include "harness/record/request/test_request.h"

namespace cleave {

/// The recorded options with the user's changes, but without those that are set for each run, and
/// so without consent. Throws UsageError for a change of one of those, and if a secret stays
/// hidden.
TestRequest FixedRequest(const TestRequest& recorded, const TestRequest& changes,
                         bool with_time_limit);

/// The options with which the run caused failovers; none if it had no --failovers. A replay keeps
/// these options, because a recorded time would not wait for the next leader.
TestRequest FailoverRequest(const TestRequest& recorded);

/// Makes the paths into this folder, and into its git checkout, relative to the folder. So the test
/// works in every checkout. Other paths, such as /opt/store/bin, stay as they are.
TestRequest WithRelativePaths(const TestRequest& request, const std::filesystem::path& folder);

/// A scenario's whole test but its seed. Leaves out the options of faults that it lacks. If `fixed`
/// has --failovers, that option takes the place of the schedule.
TestRequest RequestOfScenario(const TestRequest& fixed, const Scenario& scenario,
                              const std::string& schedule_file);

}  // namespace cleave
