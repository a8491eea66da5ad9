// Finds the passwords and tokens of a description: see harness/record/logins/secrets.h.
#pragma once

#include "harness/base/json.h"

namespace cleave {

/// Calls AddSecret for each. The description need not be correct.
void AddSecretsOf(const Json& description);

}  // namespace cleave
