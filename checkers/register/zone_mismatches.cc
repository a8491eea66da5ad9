// See zone_blocks.h. The register changes as late as possible: just before an operation returns
// that needs the change. A failed cas needs one if the register has held its expected value since
// the call. A block can be left once all its operations have been called.
#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "checkers/register/zone_blocks.h"

namespace cleave {
namespace {

class LazyRegister {
 public:
  LazyRegister(const RegisterKey& key, std::span<const ValueFacts> facts,
               std::span<const ZoneBlock> blocks)
      : ops_(key.ops), facts_(facts), blocks_(blocks), values_(facts.size()) {}

  bool Run() {
    std::vector<uint64_t> returns;  // the position, and the operation
    returns.reserve(ops_.size());
    for (uint32_t i = 0; i < ops_.size(); ++i) {
      const RegisterOp& op = ops_[i];
      if (op.crashed() && op.changes() && facts_[op.b].writer != i) {
        op.kind == Kind::kWrite
            ? spare_writes_.push_back(i)
            : void(values_[op.a].spare_cas = std::min(values_[op.a].spare_cas, i));
      } else if (!op.crashed() && (op.kind != Kind::kRead || facts_[op.a].early_read == i)) {
        returns.push_back(uint64_t{op.ret} << 32 | i);
      }
    }
    std::ranges::sort(returns);
    for (uint32_t b = 0; b < blocks_.size(); ++b) {
      for (uint32_t v = blocks_[b].root; v != kNone; v = Next(v)) values_[v].block = b;
    }
    values_[RegisterKey::kInitial].reached = true;
    return std::ranges::all_of(returns, [&](uint64_t entry) {
      const RegisterOp& op = ops_[static_cast<uint32_t>(entry)];
      now_ = op.ret;
      if (op.kind == Kind::kDiffer) return value_ != op.a || since_ > op.call || Replace();
      return Reach(op.changes() ? op.b : op.a);
    });
  }

 private:
  using Kind = RegisterOp::Kind;
  struct Value {
    uint32_t block = kNone;
    uint32_t spare_cas = kNone;  // a crashed one from this value, whose result nobody has seen
    bool reached = false;
  };

  uint32_t Next(uint32_t v) const {
    return facts_[v].consumer == kNone ? kNone : ops_[facts_[v].consumer].b;
  }
  bool Called(uint32_t op) const { return op == kNone || ops_[op].call < now_; }
  bool CanLeave() const { return block_ == kNone || blocks_[block_].s < now_; }
  void Pass(uint32_t b) {
    for (uint32_t v = blocks_[b].root; v != kNone; v = Next(v)) values_[v].reached = true;
  }
  void Become(uint32_t v) {
    if (v != value_) since_ = now_;
    value_ = v;
  }

  void Enter(uint32_t b, uint32_t v) {
    if (block_ != kNone) Pass(block_);
    block_ = b;
    entered_ = now_;
    Become(v);
    if (b != kNone) values_[v].reached = true;
  }

  bool Reach(uint32_t v) {
    if (values_[v].reached) return true;
    const uint32_t b = values_[v].block;
    if (b != block_ && !CanLeave()) {
      Pass(b);  // all of it has happened just before the present block
      return blocks_[b].s < entered_;
    }
    if (b != block_) Enter(b, blocks_[b].root);
    while (value_ != v) {
      Become(Next(value_));
      values_[value_].reached = true;
    }
    return true;
  }

  /// Changes the register's value, with the write that later operations are least likely to need.
  bool Replace() {
    if (block_ != kNone && Next(value_) != kNone) {
      const ValueFacts& facts = facts_[value_];
      return Called(facts.late_read) && Called(facts.consumer) && Reach(Next(value_));
    }
    if (!CanLeave()) return false;
    const uint32_t old = value_, b = OpenBlock();
    if (b != kNone && blocks_[b].s < now_) {
      Enter(b, blocks_[b].root);
    } else if (uint32_t& cas = values_[old].spare_cas; cas != kNone && Called(cas)) {
      Enter(kNone, ops_[std::exchange(cas, kNone)].b);
    } else if (spent_ < spare_writes_.size() && Called(spare_writes_[spent_])) {
      Enter(kNone, ops_[spare_writes_[spent_++]].b);
    } else if (b != kNone) {
      Enter(b, blocks_[b].root);
    }
    return value_ != old;
  }

  /// Among the blocks whose write is open, returns the one that must come soonest. It prefers a
  /// block whose operations have all been called.
  uint32_t OpenBlock() {
    constexpr uint32_t kMostTried = 32;
    while (waiting_ < blocks_.size() && values_[blocks_[waiting_].root].reached) ++waiting_;
    uint32_t first = kNone;
    for (uint32_t b = waiting_; b < blocks_.size() && b < waiting_ + kMostTried; ++b) {
      const uint32_t root = blocks_[b].root;
      if (values_[root].reached || !Called(facts_[root].writer)) continue;
      if (blocks_[b].s < now_) return b;
      first = std::min(first, b);
    }
    return first;
  }

  const std::span<const RegisterOp> ops_;
  const std::span<const ValueFacts> facts_;
  const std::span<const ZoneBlock> blocks_;
  std::vector<Value> values_;
  std::vector<uint32_t> spare_writes_;                  // crashed, and seen by nobody
  size_t spent_ = 0;                                    // of these
  uint32_t waiting_ = 0;                                // all blocks before it are reached
  uint32_t value_ = RegisterKey::kInitial, block_ = 0;  // kNone: a spare one made the value
  int64_t now_ = -1, since_ = -1, entered_ = -1;  // since: of the value; entered: of the block
};

}  // namespace

bool MismatchesFit(const RegisterKey& key, std::span<const ValueFacts> facts,
                   std::span<const ZoneBlock> blocks) {
  return LazyRegister(key, facts, blocks).Run();
}

}  // namespace cleave
