// The report of a test of the target `directory`. It has no operations and no timeline, but a
// picture of each crash that the check has not survived.
#pragma once

#include <string>

#include "harness/run/section.h"

namespace cleave {

std::string PageOfCrashes(const ReportInput& input);

}  // namespace cleave
