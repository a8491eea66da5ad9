// See crashed_pops.h.
#include "checkers/queue/crashed_pops.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "checkers/object/fast_columns.h"

namespace cleave {

/// At first, a value's deadline is the return of the next pop that found the stack empty, or that
/// took a value from under it.
CrashedPops::CrashedPops(const ObjectHistory& object, Passages* passages) : passages_(*passages) {
  for (const uint32_t i : passages->crashed_takes) calls_.push_back(object.ops[i].call);
  const auto& values = passages->values;
  std::set<std::pair<Position, Position>> pops;  // call and return
  for (const uint32_t i : passages->empty_answers) {
    pops.emplace_hint(pops.end(), object.ops[i].call, object.ops[i].ret);
  }
  const BigVector<uint32_t> by_put_ret = InOrderOfTime(
      static_cast<uint32_t>(values.size()), [&](uint32_t i) { return values[i].put_ret; });
  size_t under = 0;
  for (uint32_t v = 0; v < values.size(); ++v) {
    if (values[v].take != kNone) continue;
    for (; under < by_put_ret.size() && values[by_put_ret[under]].put_ret < values[v].put_call;
         ++under) {
      const Passage& u = values[by_put_ret[under]];
      if (u.take != kNone && u.take_call > values[v].put_call)
        pops.emplace(u.take_call, u.take_ret);
    }
    const auto next = pops.lower_bound({values[v].put_ret, 0});
    leftovers_.push_back({values[v].put, v, next == pops.end() ? kNever : next->second});
  }
}

void CrashedPops::Assign() {
  std::vector<Leftover> urgent = leftovers_;
  std::ranges::stable_sort(urgent, {}, &Leftover::deadline);
  for (size_t i = 0; i < urgent.size(); ++i) {
    passages_.values[urgent[i].value].take_call = i < calls_.size() ? calls_[i] : kNever;
  }
}

bool CrashedPops::MeetsDeadlines(const std::vector<Leftover>& leftovers) const {
  std::vector<Position> deadlines;
  for (const Leftover& one : leftovers) {
    if (one.deadline != kNever) deadlines.push_back(one.deadline);
  }
  if (deadlines.size() > calls_.size()) return false;
  std::ranges::sort(deadlines);
  return std::equal(deadlines.begin(), deadlines.end(), calls_.begin(), std::greater_equal());
}

bool CrashedPops::Open(const NeededGap& gap) {
  std::vector<size_t> inside;   // leftovers
  Position covered = gap.from;  // by the values of completed pops
  const auto opens_before = [&](Position event) {
    if (covered >= event) return false;
    std::vector<Leftover> tighter = leftovers_;
    for (const size_t i : inside) tighter[i].deadline = std::min(tighter[i].deadline, event - 1);
    if (!MeetsDeadlines(tighter)) return false;
    leftovers_ = std::move(tighter);
    return true;
  };
  for (const Passage& value : gap.values) {
    if (value.put_ret >= gap.until) break;
    if (opens_before(value.put_ret)) return true;
    if (value.take != kNone) {
      covered = std::max(covered, value.take_call);
    } else {
      inside.push_back(std::ranges::lower_bound(leftovers_, value.put, {}, &Leftover::put) -
                       leftovers_.begin());
    }
  }
  return opens_before(gap.until);
}

}  // namespace cleave
