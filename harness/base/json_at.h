// Reads JSON whose structure is not certain, such as the stored results of another release.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/base/json.h"

namespace cleave {

/// Read a member of JSON with unknown structure. If the member is missing or has another type, they
/// return null, an empty array, the fallback or 0.
const Json& At(const Json& json, std::string_view key);
const Json& ListAt(const Json& json, std::string_view key);
std::string TextAt(const Json& json, std::string_view key, std::string_view fallback = "");
uint64_t CountAt(const Json& json, std::string_view key);

}  // namespace cleave
