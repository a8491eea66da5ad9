// The part of FrontierPass that leads from event to event. See frontier_pass.h for the method.
#include "checkers/register/frontier_pass.h"

#include <algorithm>
#include <bit>
#include <tuple>

namespace cleave {
namespace {

/// With many open operations, one return can lead to very many configurations. Advance stops at so
/// many times its beam, or at eight times as many if none has survived yet.
constexpr size_t kWorkPerBeam = 16;
/// What a used crashed operation costs, against one bit of an open operation. A write can do all
/// that a cas can, so it costs more.
constexpr uint32_t kPriceOfCas = 8, kPriceOfWrite = 12;
/// Checkpoints lie so many times the first beam apart, and hold as many configurations at most.
constexpr size_t kCheckpointPerBeam = 8;

}  // namespace

FrontierPass::FrontierPass(const FrontierPlan& plan, const FrontierBounds& bounds)
    : plan_(plan),
      bounds_(bounds),
      words_(std::max<size_t>(1, (plan.slots + 63) / 64)),
      stride_(first_spare_word()),
      now_(plan.other + 1),
      next_(plan.other + 1),
      work_(plan.other + 1),
      lent_bits_(stride_, 0),
      marks_(plan.other + 1) {
  for (const FrontierPlan::CrashedClass& c : plan.classes) {
    stock_.push_back({0, 0, c.kind == Kind::kCas ? kPriceOfCas : kPriceOfWrite});
  }
  AllowAnything(0);
  Save();
}

FrontierPass::Decision FrontierPass::Advance(size_t end, size_t beam) {
  beam_ = beam;
  end = std::min(end, plan_.happenings.size());
  const size_t between_checkpoints = kCheckpointPerBeam * bounds_.first_beam;
  while (at_ < end) {
    const auto [op, is_return] = plan_.happenings[at_];
    if (is_return) {
      result_.decision = Return();
      if (result_.decision != Decision::kLinearizable) {
        Hardest(std::max(now_.size(), work_.size()));
        return result_.decision;
      }
      if (now_.size() > result_.most_configurations) Hardest(now_.size());
    } else if (PassAlone()) {
      ++at_;
    } else {
      Call(op);
    }
    ++at_;
    if (beam == SIZE_MAX || at_ < checkpoints_.back().at + between_checkpoints) continue;
    // Configurations that differ only in crashed operations would fill a small beam for good.
    if (beam == bounds_.first_beam && !loans_.empty()) {
      std::swap(now_, next_);
      Narrow(beam, true);
      Settle();
    }
    Save();
  }
  return result_.decision = Decision::kLinearizable;
}

/// Does an operation that overlaps no other one and needs no help, as most do on a quiet key.
bool FrontierPass::PassAlone() {
  if (!open_.empty() || now_.rows() != 1 || at_ + 1 == plan_.happenings.size()) return false;
  if (!plan_.happenings[at_ + 1].is_return) return false;
  const RegisterOp& op = plan_.ops[plan_.happenings[at_].op];
  // Nothing is looked up in now_ before it is cleared, so the value can change in place.
  uint64_t& value = now_.Row(0)[0];
  if (op.demands() && (op.a == value) == (op.kind == Kind::kDiffer)) return false;
  value = op.changes() ? op.b : value;
  return true;
}

void FrontierPass::Call(uint32_t op) {
  Enter(op);
  const RegisterOp& called = plan_.ops[op];
  if (called.crashed()) return;
  for (size_t i = 0; i < now_.rows(); ++i) {
    uint64_t* const row = now_.Row(i);
    if (called.changes()) Set(row, Usable(plan_.place[op]));
    if (Fits(called.kind, called.a, row[0])) Set(row, Done(plan_.place[op]));
  }
}

/// Keeps the configurations in which the first open operation is already done. Adds those that can
/// do it now, after other open operations that make it possible.
FrontierPass::Decision FrontierPass::Return() {
  const uint32_t slot = open_[0].slot;
  next_.Clear(stride_, most_of_a_value_);
  work_.Clear(stride_, most_of_a_value_);
  for (size_t i = 0; i < now_.rows(); ++i) {
    if (now_.Dropped(i)) continue;
    uint64_t* const row = now_.Row(i);
    const bool done = Has(row, Done(slot));
    if (!done || Has(row, Usable(slot))) work_.Insert(row);
    if (done) Keep(row);
  }
  const size_t first_steps = work_.rows();
  if (first_steps > 0) PrepareMoves();
  for (size_t i = 0; i < work_.rows(); ++i) {
    if (work_.Dropped(i)) continue;
    if (work_.rows() / (next_.size() > 0 ? kWorkPerBeam : 8 * kWorkPerBeam) > beam_) {
      narrowed_ = true;
      break;
    }
    if (expansions_ % 128 == 127 && bounds_.Late(128)) {
      return Decision::kOutOfTime;
    }
    if (!bounds_.budget.Fits(now_.MemoryUse() + next_.MemoryUse() + work_.MemoryUse())) {
      return Decision::kOutOfMemory;
    }
    // The first beam tries a crashed operation only as the first step, unless all else has failed.
    Expand(i, i < first_steps || beam_ > bounds_.first_beam || next_.size() == 0);
  }
  if (next_.size() == 0) {
    Fail();
    return Decision::kViolation;
  }
  open_.erase(open_.begin());
  if (next_.size() > beam_ || (next_.size() == 1 && next_.rows() > 1)) {
    Narrow(beam_, false);
  } else {
    std::swap(now_, next_);
  }
  if (!loans_.empty()) Settle();
  return Decision::kLinearizable;
}

/// Continues with only `beam` configurations of next_, as many of each value as possible: those
/// that used the fewest crashed operations and have the most done. With `one_of_a_kind`, no two of
/// them differ only in crashed operations.
void FrontierPass::Narrow(size_t beam, bool one_of_a_kind) {
  ranked_.clear();
  for (size_t i = 0; i < next_.rows(); ++i) {
    if (next_.Dropped(i)) continue;
    const uint64_t* const row = next_.Row(i);
    int64_t cost = 0;
    for (size_t w = 1; w < first_spare_word(); ++w) cost -= std::popcount(row[w]);
    for (size_t w = first_spare_word(); w < stride_; ++w) {
      for (uint64_t used = ~row[w]; used != 0; used &= used - 1) {
        cost += price_of_bit_[64 * w + static_cast<size_t>(std::countr_zero(used))];
      }
    }
    ranked_.push_back({0, cost, row[0], i});
  }
  std::ranges::sort(ranked_, {}, [](const Ranked& r) { return std::tie(r.value, r.cost, r.row); });
  for (size_t i = 1; i < ranked_.size(); ++i) {
    if (ranked_[i].value == ranked_[i - 1].value) ranked_[i].rank = ranked_[i - 1].rank + 1;
  }
  std::ranges::sort(ranked_, {}, [](const Ranked& r) { return std::tie(r.rank, r.cost, r.row); });
  now_.Clear(stride_);
  for (size_t i = 0; i < ranked_.size() && now_.size() < beam; ++i) {
    const uint64_t* const row = next_.Row(ranked_[i].row);
    bool known = false;
    for (size_t k = 0; one_of_a_kind && k < now_.rows(); ++k) {
      known |= std::equal(row, row + first_spare_word(), now_.Row(k));
    }
    if (!known) now_.Insert(row);
  }
  narrowed_ |= now_.size() < ranked_.size();
}

/// Takes back the bits on which all configurations agree.
void FrontierPass::Settle() {
  // from_ gets the bits that some row has, and to_ those that all have.
  from_.assign(stride_, 0);
  to_.assign(stride_, ~uint64_t{0});
  for (size_t i = 0; i < now_.rows(); ++i) {
    for (size_t w = first_spare_word(); w < stride_ && !now_.Dropped(i); ++w) {
      from_[w] |= now_.Row(i)[w];
      to_[w] &= now_.Row(i)[w];
    }
  }
  std::erase_if(loans_, [&](const Loan& loan) {
    const bool spent = !Has(from_.data(), loan.bit);
    if (!spent && !Has(to_.data(), loan.bit)) return false;
    Reset(lent_bits_.data(), loan.bit);
    --stock_[loan.crashed_class].lent;
    if (!spent) return true;
    for (size_t i = 0; i < now_.rows(); ++i) Set(now_.Row(i), loan.bit);
    spent_.push_back(loan.crashed_class);
    Restock(loan.crashed_class, -1);
    return true;
  });
}

void FrontierPass::Enter(uint32_t op) {
  const RegisterOp& o = plan_.ops[op];
  if (o.crashed()) {
    ++crashed_;
    return Restock(plan_.place[op], 1);
  }
  open_.insert(std::ranges::upper_bound(open_, o.ret, {}, &OpenOp::ret),
               {o.kind, o.a, o.b, plan_.place[op], o.call, o.ret});
}

void FrontierPass::Leave(uint32_t op) {
  if (plan_.ops[op].crashed()) {
    --crashed_;
    return Restock(plan_.place[op], -1);
  }
  open_.erase(std::ranges::find(open_, plan_.place[op], &OpenOp::slot));
}

void FrontierPass::Restock(uint32_t crashed_class, int change) {
  const uint32_t left = stock_[crashed_class].left += static_cast<uint32_t>(change);
  if (plan_.classes[crashed_class].kind != Kind::kWrite) return;
  if (left == 0) std::erase(writes_in_stock_, crashed_class);
  if (left == 1 && change > 0) writes_in_stock_.push_back(crashed_class);
}

/// Ends all loans, and returns to the stock what was spent after the first `spent` operations.
void FrontierPass::TakeBack(size_t spent) {
  for (; spent_.size() > spent; spent_.pop_back()) Restock(spent_.back(), 1);
  for (const Loan& loan : loans_) stock_[loan.crashed_class].lent = 0;
  loans_.clear();
}

/// Changes which operations are open or crashed, but no configuration.
void FrontierPass::MoveTo(size_t place) {
  for (; at_ < place; ++at_) {
    const auto [op, is_return] = plan_.happenings[at_];
    is_return ? Leave(op) : Enter(op);
  }
  while (at_ > place) {
    const auto [op, is_return] = plan_.happenings[--at_];
    is_return ? Enter(op) : Leave(op);
  }
}

void FrontierPass::Save() {
  Checkpoint saved{at_, spent_.size(), stride_, narrowed_, loans_, {}};
  const size_t most = kCheckpointPerBeam * bounds_.first_beam;
  const bool too_many = now_.size() > most;
  if (too_many) {
    std::swap(now_, next_);
    Narrow(most, false);
  }
  for (size_t i = 0; i < now_.rows(); ++i) {
    if (!now_.Dropped(i)) saved.rows.insert(saved.rows.end(), now_.Row(i), now_.Row(i) + stride_);
  }
  if (too_many) {
    std::swap(now_, next_);
    std::swap(narrowed_, saved.narrowed);
  }
  checkpoints_.push_back(std::move(saved));
}

void FrontierPass::Rewind(size_t place) {
  while (checkpoints_.back().at > place) checkpoints_.pop_back();
  const Checkpoint& saved = checkpoints_.back();
  TakeBack(saved.spent);
  MoveTo(saved.at);
  stride_ = saved.stride;
  narrowed_ = saved.narrowed;
  lent_bits_.assign(stride_, 0);
  for (const Loan& loan : saved.loans) Lend(loan);
  now_.Clear(stride_);
  for (size_t w = 0; w < saved.rows.size(); w += stride_) now_.Insert(&saved.rows[w]);
}

void FrontierPass::Lend(const Loan& loan) {
  Set(lent_bits_.data(), loan.bit);
  price_of_bit_.resize(std::max(price_of_bit_.size(), 64 * stride_));
  price_of_bit_[loan.bit] = stock_[loan.crashed_class].price;
  ++stock_[loan.crashed_class].lent;
  loans_.push_back(loan);
}

void FrontierPass::Spare(uint32_t value) {
  if (plan_.classes.empty()) return;
  for (const uint32_t c : plan_.Makers(value)) stock_[c].price += kPriceOfCas;
}

FrontierPass::Decision FrontierPass::Refute(size_t begin, size_t end, size_t most_of_a_value,
                                            uint32_t counted) {
  most_of_a_value_ = most_of_a_value;
  counted_ = counted;
  TakeBack(0);
  MoveTo(begin);
  AllowAnything(end);
  return Advance(end, SIZE_MAX);
}

/// Begins with configurations that dominate all that are possible here. Values are alike unless an
/// operation before `end` asks about them, or crashed cas lead from them to such a value.
void FrontierPass::AllowAnything(size_t end) {
  stride_ = first_spare_word();
  lent_bits_.assign(stride_, 0);
  ++expansions_;
  goals_.clear();
  AddGoal(at_ == 0 ? RegisterKey::kInitial : plan_.other);
  to_.assign(stride_, 0);
  for (const OpenOp& op : open_) {
    Set(to_.data(), Done(op.slot));
    if (op.kind == Kind::kWrite || op.kind == Kind::kCas) Set(to_.data(), Usable(op.slot));
    if (op.kind == Kind::kCas) AddGoal(op.a);
  }
  for (size_t i = at_; at_ > 0 && i < end; ++i) {
    const RegisterOp& op = plan_.ops[plan_.happenings[i].op];
    if (op.demands()) AddGoal(op.a);
  }
  for (size_t i = 1; !plan_.classes.empty() && i < goals_.size(); ++i) {
    for (const uint32_t c : plan_.Makers(goals_[i])) {
      if (plan_.classes[c].kind == Kind::kCas) AddGoal(plan_.classes[c].a);
    }
  }
  now_.Clear(stride_);
  for (const uint32_t value : goals_) {
    to_[0] = value;
    now_.Insert(to_.data());
  }
}

void FrontierPass::Fail() {
  result_.failed = plan_.happenings[at_].op;
  std::vector<uint32_t>& possible = result_.possible;
  possible.clear();
  for (size_t i = 0; i < work_.rows(); ++i) {
    if (!work_.Dropped(i)) possible.push_back(static_cast<uint32_t>(work_.Row(i)[0]));
  }
  std::sort(possible.begin(), possible.end());
  possible.erase(std::unique(possible.begin(), possible.end()), possible.end());
  result_.possible_unasked = !possible.empty() && possible.back() == plan_.other;
  if (result_.possible_unasked) possible.pop_back();
}

void FrontierPass::Hardest(size_t configurations) {
  result_.most_configurations = configurations;
  result_.hardest_to = result_.hardest_from = plan_.ops[plan_.happenings[at_].op].ret;
  for (const OpenOp& op : open_) result_.hardest_from = std::min(result_.hardest_from, op.call);
  result_.hardest_open = static_cast<uint32_t>(open_.size() + crashed_);
}

}  // namespace cleave
