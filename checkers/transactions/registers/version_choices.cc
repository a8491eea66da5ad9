// See version_choices.h.
#include "checkers/transactions/registers/version_choices.h"

#include <numeric>

#include "checkers/budget.h"
#include "checkers/transactions/registers/order_graph.h"

namespace cleave {
namespace {

// What CaDiCaL's solve returns.
constexpr int kSatisfiable = 10, kUnsatisfiable = 20;

size_t VariableOf(int32_t literal) { return static_cast<size_t>(std::abs(literal)) - 1; }

/// A choice that no clause is against must stay as it is, or it would lead to new cycles. Lucky
/// assignments and simplifications would change it.
void KeepPhases(CaDiCaL::Solver* solver) {
  solver->configure("plain");
  solver->set("lucky", 0);
  solver->set("quiet", 1);
}

/// Returns 0 if the time ran out.
int SolveWithin(CaDiCaL::Solver* solver, const Budget& budget) {
  constexpr int kConflicts = 2000;
  int status = 0;
  while (status == 0 && !budget.Over(kConflicts)) {
    solver->limit("conflicts", kConflicts);
    status = solver->solve();
  }
  return status;
}

}  // namespace

VersionChoices::VersionChoices(const IsolationHistory& history, const VersionChains& chains)
    : chains_(chains), orders_(history.keys), variables_of_(history.keys) {}

void VersionChoices::Guess(std::span<const uint64_t> moments) {
  place_.resize(moments.size());
  for (uint32_t k = 0; k < orders_.size(); ++k) {
    std::vector<uint32_t>& order = orders_[k];
    order.assign(chains_.ChainsOf(k).begin(), chains_.ChainsOf(k).end());
    std::ranges::sort(order, {}, [&](uint32_t chain) { return std::pair(moments[chain], chain); });
    for (uint32_t i = 0; i < order.size(); ++i) place_[order[i]] = i;
  }
}

int32_t VersionChoices::Literal(uint32_t a, uint32_t b) {
  const uint64_t pair = uint64_t{std::min(a, b)} << 32 | std::max(a, b);
  const auto [place, fresh] = numbers_.try_emplace(pair, static_cast<int32_t>(numbers_.size() + 1));
  if (fresh) {
    pairs_.push_back({std::min(a, b), std::max(a, b)});
    chosen_.push_back(0);
  }
  return a < b ? place->second : -place->second;
}

size_t VersionChoices::Forbid(std::span<const int32_t> literals) {
  if (!solver_) KeepPhases(&solver_.emplace());
  for (const int32_t literal : literals) {
    if (chosen_[VariableOf(literal)] != 0) continue;
    chosen_[VariableOf(literal)] = literal;
    const uint32_t key = chains_.chains()[pairs_[VariableOf(literal)].first].key;
    variables_of_[key].push_back(std::abs(literal));
    solver_->phase(literal);
  }
  for (const int32_t literal : literals) {
    literals_.push_back(-literal);
    solver_->add(-literal);
  }
  solver_->add(0);
  begin_.push_back(literals_.size());
  return begin_.size() - 2;
}

bool VersionChoices::Choose(const Budget& budget) {
  while (true) {
    const int status = SolveWithin(&*solver_, budget);
    if (status == kUnsatisfiable) return false;
    if (status != kSatisfiable)
      throw OverBudget("out of time after " + std::to_string(begin_.size() - 1) +
                       " cycles between transactions were ruled out");
    satisfied_ = begin_.size() - 1;
    for (int32_t& literal : chosen_) {
      const int32_t variable = std::abs(literal);
      if (literal == 0 || (solver_->val(variable) > 0) == (literal > 0)) continue;
      literal = -literal;
      solver_->phase(literal);
    }
    std::vector<std::vector<int32_t>> circles;
    for (uint32_t k = 0; k < orders_.size(); ++k) FollowKey(k, &circles);
    if (circles.empty()) return true;
    for (const std::vector<int32_t>& circle : circles) Forbid(circle);
  }
}

/// Takes over what the solver chose. Choices that form a circle cannot all be followed.
void VersionChoices::FollowKey(uint32_t k, std::vector<std::vector<int32_t>>* circles) {
  std::vector<OrderEdge> edges;
  for (const int32_t variable : variables_of_[k]) {
    auto [a, b] = pairs_[VariableOf(variable)];
    const int32_t literal = chosen_[VariableOf(variable)];
    if (literal < 0) std::swap(a, b);
    edges.push_back({place_[a], place_[b], literal});
  }
  if (std::ranges::all_of(edges, [](const OrderEdge& e) { return e.from < e.to; })) return;
  std::vector<uint32_t>& order = orders_[k];
  OrderGraph graph(static_cast<uint32_t>(order.size()));
  graph.SetChosen(std::move(edges));
  std::vector<uint32_t> sorted(order.size());
  std::iota(sorted.begin(), sorted.end(), 0);
  graph.Mend(&sorted, [&](const std::vector<OrderEdge>& cycle) {
    std::vector<int32_t>& circle = circles->emplace_back();
    for (const OrderEdge& step : cycle) circle.push_back(step.choice);
  });
  for (uint32_t& chain : sorted) chain = order[chain];
  order = std::move(sorted);
  for (uint32_t i = 0; i < order.size(); ++i) place_[order[i]] = i;
}

VersionChoices::Conflict VersionChoices::Conflicting(const Budget& budget) const {
  const size_t count = begin_.size() - 1;
  // Groups of clauses by union-find. The latest clause of a group is its root.
  std::vector<size_t> root(count), latest_with(pairs_.size(), count);
  std::iota(root.begin(), root.end(), 0);
  const auto find = [&](size_t c) {
    while (root[c] != c) c = root[c] = root[root[c]];
    return c;
  };
  for (size_t c = 0; c < count; ++c) {
    for (const int32_t literal : Clause(c)) {
      const size_t earlier = std::exchange(latest_with[VariableOf(literal)], c);
      if (earlier != count) root[find(earlier)] = c;
    }
  }
  std::vector<std::vector<size_t>> groups(count - satisfied_);
  for (size_t c = 0; c < count; ++c) {
    if (find(c) >= satisfied_) groups[find(c) - satisfied_].push_back(c);
  }
  std::erase_if(groups, [&](const std::vector<size_t>& group) {
    return group.empty() || (group.size() == 1 && !Clause(group[0]).empty());
  });
  std::ranges::stable_sort(groups, {}, &std::vector<size_t>::size);
  Conflict conflict{std::vector<bool>(count, true), {}};
  for (const std::vector<size_t>& group : groups) {
    int status = kUnsatisfiable;  // if all others are satisfiable, the last one is not
    if (&group != &groups.back()) {
      CaDiCaL::Solver solver;
      KeepPhases(&solver);
      boost::unordered_flat_map<size_t, int32_t> numbers;
      for (const size_t c : group) {
        for (const int32_t literal : Clause(c)) {
          const int32_t next = static_cast<int32_t>(numbers.size()) + 1;
          const int32_t number = numbers.try_emplace(VariableOf(literal), next).first->second;
          solver.add(literal > 0 ? number : -number);
        }
        solver.add(0);
      }
      status = SolveWithin(&solver, budget);
    }
    if (status == kSatisfiable) continue;
    if (status == kUnsatisfiable) conflict.clauses.assign(count, false);
    for (const size_t c : group) conflict.clauses[c] = true;
    break;
  }
  for (size_t c = 0; c < count; ++c) {
    if (!conflict.clauses[c]) continue;
    for (const int32_t literal : Clause(c)) {
      const auto [a, b] = pairs_[VariableOf(literal)];
      conflict.chains.insert(conflict.chains.end(), {a, b});
    }
  }
  return conflict;
}

}  // namespace cleave
