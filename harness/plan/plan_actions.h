// Which of a target's actions a run may have: see docs/reference/admin-operations.md.
#pragma once

#include <string>
#include <vector>

#include "harness/base/status.h"
#include "harness/plan/plan.h"

namespace cleave {

/// Whether the run can have the action.
Status CheckActionFits(const StoreAction& action, const TestOptions& options);

/// Whether `words` change the members, and the store may need all of its members for `fault`.
bool ClashesWithMembership(const TargetInfo& target, const std::vector<std::string>& words,
                           const std::string& fault);

/// Replaces the word "actions" of --nemesis by the possible actions that the target does not avoid,
/// without "membership". Throws UsageError if there are none, and for a running store.
std::vector<std::string> ExpandActions(const TargetInfo& target, const TestOptions& options);

/// Throws UsageError for an action of --nemesis or of the schedule that the run cannot have.
void RequireActions(const Plan& plan);

/// What the actions will do, for RequireConsent.
std::vector<std::string> AnnounceActions(const Plan& plan);

}  // namespace cleave
