// See zone_blocks.h. The register changes as late as possible: just before an operation returns
// that needs the change. A failed cas needs one if the register has held its expected value since
// the call. A block can be left once all its operations have been called. Until then, other blocks
// can only hide just before it.
//
// A repeated value is always the last of its block. An operation that needs such a value takes the
// most urgent block that ends with it.
#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "checkers/register/zone_blocks.h"

namespace cleave {
namespace {

class LazyRegister {
 public:
  LazyRegister(const RegisterKey& key, const RegisterKey& original,
               std::span<const ValueFacts> facts, std::span<const ZoneBlock> blocks)
      : ops_(key.ops), asked_(original.ops), facts_(facts), blocks_(blocks), values_(facts.size()) {
    for (uint32_t v = 0; v < values_.size(); ++v) values_[v].original = v;
    for (uint32_t i = 0; i < ops_.size(); ++i) {
      if (ops_[i].changes()) values_[ops_[i].b].original = asked_[i].b;
    }
    for (uint32_t b = 0; b < blocks_.size(); ++b) {
      for (uint32_t v = blocks_[b].root; v != kNone; v = Next(v)) {
        values_[v].block = b;
        if (Original(v) != v && Expected(b) == kNone) makers_[Original(v)].blocks.Add(b);
      }
    }
    values_[RegisterKey::kInitial].reached = true;
  }

  bool Run() {
    std::vector<uint64_t> returns;  // the position, and the operation
    returns.reserve(ops_.size());
    for (uint32_t i = 0; i < ops_.size(); ++i) {
      const RegisterOp& op = ops_[i];
      if (op.crashed() && op.changes() && facts_[op.b].writer != i) {
        KeepSpare(i);
      } else if (!op.crashed() && (op.kind != Kind::kRead || facts_[op.a].early_read == i)) {
        returns.push_back(uint64_t{op.ret} << 32 | i);
      }
    }
    std::ranges::sort(returns);
    return std::ranges::all_of(returns, [&](uint64_t entry) {
      const auto i = static_cast<uint32_t>(entry);
      return Return(ops_[i], asked_[i]);
    });
  }

 private:
  using Kind = RegisterOp::Kind;
  struct Value {
    uint32_t original = kNone;  // differs if it stands for one write of a repeated value
    uint32_t block = kNone;
    uint32_t spare_cas = kNone;  // a crashed one from this value, whose result nobody has seen
    bool reached = false;
    int64_t left = -1;  // when the register last had it, if it is an original
  };
  struct Supply {
    void Add(uint32_t item) { items.push_back(item); }
    std::vector<uint32_t> items;
    size_t spent = 0;  // from the front
  };
  struct Makers {
    Supply blocks, spare_writes;
  };

  uint32_t Next(uint32_t v) const {
    return facts_[v].consumer == kNone ? kNone : ops_[facts_[v].consumer].b;
  }
  uint32_t Original(uint32_t v) const { return values_[v].original; }
  /// The repeated value that the block's first operation replaces; kNone if it is a write.
  uint32_t Expected(uint32_t b) const {
    const uint32_t writer = facts_[blocks_[b].root].writer;
    return writer != kNone && asked_[writer].kind == Kind::kCas ? asked_[writer].a : kNone;
  }
  bool Called(uint32_t op) const { return op == kNone || ops_[op].call < now_; }
  bool CanLeave() const { return block_ == kNone || blocks_[block_].s < now_; }

  /// Takes a crashed operation that nobody has seen.
  void KeepSpare(uint32_t i) {
    const RegisterOp& op = ops_[i];
    if (op.kind == Kind::kCas) {
      values_[op.a].spare_cas = std::min(values_[op.a].spare_cas, i);
    } else if (asked_[i].kind == Kind::kWrite) {
      (Original(op.b) == op.b ? spare_writes_ : makers_[Original(op.b)].spare_writes).Add(i);
    }
  }
  /// The value of a spare write that was called before `moment`; kNone if there is none.
  uint32_t SpendWrite(Supply* writes, int64_t moment) const {
    if (writes->spent == writes->items.size()) return kNone;
    const RegisterOp& write = ops_[writes->items[writes->spent]];
    if (write.call >= moment) return kNone;
    ++writes->spent;
    return write.b;
  }

  bool Return(const RegisterOp& op, const RegisterOp& asked) {
    now_ = op.ret;
    const bool has_it = Original(value_) == asked.a;
    if (asked.kind == Kind::kDiffer) return !has_it || since_ > op.call || Replace();
    if (op.kind != Kind::kDiffer) return Reach(op.changes() ? op.b : op.a);
    // It is a read of a repeated value.
    if (has_it || values_[asked.a].left > op.call) return true;
    if (!CanLeave()) return entered_ > op.call && HideMaker(asked.a);
    FinishBlock();
    return Original(value_) == asked.a || Make(asked.a);
  }

  void Become(uint32_t v) {
    if (Original(v) != Original(value_)) since_ = now_;
    values_[Original(value_)].left = now_;
    value_ = v;
    values_[v].reached = true;
  }
  void FinishBlock() {
    while (Next(value_) != kNone) Become(Next(value_));
  }
  void Begin(uint32_t b, uint32_t v) {
    block_ = b;
    entered_ = now_;
    relies_on_ = kNone;
    Become(v);
  }

