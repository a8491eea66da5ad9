// Reads the JSON of Antithesis's SDKs, which is not always valid. The C++ SDK copies the bytes of a
// string, even a newline, and Python's writes NaN.
#pragma once

#include <optional>
#include <string_view>

#include "harness/base/json.h"

namespace cleave {

/// `text` begins behind the key of an object's only member. Returns the member's value, or null if
/// it has an unknown form. Returns nothing if the text ends too early.
std::optional<Json> SdkObjectAt(std::string_view text);

/// The same for a text that was cut off. Most SDKs write the details last, and only these may lack.
Json CutSdkObjectAt(std::string_view text);

}  // namespace cleave
