// See subsets.h.
#include "harness/commands/shrink/subsets.h"

#include <algorithm>

namespace cleave {
namespace {

/// Leaves out one piece at a time, as delta debugging does. Random parts fill the rest, because
/// they get much further if few elements matter.
std::vector<Subset> SmallerSubsets(const Subset& best, const Subset& common, size_t width,
                                   size_t round, Random& random) {
  std::vector<Subset> parts;
  const auto add = [&](const Subset& part) {
    if (!part.empty() && part.size() < best.size()) parts.push_back(part);
  };
  add(common);
  const size_t length = best.size(), half = std::max<size_t>(width / 2, 1);
  // A long list without a small piece takes long to test, and gains little.
  const size_t pieces = round == 0 && length > half ? (half + 2) / 3 : std::min(length, half);
  const size_t size = round == 0 ? (length + pieces - 1) / pieces : 1;
  for (size_t i = 0; i < pieces; ++i) {
    const size_t from = (i + (round == 0 ? 0 : round - 1) * pieces) * size % length;
    Subset part;
    for (size_t at = 0; at < length; ++at) {
      if (at < from || at >= from + size) part.push_back(best[at]);
    }
    add(part);
  }
  for (size_t tries = 0; parts.size() < width && tries < 4 * width; ++tries) {
    const double share = 0.15 + 0.75 * random.Unit();
    // Later requests often hide a difference again, so a part may also end early.
    const size_t end = random.Chance(0.3) ? 1 + random.Below(length) : length;
    Subset part;
    for (size_t at = 0; at < end; ++at) {
      if (at + 1 == end ? random.Chance(0.8) : random.Chance(share)) part.push_back(best[at]);
    }
    add(part);
  }
  std::ranges::stable_sort(parts, {}, &Subset::size);
  return parts;
}

}  // namespace

Subset SmallestFailingSubset(Subset whole, size_t width, const SubsetTest& test, Random& random) {
  Subset best = std::move(whole), common;
  // After the first miss, the rounds leave out single elements, until each has had its turn.
  const auto rounds = [&] { return 1 + (2 * best.size() + width - 1) / width; };
  for (size_t misses = 0; best.size() > 1 && misses < rounds();) {
    const std::vector<Subset> parts = SmallerSubsets(best, common, width, misses, random);
    const std::optional<std::vector<size_t>> failed = test(parts);
    if (!failed) break;
    misses = failed->empty() ? misses + 1 : 0;
    if (failed->empty()) continue;
    common = best = parts[failed->front()];
    for (const size_t place : *failed) {
      std::erase_if(common,
                    [&](size_t one) { return !std::ranges::binary_search(parts[place], one); });
    }
  }
  return best;
}

}  // namespace cleave
