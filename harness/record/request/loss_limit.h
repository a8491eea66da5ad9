// The option --max-rpo, which the plan checks and the judge applies.
#pragma once

#include <cstdint>
#include <string>

namespace cleave {

/// The value of --max-rpo. One of the two is negative.
struct LossLimit {
  int64_t writes = -1, time = -1;
};
/// "100" is a number of writes, and "5s" a time. Throws UsageError.
LossLimit ParseLossLimit(const std::string& text);

}  // namespace cleave
