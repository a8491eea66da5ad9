// Gives the rows that explore their search.
#pragma once

#include "harness/commands/cli/suites/suite_run.h"
#include "harness/commands/suite/suite.h"

namespace cleave {

/// Follows CheckSuiteRows. Unless the suite is only listed, it asks for consent, and then asks the
/// machines which faults they can inject. Throws UsageError.
void AddSearches(const SuiteArguments& arguments, Suite* suite);

}  // namespace cleave
