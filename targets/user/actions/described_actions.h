// The field "actions" of a description: see nemesis/actions/README.md.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "targets/user/description.h"
#include "targets/user/description_reader.h"

namespace cleave {

/// Fills `actions` and `action_commands`. The roles and "replace" must have been read.
void ReadActions(const DescriptionReader& in, UserDescription* out);

/// The key of a command in UserDescription::action_commands: "actions.compact.do".
std::string FieldOfAction(const StoreAction& action, bool undo);

}  // namespace cleave
