// See loss_limit.h.
#include "harness/record/request/loss_limit.h"

#include <cctype>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"

namespace cleave {

LossLimit ParseLossLimit(const std::string& text) {
  constexpr size_t kMostDigits = 15;
  if (text.size() <= kMostDigits && text.find_first_not_of("0123456789") == std::string::npos) {
    return {.writes = std::stoll(text)};
  }
  const bool time = std::isdigit(static_cast<unsigned char>(text[0])) && std::isalpha(text.back());
  if (time) return {.time = ParseDuration(text)};
  throw UsageError(
      Format("--max-rpo must be a number of writes (100) or a time (5s), not '{}'", text));
}

}  // namespace cleave
