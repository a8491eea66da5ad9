// See initial_value.h.
#include "checkers/initial_value.h"

#include <algorithm>

#include "checkers/sessions/consistency.h"

namespace cleave {
namespace {

bool HasRegisters(std::string_view checker) {
  const auto is_level = [&](const ConsistencyLevelInfo& level) { return checker == level.checker; };
  return checker == "linearizable" || checker.ends_with("-register") || checker == "causal" ||
         checker == "long-fork" || std::ranges::any_of(ConsistencyLevels(), is_level);
}

bool FitsACounter(const Json& value) {
  return value.is_number_unsigned() ? value.get<uint64_t>() <= INT64_MAX
                                    : value.is_number_integer();
}

}  // namespace

bool TakesInitial(std::string_view checker, const std::string& initial) {
  if (checker.ends_with("counter")) return FitsACounter(TryParseJson(initial));
  if (checker == "kv-append") return TryParseJson(initial).is_string();
  return HasRegisters(checker);
}

int64_t InitialCount(const CheckOptions& options) {
  const Json value = TryParseJson(options.initial);
  return FitsACounter(value) ? value.get<int64_t>() : 0;
}

}  // namespace cleave
