// See snapshot.h.
#include "checkers/migration/snapshot.h"

#include <algorithm>
#include <utility>

#include "checkers/migration/row_words.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {

void Snapshot::AddRow(std::vector<Reign>* reigns) {
  std::sort(reigns->begin(), reigns->end(),
            [&](const Reign& a, const Reign& b) { return Begin(a) < Begin(b); });
  const size_t first = spans_.size();
  for (const Reign& reign : *reigns) {
    if (spans_.size() == first || End(spans_.back().reign) < Begin(reign)) {
      spans_.push_back({rows_, reign});
    } else if (End(spans_.back().reign) < End(reign)) {
      spans_.back().reign.until = reign.until;
    }
  }
  ++rows_;
}

/// The first moment, from the beginning of the procedure on, at which most rows were like their
/// copies.
Position Snapshot::BestMoment() const {
  const Position began = history_.began == nullptr ? 0 : history_.began->position;
  std::vector<std::pair<Position, int>> changes;
  for (const Span& span : spans_) {
    if (End(span.reign) <= began) continue;
    changes.emplace_back(std::max(Begin(span.reign), began), 1);
    changes.emplace_back(End(span.reign), -1);
  }
  std::sort(changes.begin(), changes.end());  // an end comes before a beginning
  int64_t count = 0, most = 0;
  Position best = began;
  for (const auto& [position, change] : changes) {
    count += change;
    if (count > most) {
      most = count;
      best = position;
    }
  }
  return best;
}

void Snapshot::Judge(DamageList* damage) const {
  const Position best = BestMoment();
  // The newest write that the copy shows at that moment, and the oldest one that it lacks.
  Reign shown, lacking;
  for (const Span& span : spans_) {
    if (!Holds(span.reign, best)) continue;
    if (Begin(span.reign) >= Begin(shown)) shown = span.reign;
    if (End(span.reign) <= End(lacking)) lacking = span.reign;
  }
  for (size_t i = 0, end = 0; i < spans_.size(); i = end) {
    bool fits = false;
    const Reign *older = nullptr, *newer = nullptr;  // the nearest on either side of the moment
    for (; end < spans_.size() && spans_[end].row == spans_[i].row; ++end) {
      const Reign& reign = spans_[end].reign;
      fits = fits || Holds(reign, best);
      if (End(reign) <= best) older = &reign;
      if (Begin(reign) > best && newer == nullptr) newer = &reign;
    }
    if (fits) continue;
    const uint32_t there = newer != nullptr ? newer->from : shown.from;
    const uint32_t missing = newer != nullptr ? lacking.until : older->until;
    damage->Add(kDestination, {Damage::kNotASnapshot, there, missing}, 1,
                [&] { return ExplainMixture(history_, there, missing); });
  }
}

}  // namespace cleave
