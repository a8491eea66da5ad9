// Fast path for a register whose updates answer with their versions, which give their order. Real
// time allows that order if no operation is at an older version than one that had returned before
// its call. A failed cas, or a read without a version, is put at the oldest version that explains
// it, which leaves most room to all others.
//
// A first sweep lets the versions that nobody has seen hold any value, so its violations are
// certain. Then crashed updates fill these gaps, and a second sweep confirms the choice.
#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/object/fast_columns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/object_words.h"
#include "checkers/register/versioned_ops.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class VersionedPath {
 public:
  explicit VersionedPath(const ObjectHistory& object)
      : object_(object), values_(object.values()), words_(object) {}

  FastResult Run(ValueId initial) {
    if (!Decode()) return NotApplicable();
    versions_.resize(updates_ + 1);
    versions_[0].value = initial;
    returns_ =
        InOrderOfTime(static_cast<uint32_t>(ops_.size()), [&](uint32_t i) { return op(i).ret; });
    FastResult result = CollectVersions();
    if (result.linearizable()) result = Sweep();
    if (!result.linearizable()) return result;
    if (const auto gap = FillVersionGaps(object_, ops_, highest_, &versions_)) {
      return gap->certain ? NobodyMade(gap->version) : NotApplicable();
    }
    filled_ = highest_;
    for (uint32_t v = 1; v <= highest_; ++v) ops_[versions_[v].writer].version = v;
    return Sweep().linearizable() ? FastResult() : NotApplicable();
  }

  std::vector<uint32_t> Order() const {
    std::vector<uint32_t> order;
    for (uint32_t i = 0; i < ops_.size(); ++i) {
      if (TakesEffect(i)) order.push_back(i);
    }
    std::ranges::sort(order, {}, [&](uint32_t i) {
      return std::tuple(ops_[i].at, ops_[i].kind != Kind::kUpdate, i);
    });
    return order;
  }

 private:
  using Kind = VersionedOp::Kind;

  const ModelOp& op(uint32_t i) const { return object_.ops[i]; }
  bool TakesEffect(uint32_t i) const {
    const uint32_t version = ops_[i].version;
    return !op(i).crashed() || (version < versions_.size() && versions_[version].writer == i);
  }
  ValueId Part(ValueId list, size_t i) const {
    const bool there = values_.IsList(list) && i < values_.Elements(list).size();
    return there ? values_.Elements(list)[i] : kNull;
  }
  /// Returns false if `told` is no version, or contradicts the one that the operation has.
  bool TakeVersion(ValueId told, VersionedOp* into) const {
    if (told == kNull) return true;
    if (!values_.IsInt(told) || values_.AsInt(told) < 0 || values_.AsInt(told) >= kNone)
      return false;
    const auto version = static_cast<uint32_t>(values_.AsInt(told));
    const uint32_t before = std::exchange(into->version, version);
    return before == kNone || before == version;
  }

  bool Decode() {
    ops_.reserve(object_.ops.size());
    for (const ModelOp& o : object_.ops) {
      if (o.function == kRead) {
        const Kind kind = o.output == kNoValue ? Kind::kUnanswered : Kind::kRead;
        ops_.push_back({kind, kNone, Part(o.output, 1)});
        if (!TakeVersion(Part(o.output, 0), &ops_.back())) return false;
        continue;
      }
      VersionedOp update{o.mismatch ? Kind::kMismatch : Kind::kUpdate, kNone, Part(o.input, 1)};
      if (o.function == kCas) {
        const bool compares =
            values_.IsList(update.value) && values_.Elements(update.value).size() == 2;
        if (compares) update.old = Part(update.value, 0);
        update.value = Part(update.value, compares ? 1 : 0);
      }
      if (!TakeVersion(Part(o.input, 0), &update)) return false;
      if (!o.mismatch && !TakeVersion(Part(o.output, 0), &update)) return false;
      if (!o.mismatch && !o.crashed() && (update.version == kNone || update.version == 0))
        return false;
      updates_ += !o.mismatch;
      ops_.push_back(update);
    }
    return true;
  }

  FastResult CollectVersions() {
    for (uint32_t i = 0; i < ops_.size(); ++i) {
      const VersionedOp& o = ops_[i];
      if (op(i).crashed() || o.version == kNone || o.kind == Kind::kMismatch) continue;
      if (o.version > updates_) {
        return Violation(Format("{} was never made, because there were only {}.", Name(o.version),
                                NumberOf("update", updates_)),
                         {i});
      }
      const uint32_t other =
          o.kind == Kind::kUpdate ? std::exchange(versions_[o.version].writer, i) : kNone;
      if (other != kNone)
        return Violation(Format("{} was made twice.", Name(o.version)), {other, i});
      if (!Learn(o.version, o.value, i)) return TwoValues(o.version, i);
      if (o.old != kNoValue && !Learn(o.version - 1, o.old, i)) return TwoValues(o.version - 1, i);
    }
    return {};
  }

  bool Learn(uint32_t v, ValueId value, uint32_t source) {
    RegisterVersion& version = versions_[v];
    if (!version.value) version.value = value, version.source = source;
    return version.value == value;
  }

  FastResult Sweep() {
    highest_ = 0;
    auto returned = returns_.begin();
    const auto pass = [&](Position until) {
      for (; returned != returns_.end() && op(*returned).ret < until; ++returned) {
        while (highest_ < ops_[*returned].at) versions_[++highest_].shown_by = *returned;
      }
    };
    for (uint32_t i = 0; i < ops_.size(); ++i) {
      pass(op(i).call);
      VersionedOp& o = ops_[i];
      o.floor = highest_;
      o.after = versions_[highest_].shown_by;
      if (!TakesEffect(i)) continue;
      if (!Names(o)) {
        if (!PlaceByValue(i)) return NoVersionFits(i);
      } else if ((o.at = o.version) < o.floor + (o.kind == Kind::kUpdate)) {
        return WentBack(i);
      }
    }
    pass(kNever);
    return {};
  }

  static bool Names(const VersionedOp& o) {
    return o.version != kNone && o.kind != Kind::kMismatch;
  }

  bool PlaceByValue(uint32_t i) {
    VersionedOp& o = ops_[i];
    for (o.at = o.floor; o.at <= std::min(updates_, filled_); ++o.at) {
      const RegisterVersion& version = versions_[o.at];
      if (version.writer != kNone && op(version.writer).call > op(i).ret) return false;
      const bool fits =
          o.kind == Kind::kMismatch
              ? (o.version != kNone && o.version != o.at + 1) ||
                    (o.old != kNoValue && version.value != o.old)
              : o.kind == Kind::kUnanswered || version.value.value_or(o.value) == o.value;
      if (fits) return true;
    }
    return false;
  }

  std::string Name(uint32_t v) const {
    return Format("Version {} of the register{}", v, words_.OfKey());
  }

  /// The explanation is `what`, and then a line that lists the evidence.
  FastResult Violation(const std::string& what, std::vector<uint32_t> evidence) const {
    constexpr size_t kMostListed = 16;
    std::erase(evidence, kNone);
    FastResult result = FastViolation("non-linearizable", "", std::move(evidence));
    const History& history = *object_.history;
    std::string list;
    for (size_t k = 0; k < result.evidence.size() && k < kMostListed; ++k) {
      const ModelOp& o = op(result.evidence[k]);
      list += (k == 0 ? "" : "; ") + ProcessOf(history, history.operations()[o.operation]) +
              history.Describe(o.operation) + AtEvents(o.call, o.ret);
    }
    result.explanation =
        what + "\n" + Capital(list) + (result.evidence.size() > kMostListed ? "; …" : ".");
    return result;
  }

  /// The operation, and those that show why it is at no older version.
  std::vector<uint32_t> WithReasons(uint32_t i) const {
    std::vector<uint32_t> evidence;
    for (; i != kNone; i = Names(ops_[i]) ? kNone : ops_[i].after) {
      evidence.push_back(i);
      for (uint32_t v = ops_[i].floor; !Names(ops_[i]) && v < ops_[i].at; ++v) {
        evidence.push_back(versions_[v].source);
      }
    }
    return evidence;
  }

  FastResult TwoValues(uint32_t v, uint32_t i) const {
    return Violation(Name(v) + (v == 0 ? " was not the initial value." : " had two values."),
                     {versions_[v].source, i});
  }

  FastResult WentBack(uint32_t i) const {
    std::vector<uint32_t> evidence = WithReasons(ops_[i].after);
    evidence.push_back(i);
    return Violation(
        Format("{} {} after the register had reached version {}.", Name(ops_[i].version),
               ops_[i].kind == Kind::kRead ? "was read" : "was made", ops_[i].floor),
        std::move(evidence));
  }

  FastResult NoVersionFits(uint32_t i) const {
    std::vector<uint32_t> evidence = WithReasons(i);
    if (ops_[i].at <= updates_) evidence.push_back(versions_[ops_[i].at].writer);
    return Violation(Format("No version that the register{} had meanwhile explains {}{}.",
                            words_.OfKey(), words_.Who(i), AtEvent(op(i).ret)),
                     std::move(evidence));
  }

  FastResult NobodyMade(uint32_t v) const {
    std::vector<uint32_t> evidence = WithReasons(versions_[v].shown_by);
    evidence.push_back(versions_[v].source);
    return Violation(Format("{} was reached, but no update can have made it.", Name(v)),
                     std::move(evidence));
  }

  const ObjectHistory& object_;
  const ValueTable& values_;
  const ObjectWords words_;
  std::vector<VersionedOp> ops_;  // like those of the object
  std::vector<RegisterVersion> versions_;
  BigVector<uint32_t> returns_;
  uint32_t updates_ = 0;
  uint32_t highest_ = 0;     // the highest version that a returned operation needs
  uint32_t filled_ = kNone;  // in the second sweep: the last version that has a writer
};

}  // namespace

FastResult CheckVersionedPath(const ObjectHistory& object, ValueId initial,
                              std::vector<uint32_t>* order) {
  VersionedPath path(object);
  FastResult result = path.Run(initial);
  if (order != nullptr && result.linearizable()) *order = path.Order();
  return result;
}

}  // namespace cleave
