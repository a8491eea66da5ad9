// See write_effect.h.
#include "workloads/types/write_effect.h"

#include <algorithm>

namespace cleave {

WriteEffect EffectOfWrite(std::string_view function, const Json& value) {
  using enum WriteEffect;
  constexpr std::pair<std::string_view, WriteEffect> kEffects[] = {
      {"add", kAdds},         {"enqueue", kAdds},      {"send", kAdds},
      {"write", kReplaces},   {"cas", kReplaces},      {"transfer", kMoves},
      {"dequeue", kTakesOne}, {"delete", kRemovesAll}, {"drain", kRemovesAll}};
  for (const auto& [name, effect] : kEffects) {
    if (name == function) return effect;
  }
  if (function != "txn" || !value.is_array()) return kUnknown;
  const auto overwrites = [](const Json& step) {
    return step.is_array() && !step.empty() && step[0] == "w";
  };
  return std::ranges::any_of(value, overwrites) ? kReplaces : kAdds;
}

}  // namespace cleave
