// See known_models.h. There are too many names to list them all.
#include "harness/plan/known_models.h"

#include <algorithm>

#include "checkers/promise.h"
#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave {

std::string WhyUnknownModel(const std::string& model, const std::string& where) {
  constexpr size_t kMostSuggestions = 3;
  std::vector<std::string> names = PromiseNames();
  if (std::ranges::contains(names, model)) return "";

  std::vector<std::string> nearest;
  while (nearest.size() < kMostSuggestions) {
    const std::string name = Nearest(model, names);
    if (name.empty()) break;
    nearest.push_back(name);
    std::erase(names, name);
  }
  std::string text = Format("unknown consistency model{} '{}'", where, model);
  if (!nearest.empty()) text += Format(": did you mean '{}'?", nearest.front());
  if (nearest.size() > 1)
    text += Format("\n  also near: {}", Join({nearest.begin() + 1, nearest.end()}));
  return Format(
      "{}\n"
      "  common ones: linearizable, sequential, read-your-writes, serializable, "
      "snapshot-isolation, read-committed, eventual\n"
      "  all of them: docs/reference/consistency-models.md",
      text);
}

std::string WhyUnknownPromise(const TargetInfo& target) {
  const std::string where = Format(" that {} promises", target.name);
  for (const Offer& offer : target.offers) {
    if (offer.promises.empty()) continue;
    std::string why = WhyUnknownModel(offer.promises, where);
    if (!why.empty()) return why;
  }
  return WhyUnknownModel(target.promises, where);
}

}  // namespace cleave
