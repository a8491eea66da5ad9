// The exit code of a command that ends with a UsageError.
#pragma once

namespace cleave {

inline constexpr int kBadUsage = 254;

}  // namespace cleave
