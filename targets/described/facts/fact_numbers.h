// The spellings in which servers tell terms and positions.
#pragma once

#include "harness/base/json.h"

namespace cleave {

/// Turns 40.0, "40.0", "4e+01" and "0x28" into 40. Anything else stays as it is.
Json AsFactNumber(const Json& value);

/// The same for a rule, which also takes "-1", "0.5" and "0/16B3748". Anything else becomes null.
Json AsRuleNumber(const Json& value);

/// Whether it is a number, hexadecimal digits, or a log sequence number such as "0/16B3748".
bool IsPosition(const Json& value);

/// Both must be positions. Digits alone do not tell their base, but their order is the same in any.
bool PositionIsBefore(const Json& one, const Json& other);

}  // namespace cleave
