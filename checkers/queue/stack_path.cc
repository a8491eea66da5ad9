// Fast path for a stack whose values are unique. It is exact. The method is decrease and conquer,
// after Lee & Mathur, "Efficient Decrease-and-Conquer Linearizability Monitoring", OOPSLA 2025. At
// a moment at which no value is certainly inside, the history falls apart into two. If there is no
// such moment, some value lies at the bottom all the time: its push may come first and its pop
// last. Any such value may be taken away without changing the verdict. If there is none, there is
// no linearization.
#include <algorithm>
#include <string>
#include <vector>

#include "checkers/object/fast_columns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/guided_searches.h"
#include "checkers/object/object_words.h"
#include "checkers/object/places.h"
#include "checkers/queue/cover_tree.h"
#include "checkers/queue/crashed_pops.h"
#include "checkers/queue/passages.h"
#include "harness/history/columns/column.h"

namespace cleave {
namespace {

/// A stretch of time, given by the numbers of its first and last end. At every moment in it, some
/// remaining value is inside. The values that begin in it are a history of their own.
struct Stretch {
  uint32_t from, to;
};

/// A value that may lie under all others between its push, at `from`, and its pop, at `to`.
struct Bottom {
  Position from, to;
  uint32_t value;
};

/// Peels values off the bottom of the stack, one by one. Works on values that are certainly inside
/// for a while. The ends of their certain stays are numbered in order of time; gap g lies between
/// ends g and g + 1.
class StackPeeler {
 public:
  /// *peeled, unless it is null, gets the values in the order in which they are taken away.
  StackPeeler(std::span<Passage> values, BigVector<Bottom>* peeled)
      : values_(values), peeled_(peeled) {
    const uint32_t count = static_cast<uint32_t>(values_.size());
    // End 2v is the put_ret of value v, end 2v + 1 its
    // take_call. Values that stay end last, in any order.
    ends_ = InOrderOfTime(2 * count, [&](uint32_t end) {
      const Passage& p = values_[end / 2];
      return end % 2 == 0 ? p.put_ret : p.take_call;
    });
    for (uint32_t v = 0; v < count; ++v) {
      if (values_[v].take_call == kNever) ends_.push_back(2 * v + 1);
    }
    NumberEnds();
    LinkLonger();
  }

  /// Returns the stretches in which no remaining value can lie under the others, in the order of
  /// time. There are none if all values can be peeled off.
  std::vector<Stretch> Run() {
    std::vector<Stretch> stuck;
    BigVector<uint32_t> counts(ends_.size(), 0), bare;
    uint32_t depth = 0;
    for (uint32_t e = 0; e < ends_.size(); ++e) {
      counts[e] = depth += ends_[e] % 2 == 0 ? 1 : -1;
      if (depth == 0) bare.push_back(e);
    }
    CoverTree cover(counts);
    if (!ends_.empty()) Split({0, static_cast<uint32_t>(ends_.size()) - 1}, bare);
    while (!todo_.empty()) {
      const Stretch stretch = todo_.back();
      todo_.pop_back();
      const uint32_t bottom = FindBottom(stretch);
      if (bottom == kNone) {
        stuck.push_back(stretch);
        continue;
      }
      removed_[bottom] = true;
      if (peeled_ != nullptr) {
        peeled_->push_back({values_[ends_[stretch.from] / 2].put_ret,
                            values_[ends_[stretch.to] / 2].take_call, bottom});
      }
      if (stretch.to == stretch.from + 1) continue;  // it was alone
      bare.clear();
      cover.Remove(number_[2 * bottom], number_[2 * bottom + 1], &bare);
      Split(stretch, bare);
    }
    return stuck;
  }

  /// The fewest remaining values that cover the stretch. None of them can lie under the others.
  std::vector<uint32_t> Evidence(const Stretch& stretch) const {
    std::vector<uint32_t> order;
    for (uint32_t e = stretch.from; e <= stretch.to; ++e) {
      if (ends_[e] % 2 == 0 && !removed_[ends_[e] / 2]) order.push_back(ends_[e] / 2);
    }
    return FewestToCover(values_, order, values_[ends_[stretch.from] / 2].put_ret,
                         values_[ends_[stretch.to] / 2].take_call);
  }

  /// The stretch must end before the last of the values that may lie at its bottom is popped.
  NeededGap GapIn(const Stretch& stretch) const {
    NeededGap gap = {values_[ends_[stretch.from] / 2].put_ret, 0};
    for (uint32_t e = stretch.from; e <= stretch.to; ++e) {
      if (ends_[e] % 2 != 0 || removed_[ends_[e] / 2]) continue;
      const Passage& p = gap.values.emplace_back(values_[ends_[e] / 2]);
      if (p.put_call < gap.from) gap.until = std::max(gap.until, p.take_ret);
    }
    return gap;
  }

