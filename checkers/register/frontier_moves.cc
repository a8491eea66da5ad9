// The part of FrontierPass that leads from one configuration to the next ones. The operation that
// returns, the first of open_, is called the wanted one.
#include <algorithm>
#include <bit>
#include <utility>

#include "checkers/register/frontier_pass.h"

namespace cleave {

void FrontierPass::PrepareMoves() {
  ++returns_;
  fitting_.clear();
  changers_.clear();
  askers_.clear();
  open_writes_.assign(words_, 0);
  for (const OpenOp& op : open_) {
    if (op.kind == Kind::kWrite) Set(open_writes_.data(), op.slot);
    if (op.kind == Kind::kWrite || op.kind == Kind::kCas) changers_.push_back(op);
    // Without crashed operations, Fitting says all that matters of reads.
    if (op.kind == Kind::kCas || (op.kind != Kind::kWrite && crashed_ > 0)) askers_.push_back(op);
  }
}

/// Does every operation that helps the wanted one to happen, or that must come before it.
void FrontierPass::Expand(size_t index, bool with_crashed) {
  // A copy, because inserting moves the rows.
  from_.assign(work_.Row(index), work_.Row(index) + stride_);
  const auto value = static_cast<uint32_t>(from_[0]);
  const bool must_differ = FindGoals();
  // If a write would hide no other one, a cas does as much, and the write is worth more later.
  bool hides = false;
  for (size_t w = 0; w < words_; ++w) hides |= (open_writes_[w] & ~from_[1 + w]) != 0;
  for (const OpenOp& op : changers_) {
    if (!Has(from_.data(), Usable(op.slot))) continue;
    const bool wanted = op.slot == open_[0].slot;
    Marks& marks = marks_[op.b];
    if (op.kind == Kind::kWrite) {
      if (marks.written == expansions_) continue;
      marks.written = expansions_;
      if (!wanted && !Helps(op.b)) continue;
    } else {
      if (op.a != value || marks.swapped == expansions_) continue;
      // A cas that is done and usable, which only Refute knows, need not happen at all.
      if (!Has(from_.data(), Done(op.slot))) {
        marks.swapped = expansions_;
        if (!hides) marks.written = expansions_;
      }
    }
    to_ = from_;
    Set(to_.data(), Done(op.slot));
    Reset(to_.data(), Usable(op.slot));
    Arrive(op.kind, op.b, wanted);
  }
  if (crashed_ == 0) return;
  if (!with_crashed) {
    narrowed_ |= must_differ || !goals_.empty();
    return;
  }
  if (must_differ) {
    for (const uint32_t c : plan_.Takers(value)) TryCrashed(c, hides);
    // Values that nobody will ask about again are alike, so one of them is enough.
    bool tried_unasked = false;
    for (const uint32_t c : writes_in_stock_) {
      const bool unasked = plan_.last_asked[plan_.classes[c].b] < open_[0].ret;
      if (unasked && (tried_unasked || !Available(c))) continue;
      tried_unasked |= unasked;
      TryCrashed(c, hides);
    }
    return;
  }
  for (const uint32_t goal : goals_) {
    for (const uint32_t c : plan_.Makers(goal)) TryCrashed(c, hides);
  }
}

/// Finds the values that let an open operation of from_ happen, or that lead to such a value by
/// crashed cas. Other writes may as well stay hidden or wait. Returns true if a mismatch is still
/// to be explained by a crashed operation: then every other value is a goal too.
bool FrontierPass::FindGoals() {
  ++expansions_;
  goals_.clear();
  bool must_differ = false;
  for (const OpenOp& op : askers_) {
    const bool cas = op.kind == Kind::kCas;
    if (cas ? !Has(from_.data(), Usable(op.slot)) : Has(from_.data(), Done(op.slot))) continue;
    if (op.kind == Kind::kDiffer) {
      must_differ = true;
    } else {
      AddGoal(op.a);
    }
  }
  if (crashed_ == 0) return false;
  if (must_differ) {
    const auto value = static_cast<uint32_t>(from_[0]);
    const auto available = [&](uint32_t c) { return Available(c); };
    if (std::ranges::any_of(plan_.Takers(value), available)) AddGoal(value);
    return true;
  }
  for (size_t i = 0; i < goals_.size(); ++i) {
    for (const uint32_t c : plan_.Makers(goals_[i])) {
      const FrontierPlan::CrashedClass& made = plan_.classes[c];
      const bool known = made.kind != Kind::kCas || marks_[made.a].goal == expansions_;
      if (!known && Available(c)) AddGoal(made.a);
    }
  }
  return false;
}

void FrontierPass::AddGoal(uint32_t value) {
  if (std::exchange(marks_[value].goal, expansions_) != expansions_) goals_.push_back(value);
}

bool FrontierPass::Helps(uint32_t value) {
  if (marks_[value].goal == expansions_) return true;
  const uint64_t* const fitting = Fitting(value);
  for (size_t w = 0; w < words_; ++w) {
    if ((fitting[w] & ~from_[1 + w]) != 0) return true;
  }
  return false;
}

/// The slots of the open reads and mismatches that a value explains. Valid until the next call.
const uint64_t* FrontierPass::Fitting(uint32_t value) {
  Marks& marks = marks_[value];
  if (marks.fits != returns_) {
    marks.fits = returns_;
    marks.fitting = fitting_.size();
    fitting_.resize(fitting_.size() + words_, 0);
    for (const OpenOp& op : open_) {
      if (Fits(op.kind, op.a, value)) Set(&fitting_[marks.fitting], op.slot);
    }
  }
  return &fitting_[marks.fitting];
}

bool FrontierPass::Available(uint32_t crashed_class) const {
  const Stock& stock = stock_[crashed_class];
  if (stock.left > stock.lent) return true;
  return stock.lent > 0 && std::ranges::any_of(loans_, [&](const Loan& loan) {
           return loan.crashed_class == crashed_class && Has(from_.data(), loan.bit);
         });
}

void FrontierPass::TryCrashed(uint32_t crashed_class, bool hides) {
  const FrontierPlan::CrashedClass& op = plan_.classes[crashed_class];
  Marks& marks = marks_[op.b];
  const bool cas = op.kind == Kind::kCas;
  if (cas ? op.a != from_[0] || marks.swapped == expansions_ : marks.written == expansions_) return;
  if (cas && op.a == op.b) return;
  if (!Available(crashed_class) || !Helps(op.b)) return;
  if (!hides) marks.written = expansions_;
  const bool counts = counted_ == kNone || counted_ == op.b;
  const uint32_t bit = counts ? SpareBit(crashed_class) : 0;
  to_ = from_;
  if (counts) Reset(to_.data(), bit);
  Arrive(op.kind, op.b, false);
}

/// The first bit of an available class that from_ has not used. It may have to lengthen all rows.
uint32_t FrontierPass::SpareBit(uint32_t crashed_class) {
  if (stock_[crashed_class].lent > 0) {
    for (const Loan& loan : loans_) {
      if (loan.crashed_class == crashed_class && Has(from_.data(), loan.bit)) return loan.bit;
    }
  }
  size_t w = first_spare_word();
  while (w < stride_ && lent_bits_[w] == ~uint64_t{0}) ++w;
  if (w == stride_) {
    ++stride_;
    lent_bits_.push_back(0);
    from_.push_back(~uint64_t{0});
    for (ConfigurationSet* const set : {&now_, &next_, &work_}) set->Widen();
  }
  const auto bit = static_cast<uint32_t>(64 * w) + std::countr_one(lent_bits_[w]);
  Lend({crashed_class, bit});
  return bit;
}

/// Gives to_ its new value. Open writes may be hidden behind a write. Reads that fit are done.
void FrontierPass::Arrive(Kind kind, uint32_t value, bool is_wanted) {
  to_[0] = value;
  const uint64_t* const fitting = Fitting(value);
  for (size_t w = 0; w < words_; ++w) {
    to_[1 + w] |= fitting[w] | (kind == Kind::kWrite ? open_writes_[w] : 0);
  }
  // A wanted write that could be hidden here could as well come last and be seen. Only that way is
  // followed.
  const OpenOp& wanted = open_[0];
  const bool changes = wanted.kind == Kind::kWrite || wanted.kind == Kind::kCas;
  if (changes ? is_wanted : Has(to_.data(), Done(wanted.slot))) {
    Keep(to_.data());
  } else {
    work_.Insert(to_.data());
  }
}

/// Frees the slot of the wanted operation in a row that has done it.
void FrontierPass::Keep(uint64_t* row) {
  Reset(row, Done(open_[0].slot));
  Reset(row, Usable(open_[0].slot));
  next_.Insert(row);
}

}  // namespace cleave
