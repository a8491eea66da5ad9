// Chooses the operation that a register's anomaly accuses.
#include "checkers/no_index.h"
#include "checkers/register/register_words.h"

namespace cleave {
namespace {

class FirstWrong {
  using Kind = RegisterOp::Kind;

 public:
  explicit FirstWrong(const RegisterKey& key)
      : key_(key),
        matters_(CrashedThatMatter(key)),
        next_(key.values.size(), kNone),
        writer_(next_) {
    for (uint32_t i = 0; i < key.ops.size(); ++i) {
      if (!Counts(i) || !key.ops[i].changes()) continue;
      const uint32_t value = key.ops[i].b;
      unique_ = unique_ && value != RegisterKey::kInitial && writer_[value] == kNone;
      writer_[value] = i;
      if (key.ops[i].kind == Kind::kCas) next_[key.ops[i].a] = value;
    }
  }

  ZoneBlame In(ZoneViolation violation) const {
    if (!unique_) return {violation};
    const uint32_t cited = violation.ops[3];
    Side guilty = SideOf(cited), other = SideOf(violation.ops[1]);
    FindLate(other.first, &guilty);
    FindLate(guilty.first, &other);
    if (guilty.late == kNone || other.late == kNone) return {violation};
    const bool swap = op(guilty.late).kind == Kind::kWrite ||
                      (op(other.late).kind != Kind::kWrite && other.known > guilty.known);
    if (swap) std::swap(guilty, other);
    const bool either = op(guilty.late).demands() && op(other.late).demands();
    if (!either && !swap && guilty.late == cited && !op(cited).changes()) return {violation};
    violation.ops = {Before(guilty, other.late), other.late, Before(other, guilty.late),
                     guilty.late};
    return {violation, either};
  }

 private:
  struct Side {
    std::vector<bool> values;  // of its chain
    uint32_t write = kNone;    // that begins the chain; kNone: the initial value does
    uint32_t first = kNone;    // the first to return; kNone: the initial value
    uint32_t late = kNone;     // was called after the first of the other side had returned
    Position known = kNever;   // when that was certain
  };

  const RegisterOp& op(uint32_t i) const { return key_.ops[i]; }
  bool Counts(uint32_t i) const {
    return op(i).kind != Kind::kDiffer && (!op(i).crashed() || matters_[i]);
  }
  uint32_t ValueOf(uint32_t i) const { return op(i).changes() ? op(i).b : op(i).a; }
  bool Of(const Side& side, uint32_t i) const { return Counts(i) && side.values[ValueOf(i)]; }

  Side SideOf(uint32_t member) const {
    uint32_t value = ValueOf(member);
    while (writer_[value] != kNone && op(writer_[value]).kind == Kind::kCas) {
      value = op(writer_[value]).a;
    }
    Side side{std::vector<bool>(key_.values.size()), writer_[value]};
    for (; value != kNone; value = next_[value]) side.values[value] = true;
    for (uint32_t i = 0; i < key_.ops.size() && side.write != kNone; ++i) {
      if (Of(side, i) && (side.first == kNone || op(i).ret < op(side.first).ret)) side.first = i;
    }
    return side;
  }

  void FindLate(uint32_t after, Side* side) const {
    const auto late = [&](uint32_t i) { return after == kNone || op(i).call > op(after).ret; };
    for (uint32_t i = 0; i < key_.ops.size(); ++i) {
      if (!Of(*side, i) || !late(i) || (side->late != kNone && op(i).ret >= side->known)) continue;
      side->late = i;
      side->known = op(i).ret;
    }
    if (side->late == kNone) return;
    // If the change that made its value was late too, it only passes that on.
    for (uint32_t maker = writer_[ValueOf(side->late)]; maker != kNone;) {
      if (late(maker)) side->late = maker;
      maker = op(maker).kind == Kind::kCas ? writer_[op(maker).a] : kNone;
    }
  }

  /// Prefers the write, because readers think of that first.
  uint32_t Before(const Side& side, uint32_t later) const {
    return side.write != kNone && op(side.write).ret < op(later).call ? side.write : side.first;
  }

  const RegisterKey& key_;
  const std::vector<bool> matters_;
  std::vector<uint32_t> next_, writer_;  // by value: what a cas made of it, and who made it
  bool unique_ = true;                   // no value is written twice
};

/// Of the reads of one value that all came too late, takes the one that returned first.
ZoneViolation WithFirstStaleRead(const RegisterKey& key, ZoneViolation violation) {
  uint32_t& late = violation.ops[0];
  if (key.ops[late].kind != RegisterOp::Kind::kRead) return violation;
  for (uint32_t i = 0; i < key.ops.size(); ++i) {
    const RegisterOp& op = key.ops[i];
    const bool stale = op.kind == RegisterOp::Kind::kRead && op.a == key.ops[late].a &&
                       op.call > key.ops[violation.ops[1]].ret;
    if (stale && op.ret < key.ops[late].ret) late = i;
  }
  return violation;
}

}  // namespace

ZoneBlame AccuseFirstWrong(const RegisterKey& key, const ZoneViolation& violation) {
  if (violation.kind == ZoneViolation::Kind::kBackwards)
    return {WithFirstStaleRead(key, violation)};
  if (violation.kind != ZoneViolation::Kind::kOverwritten) return {violation};
  return FirstWrong(key).In(violation);
}

}  // namespace cleave