 private:
  void NumberEnds() {
    number_.resize(ends_.size());
    for (uint32_t e = 0; e < ends_.size(); ++e) number_[ends_[e]] = e;
    removed_.assign(values_.size(), false);
    open_.resize(values_.size());
    uint32_t called = 0;
    for (const uint32_t end : ends_) {
      if (end % 2 != 0) continue;
      const Passage& p = values_[end / 2];
      while (called < values_.size() && values_[called].put_call < p.put_ret) ++called;
      open_[end / 2] = called - 1;  // at least p itself
    }
  }

  void LinkLonger() {
    longer_.resize(values_.size());
    for (uint32_t v = 0; v < values_.size(); ++v) {
      uint32_t before = v - 1;  // kNone at v = 0
      while (before != kNone && values_[before].put_ret < values_[v].put_ret) {
        before = longer_[before];
      }
      longer_[v] = before;
    }
  }

  /// Adds the parts of a stretch between the gaps that have
  /// become bare, so that the left one is next.
  void Split(const Stretch& stretch, std::span<const uint32_t> bare) {
    uint32_t to = stretch.to;
    for (size_t i = bare.size(); i-- > 0;) {
      if (bare[i] >= stretch.to) continue;
      if (to > bare[i] + 1) todo_.push_back({bare[i] + 1, to});
      to = bare[i];
    }
    if (to > stretch.from) todo_.push_back({stretch.from, to});
  }

  /// Finds a remaining value whose push was called before any push of the stretch had returned, and
  /// whose pop returned after all pops were called; kNone if there is none. The pushes open at a
  /// moment are found from the last one called before it, going back over ever longer ones:
  /// O(concurrency²).
  uint32_t FindBottom(const Stretch& stretch) const {
    const uint32_t first = ends_[stretch.from] / 2, last = ends_[stretch.to] / 2;
    if (first == last) return first;
    const Position begin = values_[first].put_ret, end = values_[last].take_call;
    for (uint32_t v = open_[first]; v != kNone;) {
      const Passage& p = values_[v];
      if (p.put_ret < begin) {
        v = longer_[v];
        continue;
      }
      const bool after = p.take_ret > end || p.take == kNone;
      if (after && p.put_ret < end && !removed_[v]) return v;
      --v;  // kNone after 0
    }
    return kNone;
  }

