// FrontierPass walks through the events of a register and keeps the configurations that the past
// can have led to. register_frontier.h says how passes are combined into a verdict.
//
// A configuration is the register's value; for each open operation whether it is done; for each
// open write or cas whether it can still be seen; and which crashed operations are spare.
// Operations are linearized just in time, when one of them returns (Lowe, "Testing for
// linearizability", 2017). A read is done as soon as the value fits. Once a write is seen, every
// other open write may have happened just before it, unseen: it becomes done and stays usable,
// which stands for both cases at once. Of several operations with the same effect, only the one
// that returns first is tried, because the others can take its place later.
//
// A configuration dominates another one of the same value if it has at least as much done, usable
// and spare. The dominated one is dropped.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/register/configuration_set.h"
#include "checkers/register/frontier_plan.h"
#include "checkers/register/register_frontier.h"

namespace cleave {

/// Places are indices into FrontierPlan::happenings. An object is used either for Advance and
/// Rewind, or for Refute.
class FrontierPass {
 public:
  using Decision = FrontierResult::Decision;

  /// Both must outlive this object.
  FrontierPass(const FrontierPlan& plan, const FrontierBounds& bounds);

  /// Goes on to the place `end` with at most `beam` configurations. kLinearizable means that it
  /// came so far. After kViolation it stands at the return that no configuration survived.
  Decision Advance(size_t end, size_t beam);
  /// Goes back to `place`, or to some place before it.
  void Rewind(size_t place);
  /// Whether configurations were left out. If so, a violation that Advance found may not be real.
  bool narrowed() const { return narrowed_; }
  /// Makes Advance prefer configurations that saved the crashed operations which make a value.
  void Spare(uint32_t value);

  /// Looks for a violation between two places, and allows more than can have happened: anything
  /// before `begin`, and whatever two configurations allow together if a value has more than
  /// `most_of_a_value`. Unless `counted` is kNone, a crashed operation that makes another value may
  /// happen any number of times. So kViolation is certain, and kLinearizable says nothing.
  Decision Refute(size_t begin, size_t end, size_t most_of_a_value, uint32_t counted);

  size_t at() const { return at_; }
  const FrontierResult& result() const { return result_; }

 private:
  using Kind = RegisterOp::Kind;

  struct OpenOp {
    Kind kind;
    uint32_t a, b, slot;
    Position call, ret;
  };
  /// A crashed operation has a bit in the rows only while some configurations have used it and
  /// others have not. A row uses the bits of a class in the order in which they were lent.
  struct Loan {
    uint32_t crashed_class, bit;
  };
  struct Stock {
    uint32_t left = 0;  // called, and not used by all configurations
    uint32_t lent = 0;  // those of them that have a bit
    uint32_t price = 0;
  };
  struct Checkpoint {
    size_t at, spent, stride;
    bool narrowed;
    std::vector<Loan> loans;
    std::vector<uint64_t> rows;
  };
  /// The expansions, or for `fits` the return, in which something was true of a value.
  struct Marks {
    uint64_t goal = 0, written = 0, swapped = 0, fits = 0;
    size_t fitting = 0;  // into fitting_
  };

  // frontier_pass.cc: from event to event.
  void Enter(uint32_t op);
  void Leave(uint32_t op);
  void MoveTo(size_t place);
  void Restock(uint32_t crashed_class, int change);
  void Lend(const Loan& loan);
  void TakeBack(size_t spent);
  bool PassAlone();
  void Call(uint32_t op);
  Decision Return();
  void Narrow(size_t beam, bool one_of_a_kind);
  void Settle();
  void Save();
  void AllowAnything(size_t end);
  void Fail();
  void Hardest(size_t configurations);

  // frontier_moves.cc: from one configuration to the next ones.
  void PrepareMoves();
  void Expand(size_t index, bool with_crashed);
  bool FindGoals();
  void AddGoal(uint32_t value);
  bool Helps(uint32_t value);
  const uint64_t* Fitting(uint32_t value);
  bool Available(uint32_t crashed_class) const;
  void TryCrashed(uint32_t crashed_class, bool hides);
  uint32_t SpareBit(uint32_t crashed_class);
  void Arrive(Kind kind, uint32_t value, bool is_wanted);
  void Keep(uint64_t* row);

  // A row is [value, done words, usable words, spare words]. Bits are numbered across the row.
  size_t Done(uint32_t slot) const { return 64 + slot; }
  size_t Usable(uint32_t slot) const { return 64 * (1 + words_) + slot; }
  size_t first_spare_word() const { return 1 + 2 * words_; }
  static bool Has(const uint64_t* row, size_t bit) { return (row[bit / 64] >> bit % 64 & 1) != 0; }
  static void Set(uint64_t* row, size_t bit) { row[bit / 64] |= uint64_t{1} << bit % 64; }
  static void Reset(uint64_t* row, size_t bit) { row[bit / 64] &= ~(uint64_t{1} << bit % 64); }
  static bool Fits(Kind kind, uint32_t asked, uint64_t value) {
    return kind == Kind::kRead ? asked == value : kind == Kind::kDiffer && asked != value;
  }

  const FrontierPlan& plan_;
  const FrontierBounds& bounds_;
  const size_t words_;  // for one bit of each slot
  size_t stride_, beam_ = SIZE_MAX, most_of_a_value_ = SIZE_MAX;
  uint32_t counted_ = kNone;
  size_t at_ = 0;
  bool narrowed_ = false;
  ConfigurationSet now_, next_, work_;
  std::vector<OpenOp> open_;  // in the order of their returns
  uint32_t crashed_ = 0;      // called so far
  std::vector<Stock> stock_;  // by class
  std::vector<uint32_t> writes_in_stock_;
  std::vector<Loan> loans_;
  std::vector<uint32_t> price_of_bit_;
  std::vector<uint32_t> spent_;  // the class of each operation that all configurations have used
  std::vector<Checkpoint> checkpoints_;
  FrontierResult result_;

  std::vector<OpenOp> changers_, askers_;  // of open_, during a return
  std::vector<uint64_t> open_writes_, fitting_, from_, to_, lent_bits_;
  std::vector<Marks> marks_;  // by value
  std::vector<uint32_t> goals_;
  uint64_t returns_ = 0, expansions_ = 0;
  struct Ranked {
    uint64_t rank;  // inside its value
    int64_t cost;
    uint64_t value;
    size_t row;
  };
  std::vector<Ranked> ranked_;
};

}  // namespace cleave
