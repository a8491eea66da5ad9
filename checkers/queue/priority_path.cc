// Fast path for a priority queue whose values are unique. It is exact. The queue is linearizable
// exactly if two conditions hold. Each value comes out at some moment at which no smaller value is
// certainly inside. Each answer "empty" is given at some moment at which no value at all is
// certainly inside. Taking away the largest value first is the decrease and conquer of Lee &
// Mathur, "Efficient Decrease-and-Conquer Linearizability Monitoring", OOPSLA 2025. The proof below
// shows that the moments can be chosen without a search.
//
// The conditions are necessary, because what is certainly inside is inside.
//
// They are sufficient. Let every value come out in the first gap between events that no smaller one
// certainly covers. In one gap, the smaller values come out first, and then the answers "empty" are
// given. Let every value go in just before it comes out. If its put had to return earlier, let it
// go in last of all in the gap before that return. Now suppose that u is inside when v, a larger
// value, comes out in gap b. Then u had gone in where its put had to return, and b lies after that.
// u does not cover b, so the take of u had been called by then. No value smaller than u covers b
// either, because it is smaller than v too. So u came out in b at the latest, before v.
#include <numeric>

#include "checkers/object/fast_columns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/object_words.h"
#include "checkers/object/places.h"
#include "checkers/queue/covered_time.h"
#include "checkers/queue/passages.h"
#include "harness/history/columns/column.h"

namespace cleave {
namespace {

/// The values in the order of the model, the smallest first. O(n) if they are integers that lie
/// close together.
BigVector<uint32_t> BySize(const ObjectHistory& object, std::span<const Passage> values) {
  BigVector<std::pair<bool, int64_t>> sizes;  // no integer; integer or id
  sizes.reserve(values.size());
  for (const Passage& p : values) {
    const ValueId id = object.ops[p.put].input;
    const bool integer = object.values().IsInt(id);
    sizes.emplace_back(!integer, integer ? object.values().AsInt(id) : int64_t{id});
  }
  const auto count = static_cast<uint32_t>(sizes.size());
  if (count == 0) return {};
  const auto [least, most] = std::minmax_element(sizes.begin(), sizes.end());
  const uint64_t low = static_cast<uint64_t>(least->second);
  if (!most->first && static_cast<uint64_t>(most->second) - low < kNever) {
    return InOrderOfTime(count, [&](uint32_t v) {
      return static_cast<Position>(static_cast<uint64_t>(sizes[v].second) - low);
    });
  }
  BigVector<uint32_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  std::sort(order.begin(), order.end(),
            [&](uint32_t a, uint32_t b) { return sizes[a] < sizes[b]; });
  return order;
}

/// The earliest moment at which a value can come out.
Position TakeFrom(const Passage& p) {
  return p.take_call == kNever ? kNever : std::max(p.take_call, p.put_call);
}

/// By value: when a value that stays would have to be out at the latest. That is before the first
/// return of an operation that was called after the value was in, and that needs it out of the way.
/// kNever: it may stay.
BigVector<Position> Deadlines(const ObjectHistory& object, const Passages& passages,
                              std::span<const uint32_t> by_size) {
  const auto& values = passages.values;
  // The least return of all calls at or after a place in the order of calls, as a Fenwick tree from
  // the back. Larger values are added before smaller ones ask.
  BigVector<Position> calls;
  for (const Passage& p : values) {
    if (p.take != kNone) calls.push_back(TakeFrom(p));
  }
  for (const uint32_t i : passages.empty_answers) calls.push_back(object.ops[i].call);
  std::sort(calls.begin(), calls.end());
  BigVector<Position> least(calls.size() + 1, kNever);
  const auto place = [&](Position call) {  // from 1, the latest call first
    return calls.end() - std::lower_bound(calls.begin(), calls.end(), call);
  };
  const auto add = [&](Position call, Position ret) {
    for (auto i = static_cast<size_t>(place(call)); i < least.size(); i += i & (~i + 1)) {
      least[i] = std::min(least[i], ret);
    }
  };
  for (const uint32_t i : passages.empty_answers) add(object.ops[i].call, object.ops[i].ret);
  BigVector<Position> deadlines(values.size(), kNever);
  for (size_t rank = by_size.size(); rank-- > 0;) {
    const Passage& p = values[by_size[rank]];
    if (p.take != kNone) {
      add(TakeFrom(p), p.take_ret);
      continue;
    }
    for (auto i = static_cast<size_t>(place(p.put_ret)); i > 0; i -= i & (~i + 1)) {
      deadlines[by_size[rank]] = std::min(deadlines[by_size[rank]], least[i]);
    }
  }
  return deadlines;
}

/// Gives the crashed take that was called first to the value that has to be out first, and so on.
void GiveToUrgent(const ObjectHistory& object, std::span<const uint32_t> by_size,
                  Passages* passages) {
  const BigVector<Position> deadlines = Deadlines(object, *passages, by_size);
  BigVector<uint32_t> urgent;
  for (const uint32_t v : by_size) {
    if (deadlines[v] != kNever) urgent.push_back(v);
  }
  std::stable_sort(urgent.begin(), urgent.end(),
                   [&](uint32_t a, uint32_t b) { return deadlines[a] < deadlines[b]; });
  for (size_t i = 0; i < std::min(urgent.size(), passages->crashed_takes.size()); ++i) {
    passages->values[urgent[i]].take_call = object.ops[passages->crashed_takes[i]].call;
  }
}

class PrioritySweep {
 public:
  PrioritySweep(const ObjectHistory& object, const Passages& passages,
                std::span<const uint32_t> by_size)
      : object_(object), passages_(passages), by_size_(by_size) {}

