// See frontier_plan.h.
#include "checkers/register/frontier_plan.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <queue>
#include <tuple>

namespace cleave {

FrontierPlan::FrontierPlan(std::span<const RegisterOp> all, size_t values)
    : ops(all), other(static_cast<uint32_t>(values)), place(all.size()) {
  OrderEvents();
  if (std::ranges::none_of(ops, &RegisterOp::crashed)) return;
  Classify();
  FindLastAsked();
}

void FrontierPlan::OrderEvents() {
  std::priority_queue<uint64_t, std::vector<uint64_t>, std::greater<>> open;  // return, operation
  std::vector<uint32_t> free_slots;
  const auto return_before = [&](Position at) {
    for (; !open.empty() && open.top() >> 32 < at; open.pop()) {
      const auto op = static_cast<uint32_t>(open.top());
      happenings.push_back({op, true});
      free_slots.push_back(place[op]);
    }
  };
  happenings.reserve(2 * ops.size());
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (ops[i].crashed() && !ops[i].changes()) continue;
    return_before(ops[i].call);
    happenings.push_back({i, false});
    if (ops[i].crashed()) continue;
    if (free_slots.empty()) free_slots.push_back(slots++);
    place[i] = free_slots.back();
    free_slots.pop_back();
    open.push(uint64_t{ops[i].ret} << 32 | i);
  }
  return_before(kNever);
}

void FrontierPlan::Classify() {
  std::vector<bool> demanded(other, false);
  for (const RegisterOp& op : ops) {
    if (op.demands()) demanded[op.a] = true;
  }
  std::map<std::tuple<RegisterOp::Kind, uint32_t, uint32_t>, uint32_t> known;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const RegisterOp& op = ops[i];
    if (!op.crashed() || !op.changes()) continue;
    const uint32_t b = demanded[op.b] ? op.b : other;
    const auto [it, fresh] = known.try_emplace({op.kind, op.a, b}, known.size());
    place[i] = it->second;
    if (fresh) classes.push_back({op.kind, op.a, b});
  }
  const auto index = [&](uint32_t CrashedClass::*value, bool writes_too, ClassesByValue* by) {
    for (const RegisterOp::Kind kind : {RegisterOp::Kind::kCas, RegisterOp::Kind::kWrite}) {
      for (uint32_t c = 0; c < classes.size(); ++c) {
        if (classes[c].kind == kind) by->classes.push_back(c);
      }
      if (!writes_too) break;
    }
    std::ranges::stable_sort(by->classes, {}, [&](uint32_t c) { return classes[c].*value; });
    by->begin.assign(other + 2, 0);
    for (const uint32_t c : by->classes) ++by->begin[classes[c].*value + 1];
    std::partial_sum(by->begin.begin(), by->begin.end(), by->begin.begin());
  };
  index(&CrashedClass::b, true, &makers_);
  index(&CrashedClass::a, false, &takers_);
}

/// Goes back in time, so that a value is reached first by its last asker.
void FrontierPlan::FindLastAsked() {
  last_asked.assign(other + 1, 0);
  std::vector<uint32_t> reached;
  for (size_t i = happenings.size(); i-- > 0;) {
    const RegisterOp& op = ops[happenings[i].op];
    if (happenings[i].is_return && op.demands()) reached.push_back(op.a);
    while (!reached.empty()) {
      const uint32_t value = reached.back();
      reached.pop_back();
      if (last_asked[value] != 0) continue;
      last_asked[value] = op.ret;
      for (const uint32_t c : Makers(value)) {
        if (classes[c].kind == RegisterOp::Kind::kCas) reached.push_back(classes[c].a);
      }
    }
  }
}

}  // namespace cleave
