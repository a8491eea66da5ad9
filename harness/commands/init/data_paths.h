// Fills in "data_paths" from what the servers write. The view protects the user's files whatever
// this finds. A wrong choice can only show old data to a node, or hide a file that it needs.
#pragma once

#include <functional>

#include "harness/commands/doctor/file_survey.h"
#include "harness/commands/init/draft.h"

namespace cleave {

/// `survey` starts the store of a draft. It is called once if the user has no data yet. Otherwise
/// further starts must show that the store works without what is hidden. Adds notes to the draft,
/// and returns the rehearsal of the choice.
Rehearsal FindDataPaths(const std::function<FileSurvey(const Draft&)>& survey, Draft* draft);

}  // namespace cleave