  bool Enter(uint32_t b) {
    FinishBlock();
    const uint32_t expected = Expected(b);
    const bool is_there = expected == Original(value_);
    if (expected != kNone && !is_there && !Make(expected)) return false;
    Begin(b, blocks_[b].root);
    if (is_there) relies_on_ = expected;
    return true;
  }

  bool Reach(uint32_t v) {
    if (values_[v].reached) return true;
    const uint32_t b = values_[v].block;
    if (b != block_ && !CanLeave()) return Hide(b);
    if (b != block_ && !Enter(b)) return false;
    while (value_ != v) Become(Next(value_));
    return true;
  }

  /// Lets all of the block happen just before the present one, and before those hidden already.
  bool Hide(uint32_t b) {
    if (blocks_[b].s >= entered_) return false;
    HideFrom(blocks_[b].root);
    if (relies_on_ != kNone && !HideMaker(relies_on_)) return false;
    return Expected(b) == kNone || HideMaker(Expected(b));
  }
  void HideFrom(uint32_t v) {
    for (; v != kNone; v = Next(v)) {
      values_[v].reached = true;
      values_[Original(v)].left = std::max(values_[Original(v)].left, entered_);
    }
  }

  /// The present block must be finished.
  bool Make(uint32_t repeated) {
    const uint32_t first = TakeMaker(repeated, now_);
    if (first == kNone) return false;
    Begin(values_[first].block, first);
    FinishBlock();
    return true;
  }
  bool HideMaker(uint32_t repeated) {
    const uint32_t needed = std::exchange(relies_on_, kNone);
    if (needed != kNone && needed != repeated && !HideMaker(needed)) return false;
    const uint32_t first = TakeMaker(repeated, entered_);
    HideFrom(first);
    return first != kNone;
  }

  /// The first value of a block or a spare write that can bring about a repeated value at `moment`.
  uint32_t TakeMaker(uint32_t repeated, int64_t moment) {
    auto& [blocks, spare_writes] = makers_[repeated];
    const auto reached = [&](size_t i) { return values_[blocks_[blocks.items[i]].root].reached; };
    while (blocks.spent < blocks.items.size() && reached(blocks.spent)) ++blocks.spent;
    const size_t end = std::min(blocks.items.size(), blocks.spent + kMostTried);
    for (size_t i = blocks.spent; i < end; ++i) {
      const ZoneBlock& block = blocks_[blocks.items[i]];
      if (!reached(i) && block.s < moment) return block.root;
    }
    return SpendWrite(&spare_writes, moment);
  }

  /// Changes the register's value, with the write that later operations are least likely to need.
  bool Replace() {
    if (Next(value_) != kNone) {
      const ValueFacts& facts = facts_[value_];
      return Called(facts.late_read) && Called(facts.consumer) && Reach(Next(value_));
    }
    if (!CanLeave()) return false;
    const uint32_t old = Original(value_), b = OpenBlock();
    if (b != kNone && blocks_[b].s < now_) return Enter(b);
    if (uint32_t& cas = values_[value_].spare_cas; cas != kNone && Called(cas)) {
      Begin(kNone, ops_[std::exchange(cas, kNone)].b);
    } else if (const uint32_t spare = SpendWrite(&spare_writes_, now_); spare != kNone) {
      Begin(kNone, spare);
    } else if (b != kNone) {
      return Enter(b);
    }
    return Original(value_) != old;
  }

  /// Among the blocks whose write is open and changes the value, returns the one that must come
  /// soonest. It prefers a block whose operations have all been called.
  uint32_t OpenBlock() {
    while (waiting_ < blocks_.size() && values_[blocks_[waiting_].root].reached) ++waiting_;
    uint32_t first = kNone;
    for (uint32_t b = waiting_; b < blocks_.size() && b < waiting_ + kMostTried; ++b) {
      const uint32_t root = blocks_[b].root;
      if (values_[root].reached || !Called(facts_[root].writer)) continue;
      if (Original(root) == Original(value_)) continue;
      if (blocks_[b].s < now_) return b;
      first = std::min(first, b);
    }
    return first;
  }

  static constexpr uint32_t kMostTried = 32;

  const std::span<const RegisterOp> ops_, asked_;  // without repeats, and as they were
  const std::span<const ValueFacts> facts_;
  const std::span<const ZoneBlock> blocks_;
  std::vector<Value> values_;
  Supply spare_writes_;                                 // crashed, and seen by nobody
  std::map<uint32_t, Makers> makers_;                   // by repeated value
  uint32_t waiting_ = 0;                                // all blocks before it are reached
  uint32_t value_ = RegisterKey::kInitial, block_ = 0;  // kNone: a spare one made the value
  /// The present block has replaced this repeated value, so whatever hides there must restore it.
  uint32_t relies_on_ = kNone;
  int64_t now_ = -1, since_ = -1, entered_ = -1;  // since: of the value; entered: of the block
};

}  // namespace

bool MismatchesFit(const RegisterKey& key, const RegisterKey& original,
                   std::span<const ValueFacts> facts, std::span<const ZoneBlock> blocks) {
  return LazyRegister(key, original, facts, blocks).Run();
}

}  // namespace cleave