  /// Goes through the values from the smallest on. Keeps the gaps in which they come out.
  FastResult Run(bool crashed_must_fit) {
    const auto& values = passages_.values;
    CoveredTime covered(values);
    gaps_.assign(values.size(), kNever);
    empty_gaps_.clear();
    for (size_t rank = 0; rank < by_size_.size(); ++rank) {
      const uint32_t v = by_size_[rank];
      const Passage& p = values[v];
      if (p.take_call != kNever) {
        gaps_[v] = covered.FirstBare(v);
        const bool bare = gaps_[v] < p.take_ret;
        if (!bare && (p.take != kNone || crashed_must_fit)) return InTheWay(rank);
      }
      covered.Cover(v);
    }
    if (passages_.empty_answers.empty()) return {};
    return CheckEmptyAnswers(object_, passages_, ByPutRet(), &empty_gaps_);
  }

  /// Places the operations as the head of this file describes.
  std::vector<uint32_t> Order() const {
    BigVector<OpPlace> places;
    places.reserve(object_.ops.size());
    const uint64_t empty = 2 * by_size_.size(), last = empty + 1;
    for (size_t rank = 0; rank < by_size_.size(); ++rank) {
      const Passage& p = passages_.values[by_size_[rank]];
      const Position out = gaps_[by_size_[rank]];
      const bool brief = out < p.put_ret;
      places.push_back({brief ? out : p.put_ret - 1, brief ? 2 * rank : last, p.put});
      if (out != kNever) places.push_back({out, 2 * rank + 1, TakerOf(object_, p)});
    }
    for (size_t i = 0; i < empty_gaps_.size(); ++i) {
      places.push_back({empty_gaps_[i], empty, passages_.empty_answers[i]});
    }
    return InOrderOfPlaces(std::move(places));
  }

 private:
  BigVector<uint32_t> ByPutRet() const {
    return InOrderOfTime(static_cast<uint32_t>(passages_.values.size()),
                         [&](uint32_t i) { return passages_.values[i].put_ret; });
  }

  /// Explains that a smaller value was certainly inside
  /// whenever the value of that rank could come out.
  FastResult InTheWay(size_t rank) const {
    const auto& values = passages_.values;
    const Passage& p = values[by_size_[rank]];
    if (p.take == kNone) return NotApplicable();  // it was given a crashed take, which did not help
    std::vector<bool> smaller(values.size(), false);
    for (size_t r = 0; r < rank; ++r) smaller[by_size_[r]] = true;
    BigVector<uint32_t> order = ByPutRet();
    std::erase_if(order, [&](uint32_t v) { return !smaller[v]; });
    const auto chosen = FewestToCover(values, order, TakeFrom(p), p.take_ret);
    const bool lost = values[chosen.back()].take == kNone;
    std::vector<uint32_t> evidence = {p.put, p.take};
    const std::string inside = StaysInWords(object_, values, chosen, &evidence);
    const ObjectWords words(object_);
    return FastViolation(lost ? "lost" : "reordered",
                         Capital(words.Answered(p.take)) + words.OfKey() + ", " +
                             CalledAt(object_.ops[p.take].call) +
                             ", although at every moment something smaller was inside: " + inside +
                             ".",
                         std::move(evidence));
  }

  const ObjectHistory& object_;
  const Passages& passages_;
  const std::span<const uint32_t> by_size_;
  BigVector<Position> gaps_, empty_gaps_;
};

}  // namespace

FastResult CheckPriorityPath(const ObjectHistory& object, std::vector<uint32_t>* order) {
  const FunctionId insert = FunctionNamed(*object.history, "insert");
  const FunctionId delete_min = FunctionNamed(*object.history, "delete-min");
  Passages passages =
      PairPutsAndTakes(object, insert == kNoFunction ? FunctionId{kEnqueue} : insert,
                       delete_min == kNoFunction ? FunctionId{kDequeue} : delete_min);
  if (passages.decided) return std::move(passages.result);
  const BigVector<uint32_t> by_size = BySize(object, passages.values);
  PrioritySweep sweep(object, passages, by_size);
  FastResult result = sweep.Run(true);
  if (!result.linearizable() && !passages.crashed_takes.empty()) {
    GiveToUrgent(object, by_size, &passages);
    result = sweep.Run(true);
  }
  if (result.linearizable() && order != nullptr) *order = sweep.Order();
  if (result.linearizable() || passages.crashed_takes.empty()) return result;
  // At best, crashed takes remove all that stays as soon as the first of them is called.
  for (Passage& p : passages.values) {
    if (p.take == kNone) p.take_call = object.ops[passages.crashed_takes[0]].call;
  }
  result = sweep.Run(false);
  return result.linearizable() ? NotApplicable() : result;
}

}  // namespace cleave
