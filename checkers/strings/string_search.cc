// See string_search.h.
#include "checkers/strings/string_search.h"

#include <algorithm>
#include <numeric>

#include "checkers/mix_bits.h"

namespace cleave {

StringSearch::Lists::Lists(size_t operations, size_t lists)
    : heads_(static_cast<uint32_t>(operations)), next_(operations + lists) {
  std::iota(next_.begin(), next_.end(), 0);
  previous_ = next_;
}

void StringSearch::Lists::Add(uint32_t list, uint32_t op) {
  next_[op] = heads_ + list;
  previous_[op] = previous_[heads_ + list];
  Restore(op);
}

void StringSearch::Lists::Remove(uint32_t op) {
  next_[previous_[op]] = next_[op];
  previous_[next_[op]] = previous_[op];
}

void StringSearch::Lists::Restore(uint32_t op) {
  next_[previous_[op]] = op;
  previous_[next_[op]] = op;
}

StringSearch::StringSearch(const StringKey& key)
    : key_(key),
      ops_(key.ops()),
      facts_(key),
      completed_(ops_.size(), 1),
      visible_(ops_.size(), 1),
      alike_(ops_.size(), WritesOf(key.pieces(), false)),
      done_(ops_.size()) {
  if (facts_.impossible != kNone) {
    stuck_ = facts_.impossible;
    return;
  }
  std::vector<std::pair<Position, uint32_t>> returns;
  for (uint32_t i = 0; i < ops_.size(); ++i) {
    const StringOp& op = ops_[i];
    if (op.kind == StringOp::Kind::kGet) alike_.Add(0, i);
    if (op.piece != kNone) alike_.Add(WritesOf(op.piece, op.ret == kNever), i);
    if (op.ret != kNever) returns.emplace_back(op.ret, i);
  }
  std::sort(returns.begin(), returns.end());
  for (const auto& [ret, i] : returns) {
    completed_.Add(0, i);
    if (ops_[i].kind == StringOp::Kind::kGet || facts_.shown[i]) visible_.Add(0, i);
  }
  choices_.push_back({state_, 0, 0});
  AddMoves();
}

SearchResult::Decision StringSearch::Run(const SearchBounds& bounds) {
  using Decision = SearchResult::Decision;
  for (uint64_t steps = 1; !choices_.empty(); ++steps) {
    if (alike_.First() == kNone) return Decision::kLinearizable;
    if (FirstReturn(visible_) > stuck().ret) {
      stuck_ = visible_.First();
      dead_ends_ = 0;
    }
    if (dead_ends_ > bounds.steps) return Decision::kStopped;
    if (steps % 1024 == 0) {
      if (bounds.budget.Over(1024)) return Decision::kOutOfTime;
      if (!bounds.budget.Fits(failed_.bucket_count() * sizeof(Hash))) return Decision::kOutOfMemory;
    }
    GoBack(choices_.back());
    if (moves_.size() == choices_.back().moves) {
      failed_.insert(Configuration());
      choices_.pop_back();
      ++dead_ends_;
      continue;
    }
    const Move move = moves_.back();
    moves_.pop_back();
    if (!Do(move) || failed_.contains(Configuration())) continue;
    choices_.push_back({state_, trail_.size(), moves_.size()});
    AddMoves();
  }
  return Decision::kViolation;
}

Position StringSearch::FirstReturn(const Lists& lists) const {
  return lists.First() == kNone ? kNever : ops_[lists.First()].ret;
}

StringSearch::Hash StringSearch::Configuration() const {
  const uint64_t block = MixBits(uint64_t{state_.get} << 32 | state_.first_return);
  return {state_.done.first + MixBits(~block), state_.done.second + MixBits(block + state_.place)};
}

void StringSearch::AddMoves() {
  const bool begun = state_.get != kNone;
  const std::string_view held = begun ? ops_[state_.get].text.substr(0, state_.place - 1) : "";
  Position limit = kNever;
  gets_.clear();
  for (uint32_t i = alike_.First(); i != kNone && ops_[i].call < limit; i = alike_.Next(i)) {
    limit = std::min(limit, ops_[i].ret);
    if (facts_.previous[i] != kNone && !done_[facts_.previous[i]]) continue;
    // A get that fits and overtakes nothing is never a mistake.
    if (begun && ops_[i].call < FirstReturn(completed_) && ops_[i].text == held) {
      return moves_.push_back({i, state_.get});
    }
    gets_.push_back(i);
  }
  const auto go_on = [&](uint32_t get) {
    if (ops_[get].text.size() > held.size()) return AddWrites(get, state_.place);
    if (ops_[get].call < FirstReturn(visible_)) moves_.push_back({get, get});
  };
  if (begun && !done_[state_.get]) return go_on(state_.get);

  // Looking ahead costs more than it saves while the search makes progress.
  bool may_put = state_.open_chains == 0;
  for (size_t i = 0; dead_ends_ > 0 && i < gets_.size(); ++i) {
    const StringOp& get = ops_[gets_[i]];
    if (CanBeWrittenAnew(get)) continue;
    if (!get.text.starts_with(held)) return;
    may_put = false;
  }

  // The current block goes on before a new one begins, and the most urgent get comes first.
  std::sort(gets_.begin(), gets_.end(),
            [&](uint32_t a, uint32_t b) { return ops_[a].ret > ops_[b].ret; });
  for (const uint32_t get : gets_) {
    if (may_put) AddWrites(get, 0);
  }
  for (const uint32_t get : gets_) {
    if (begun && ops_[get].text.starts_with(held)) go_on(get);
  }
  // A crashed write stays useful for ever, so it is the last resort.
  std::stable_partition(moves_.begin() + static_cast<ptrdiff_t>(choices_.back().moves),
                        moves_.end(), [&](Move move) { return ops_[move.op].ret == kNever; });
}

bool StringSearch::CanBeWrittenAnew(const StringOp& get) {
  const auto left = [&](uint32_t list) {
    return alike_.First(list) != kNone && ops_[alike_.First(list)].call < get.ret;
  };
  const auto usable = [&](uint32_t piece) {
    return left(WritesOf(piece, false)) || left(WritesOf(piece, true));
  };
  return key_.Split(get.text, usable, &parts_);
}

void StringSearch::AddWrites(uint32_t get, size_t place) {
  const auto first = std::ssize(moves_);
  for (uint32_t piece = key_.Longest(ops_[get].text, place); piece != kNone;
       piece = key_.Shorter(piece)) {
    writes_.clear();
    Position limit = FirstReturn(visible_);
    for (uint32_t i = alike_.First(WritesOf(piece, false)); i != kNone && ops_[i].call < limit;
         i = alike_.Next(i)) {
      if (ops_[i].ret >= ops_[get].since) writes_.push_back(i);
      if (place > 0 && ops_[i].call > state_.first_return) limit = std::min(limit, ops_[i].ret);
    }
    // Crashed writes of one piece differ only in their calls, so the first is the best.
    const uint32_t crashed = alike_.First(WritesOf(piece, true));
    if (crashed != kNone && ops_[crashed].call < limit) writes_.push_back(crashed);
    for (const uint32_t i : writes_) {
      const auto better = [&](uint32_t other) { return Dominates(ops_[other], ops_[i]); };
      if (place == 0 || std::ranges::none_of(writes_, better)) moves_.push_back({i, get});
    }
  }
  std::sort(moves_.begin() + first, moves_.end(),
            [&](Move a, Move b) { return ops_[a.op].ret > ops_[b.op].ret; });
}

/// Whether two appends of one piece can swap places in every linearization that has `b` next.
bool StringSearch::Dominates(const StringOp& a, const StringOp& b) const {
  const Position now = FirstReturn(completed_), block = state_.first_return;
  if (a.ret >= b.ret || a.call > std::max(now, b.call) || a.ret < block) return false;
  // If `a` can be hidden before the block, `b` must be able to do the same.
  return a.call > block || b.ret == kNever || b.call < std::min(block, now);
}

bool StringSearch::Do(Move move) {
  const StringOp& op = ops_[move.op];
  const bool puts = op.kind == StringOp::Kind::kPut;
  state_.get = move.get;
  state_.first_return = puts ? op.ret : std::min(state_.first_return, op.ret);
  // No move overtakes a visible operation, so these are writes or idle.
  while (FirstReturn(completed_) < op.call) {
    const uint32_t overtaken = completed_.First();
    const bool hidden = ops_[overtaken].call < state_.first_return;
    if (!hidden && ops_[overtaken].kind != StringOp::Kind::kIdle) return false;
    Take({overtaken, hidden && !puts});
  }
  Take({move.op, false});
  if (op.piece != kNone) state_.place = key_.After(op.piece, puts ? 0 : state_.place);
  state_.open_chains += (facts_.next[move.op] != kNone) - (facts_.previous[move.op] != kNone);
  return true;
}

void StringSearch::Take(Step step) {
  trail_.push_back(step);
  done_[step.op] = true;
  for (Lists* lists : {&completed_, &visible_, &alike_}) lists->Remove(step.op);
  state_.done.first ^= MixBits(2 * uint64_t{step.op} + 1);
  state_.done.second ^= MixBits(~uint64_t{step.op} * 3);
}

void StringSearch::GoBack(const Choice& choice) {
  for (; trail_.size() > choice.trail; trail_.pop_back()) {
    done_[trail_.back().op] = false;
    for (Lists* lists : {&completed_, &visible_, &alike_}) lists->Restore(trail_.back().op);
  }
  state_ = choice.state;
}

std::vector<uint32_t> StringSearch::Order() const {
  std::vector<uint32_t> order, block;
  const auto end_block = [&] {
    order.append_range(block);
    block.clear();
  };
  for (const Step& step : trail_) {
    if (!step.hidden && ops_[step.op].kind == StringOp::Kind::kPut) end_block();
    (step.hidden ? order : block).push_back(ops_[step.op].source);
  }
  end_block();
  for (uint32_t i = completed_.First(); i != kNone; i = completed_.Next(i)) {
    order.push_back(ops_[i].source);
  }
  std::erase(order, kNone);
  return order;
}

}  // namespace cleave
