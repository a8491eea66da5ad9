// Checks the rows of a suite with the parser and the planner of `cleave test`.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/suite.h"
#include "harness/plan/plan.h"
#include "harness/record/findings/known_bugs.h"

namespace cleave {

/// The plan of `cleave test` with these options. Throws UsageError if that command would refuse
/// them, or if they have --seed or --store, which a suite sets.
Plan PlanOfRequest(const TestRequest& request);
Plan PlanOfRow(const std::vector<std::string>& words);

std::vector<KnownBug> KnownBugsOf(const TargetInfo& target);

/// Gives every test its request, its estimate and its deadline, and the suite its redactor. Starts
/// nothing. Throws UsageError with all rows that are wrong. A test that already has a request is no
/// row that the user wrote, so its error comes alone and without a name.
void CheckSuiteRows(Suite* suite);

/// Asks once for all rows that use a running store or other machines, and have no --yes of their
/// own. Then it gives them one. See RequireConsent.
void RequireSuiteConsent(Suite* suite, bool yes);

}  // namespace cleave
