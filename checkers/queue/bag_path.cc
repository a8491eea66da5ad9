// Fast path for a queue without an order, whose values are unique. It is exact. Each value must
// come out at most once and not before it went in, and no answer "empty" may fall into a time when
// some value was certainly inside. Values that never came out are given to the crashed dequeues,
// the first value to the first dequeue, because that leaves the queue empty as often as possible.
#include "checkers/object/fast_columns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/places.h"
#include "checkers/queue/passages.h"

namespace cleave {
namespace {

/// Values go in as late as they can and come out as early as they can. In one gap, the answers
/// "empty" come after all values that leave and before all that stay.
std::vector<uint32_t> BagOrder(const ObjectHistory& object, const Passages& passages,
                               std::span<const Position> empty_gaps) {
  BigVector<OpPlace> places;
  const uint64_t empty = 2 * passages.values.size();
  uint64_t rank = 0;
  for (const Passage& p : passages.values) {
    const Position out = std::max(p.put_call, p.take_call);
    const bool brief = out < p.put_ret;
    places.push_back({brief ? out : p.put_ret - 1, brief ? rank : empty + 1, p.put});
    if (out != kNever) places.push_back({out, rank + 1, TakerOf(object, p)});
    rank += 2;
  }
  for (size_t i = 0; i < empty_gaps.size(); ++i) {
    places.push_back({empty_gaps[i], empty, passages.empty_answers[i]});
  }
  return InOrderOfPlaces(std::move(places));
}

}  // namespace

FastResult CheckBagPath(const ObjectHistory& object, std::vector<uint32_t>* order) {
  Passages passages = PairPutsAndTakes(object, kEnqueue, kDequeue);
  FastResult result = std::move(passages.result);
  if (!passages.decided) {
    const BigVector<uint32_t> by_put_ret =
        InOrderOfTime(static_cast<uint32_t>(passages.values.size()),
                      [&](uint32_t i) { return passages.values[i].put_ret; });
    size_t given = 0;
    for (const uint32_t v : by_put_ret) {
      Passage& p = passages.values[v];
      if (p.take != kNone || given == passages.crashed_takes.size()) continue;
      p.take_call = object.ops[passages.crashed_takes[given++]].call;
    }
    BigVector<Position> empty_gaps;
    result = CheckEmptyAnswers(object, passages, by_put_ret, &empty_gaps);
    if (result.linearizable() && order != nullptr) *order = BagOrder(object, passages, empty_gaps);
  }
  if (!result.anomaly.empty()) result.anomaly = "non-linearizable";  // as the search calls it
  return result;
}

}  // namespace cleave