  std::span<Passage> values_;   // in call order of the pushes
  BigVector<uint32_t> ends_;    // in order of time
  BigVector<uint32_t> number_;  // of an end in ends_
  BigVector<uint32_t> open_;    // the last value that was called before this one's push returned
  BigVector<uint32_t> longer_;  // the last one before, in call order, whose push returned later
  BigVector<uint8_t> removed_;
  BigVector<Stretch> todo_;
  BigVector<Bottom>* const peeled_;
};

/// Explains why no value of `chain` can lie under the others. They overlap one after the other.
FastResult NoBottom(const ObjectHistory& object, std::span<const Passage> values,
                    std::span<const uint32_t> chain) {
  const ObjectWords words(object);
  const auto value = [&](uint32_t v) { return words.Value(object.ops[values[v].put].input); };
  std::vector<uint32_t> evidence;
  std::string names;
  for (const uint32_t v : chain) {
    evidence.push_back(values[v].put);
    if (values[v].take != kNone) evidence.push_back(values[v].take);
    names += (names.empty() ? "" : ", ") + value(v);
  }
  const Passage& a = values[chain.front()];
  const Passage& b = values[chain.back()];
  if (chain.size() == 2) {
    const std::string u = value(chain.front()), w = value(chain.back());
    return FastViolation(
        "reordered",
        "The value " + w + words.OfKey() + " was put onto " + u + " (" + words.HadReturned(a.put) +
            " when " + words.WasCalled(b.put) + ", and " + u + " was not popped before " +
            words.HadReturned(b.put) + "), but " + words.Answered(a.take) + " while " + w +
            " still lay on top: " +
            (b.take == kNone ? "it was never popped." : words.WasCalled(b.take) + " only then."),
        std::move(evidence));
  }
  return FastViolation(
      "reordered",
      "From event " + std::to_string(a.put_ret) + " to " +
          (b.take_call == kNever ? "the end" : "event " + std::to_string(b.take_call)) +
          " the stack" + words.OfKey() + " was never empty, so one of the values " + names +
          " lay at the bottom all the time; but each of them was pushed after another had been, or "
          "popped before another was.",
      std::move(evidence));
}

/// Builds the linearization. The value that was peeled off first is pushed just before everything
/// above it had certainly been pushed, and popped just after nothing above it was certainly left.
/// If one stretch ends and another begins in the same gap, nothing is inside between them. There is
/// room for answers "empty", and for values that come and go at once.
std::vector<uint32_t> StackOrder(const ObjectHistory& object, const Passages& passages,
                                 std::span<const Bottom> peeled, std::span<const Passage> brief,
                                 std::span<const Position> empty_gaps) {
  BigVector<OpPlace> places;
  places.reserve(object.ops.size());
  const uint64_t pops = 0, empty = peeled.size(), pushes = empty + 1 + 2 * brief.size();
  for (size_t i = 0; i < peeled.size(); ++i) {
    const Passage& p = passages.values[peeled[i].value];
    places.push_back({peeled[i].from - 1, pushes + i, p.put});
    if (peeled[i].to == kNever) continue;  // It stays, even if it was given to a crashed pop.
    places.push_back({peeled[i].to, pops + peeled.size() - 1 - i, TakerOf(object, p)});
  }
  for (size_t i = 0; i < brief.size(); ++i) {
    const Position gap = std::max(brief[i].put_call, brief[i].take_call);
    places.push_back({gap, empty + 1 + 2 * i, brief[i].put});
    places.push_back({gap, empty + 2 + 2 * i, TakerOf(object, brief[i])});
  }
  for (size_t i = 0; i < empty_gaps.size(); ++i) {
    places.push_back({empty_gaps[i], empty, passages.empty_answers[i]});
  }
  return InOrderOfPlaces(std::move(places));
}

/// Judges the passages as they are: a crashed pop happens only if a value was given to it. If that
/// fails, *needed (unless it is null) gets the places.
FastResult PeelStack(const ObjectHistory& object, Passages passages, std::vector<uint32_t>* order,
                     std::vector<NeededGap>* needed = nullptr) {
  // A value whose push and pop overlap can come and go in one moment, and is in nobody's way.
  BigVector<Passage> brief;  // those values, if an order is wanted
  std::erase_if(passages.values, [&](const Passage& p) {
    if (order != nullptr && p.put_ret >= p.take_call) brief.push_back(p);
    return p.put_ret >= p.take_call;
  });
  BigVector<Bottom> peeled;
  StackPeeler peeler(passages.values, order == nullptr ? nullptr : &peeled);
  if (const std::vector<Stretch> stuck = peeler.Run(); !stuck.empty()) {
    for (size_t i = 0; needed != nullptr && i < stuck.size(); ++i)
      needed->push_back(peeler.GapIn(stuck[i]));
    const auto given = [](const Passage& p) { return p.take == kNone && p.take_call != kNever; };
    if (std::ranges::any_of(passages.values, given)) return NotApplicable();  // only a guess failed
    return NoBottom(object, passages.values, peeler.Evidence(stuck.front()));
  }
  FastResult result;
  BigVector<Position> empty_gaps;
  if (!passages.empty_answers.empty()) {
    const BigVector<uint32_t> by_put_ret =
        InOrderOfTime(static_cast<uint32_t>(passages.values.size()),
                      [&](uint32_t i) { return passages.values[i].put_ret; });
    result = CheckEmptyAnswers(object, passages, by_put_ret, &empty_gaps);
    if (!result.linearizable() && needed != nullptr) {
      const ModelOp& answer = object.ops[passages.empty_answers[empty_gaps.size()]];
      NeededGap& gap = needed->emplace_back(answer.call, answer.ret);
      for (const uint32_t v : by_put_ret) gap.values.push_back(passages.values[v]);
    }
  }
  if (result.linearizable() && order != nullptr) {
    *order = StackOrder(object, passages, peeled, brief, empty_gaps);
  }
  return result;
}

Passages PassagesOfStack(const ObjectHistory& object) {
  return PairPutsAndTakes(object, FunctionNamed(*object.history, "push"),
                          FunctionNamed(*object.history, "pop"));
}

}  // namespace

FastResult CheckStackPath(const ObjectHistory& object, std::vector<uint32_t>* order) {
  Passages passages = PassagesOfStack(object);
  if (passages.decided) return std::move(passages.result);
  // Crashed pops need not have happened. They can only have taken values that stayed.
  const auto stays = [](const Passage& p) { return p.take == kNone; };
  if (passages.crashed_takes.empty() || std::ranges::none_of(passages.values, stays)) {
    return PeelStack(object, std::move(passages), order);
  }
  if (PeelStack(object, passages, order).linearizable()) return {};
  // What is impossible without these values is impossible wherever they went.
  Passages without = passages;
  std::erase_if(without.values, stays);
  if (FastResult rest = PeelStack(object, std::move(without), nullptr); !rest.linearizable()) {
    return rest;
  }
  CrashedPops(object, &passages).Assign();
  if (PeelStack(object, std::move(passages), order).linearizable()) return {};
  return NotApplicable();
}

GuidedResult SearchStackWithCrashedPops(const ObjectHistory& object, ValueId,
                                        const Budget& budget) {
  Passages passages = PassagesOfStack(object);
  if (passages.decided) return {};
  CrashedPops pops(object, &passages);
  for (;;) {  // Each round makes a deadline earlier.
    budget.Step(object.ops.size(), [] { return std::string("while crashed pops get values"); });
    pops.Assign();
    std::vector<uint32_t> order;
    std::vector<NeededGap> needed;
    if (PeelStack(object, passages, &order, &needed).linearizable()) return {.order = order};
    for (const NeededGap& gap : needed) {
      if (!pops.Open(gap)) return {};
    }
  }
}

}  // namespace cleave
