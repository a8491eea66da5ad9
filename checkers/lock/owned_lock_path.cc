// Fast path for locks with owners. It is exact. A process does one thing at a time, so its own
// operations tell how often it holds the lock. It certainly holds it from the return of its first
// acquire to the call of its last release. These spans must not overlap, and so they give the order
// of the holders and of their tokens.
//
// A refused acquire needs a moment at which the lock is held. So every holder acquires as early,
// and releases as late, as the others allow. A crashed acquire is never released. It can therefore
// only follow the last holder, and is otherwise left out.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/object/fast_columns.h"
#include "checkers/object/fast_paths.h"
#include "checkers/object/object_words.h"
#include "checkers/object/places.h"
#include "checkers/shapes/forms.h"
#include "harness/base/format.h"
#include "harness/history/numbers/decimal.h"

namespace cleave {
namespace {

class OwnedLockPath {
 public:
  OwnedLockPath(const ObjectHistory& object, OwnedLock lock)
      : object_(object), words_(object), lock_(lock) {}

  FastResult Run() {
    FastResult result = FollowProcesses();
    if (result.linearizable()) result = FollowHolders();
    if (result.linearizable()) result = PlaceRefusals();
    return result;
  }

  /// Inside a gap between two events, the ranks of holding h are 3h to 3h + 2.
  std::vector<uint32_t> Order() {
    for (uint64_t h = 0; h < holdings_.size(); ++h) {
      const Holding& holding = holdings_[h];
      places_.push_back({holding.from, 3 * h, holding.acquire});
      if (holding.to != kNever) places_.push_back({holding.to, 3 * h + 2, holding.release});
    }
    return InOrderOfPlaces(std::move(places_));
  }

 private:
  struct Holding {
    uint32_t acquire, release = kNone;
    Position from = 0, to = kNever;  // the gaps in which these take effect
  };
  struct Owner {
    uint32_t holds = 0, holding = kNone, latest_acquire = kNone;
    Position busy_until = 0;
  };

  const ModelOp& op(uint32_t i) const { return object_.ops[i]; }
  std::string TheLock() const { return Format("the lock{}", words_.OfKey()); }
  std::string Named(uint32_t i) const { return words_.Who(i) + AtEvents(op(i).call, op(i).ret); }
  static FastResult Violation(std::string text, std::vector<uint32_t> evidence) {
    std::erase(evidence, kNone);
    return FastViolation("non-linearizable", std::move(text), std::move(evidence));
  }

  FastResult FollowProcesses() {
    BigVector<uint32_t> processes(object_.ops.size());
    for (uint32_t i = 0; i < processes.size(); ++i) processes[i] = op(i).process;
    const ValueRows rows(processes);
    BigVector<Owner> owners(processes.size());  // by the process's first operation
    for (uint32_t i = 0; i < processes.size(); ++i) {
      Owner& owner = owners[rows.Find(processes[i])];
      if (op(i).call < std::exchange(owner.busy_until, op(i).ret)) return NotApplicable();
      if (!Follow(i, &owner)) return AgainstItself(i, owner);
    }
    return {};
  }

  /// Returns false if the process's own operations forbid this one.
  bool Follow(uint32_t i, Owner* owner) {
    const ModelOp& o = op(i);
    const bool acquires = o.function == kAcquire;
    const bool possible = acquires ? owner->holds < lock_.most_holds : owner->holds > 0;
    if (acquires && owner->holds == 0) {
      if (o.mismatch) {
        refusals_.push_back(i);
      } else if (o.crashed()) {
        first_crashed_ = std::min(first_crashed_, i);
      } else {
        *owner = {1, static_cast<uint32_t>(holdings_.size()), i, o.ret};
        holdings_.push_back({i});
      }
    } else if (!acquires && !o.mismatch && owner->holds == 1) {
      owner->holds = 0;
      holdings_[owner->holding].release = i;
    } else if (!o.crashed()) {
      if (possible == o.mismatch) return false;
      places_.push_back({o.call, 0, i});  // the other processes cannot tell
      if (possible && acquires) owner->latest_acquire = i;
      if (possible) acquires ? ++owner->holds : --owner->holds;
    }
    return true;
  }

  FastResult AgainstItself(uint32_t i, const Owner& owner) const {
    const std::string what = Capital(Named(i)) + (op(i).mismatch ? " was refused" : " succeeded");
    if (owner.holds == 0) {
      const bool held = !holdings_.empty() && holdings_.back().release == kNone;
      return Violation(Format("{}, although its process did not hold {}.", what, TheLock()),
                       {held ? holdings_.back().acquire : kNone, i});
    }
    const uint32_t first = holdings_[owner.holding].acquire;
    return Violation(Format("{}, although its process held {} {} since {}.", what, TheLock(),
                            NumberOf("time", owner.holds), Named(first)),
                     {first, owner.holds > 1 ? owner.latest_acquire : kNone, i});
  }

  FastResult FollowHolders() {
    std::ranges::sort(holdings_, {}, [&](const Holding& h) { return op(h.acquire).ret; });
    const Holding* with_token = nullptr;
    Holding* before = nullptr;
    for (Holding& holding : holdings_) {
      const ModelOp& acquire = op(holding.acquire);
      if (before != nullptr) {
        if (before->release == kNone || op(before->release).call > acquire.ret) {
          return TwoHolders(*before, holding);
        }
        before->to = std::min(before->to, acquire.ret - 1);
      }
      holding.from = std::max(acquire.call, before == nullptr ? 0 : before->to);
      if (holding.release != kNone && !op(holding.release).crashed()) {
        holding.to = op(holding.release).ret - 1;
      }
      before = &holding;
      if (Token(holding) == kNoValue) continue;
      if (with_token != nullptr &&
          CompareNumbers(object_.values(), Token(holding), Token(*with_token)) <= 0) {
        return OldToken(*with_token, holding);
      }
      with_token = &holding;
    }
    return {};
  }

  ValueId Token(const Holding& holding) const {
    return lock_.fenced ? FencingToken(object_.values(), op(holding.acquire).output) : kNoValue;
  }

  FastResult TwoHolders(const Holding& first, const Holding& second) const {
    const std::string release =
        first.release == kNone
            ? "it never gave the lock back"
            : Format("its release was not called before event {}", op(first.release).call);
    return Violation(Format("Two processes held {} at once.\n{} after {}, and {}.", TheLock(),
                            Capital(words_.HadReturned(second.acquire)),
                            words_.HadReturned(first.acquire), release),
                     {first.acquire, first.release, second.acquire, second.release});
  }

  FastResult OldToken(const Holding& first, const Holding& second) const {
    return Violation(
        Format("A holder of {} got no larger token than an earlier one.\n"
               "{}, and later {}.",
               TheLock(), Capital(words_.Answered(first.acquire)), words_.Answered(second.acquire)),
        {first.acquire, first.release, second.acquire, second.release});
  }

  FastResult PlaceRefusals() {
    if (refusals_.empty()) return {};
    const Position free_from = holdings_.empty() ? 0 : holdings_.back().to;
    if (first_crashed_ != kNone && free_from != kNever) {
      holdings_.push_back({first_crashed_, kNone, std::max(free_from, op(first_crashed_).call)});
    }
    uint64_t h = 0;
    for (const uint32_t i : refusals_) {
      while (h < holdings_.size() && holdings_[h].to < op(i).call) ++h;
      if (h < holdings_.size() && holdings_[h].from < op(i).ret) {
        places_.push_back({std::max(op(i).call, holdings_[h].from), 3 * h + 1, i});
        continue;
      }
      const Holding last = h == 0 ? Holding{kNone} : holdings_[h - 1];
      return Violation(
          Format("{} was refused, although {} was free.\n{}", Capital(Named(i)), TheLock(),
                 h == 0 ? "Nobody had acquired it yet."
                        : Format("{}, and nobody had acquired it since.",
                                 Capital(words_.HadReturned(last.release)))),
          {last.acquire, last.release, i});
    }
    return {};
  }

  const ObjectHistory& object_;
  const ObjectWords words_;
  const OwnedLock lock_;
  std::vector<Holding> holdings_;
  std::vector<uint32_t> refusals_;  // of acquires by processes that held nothing, in call order
  uint32_t first_crashed_ = kNone;  // of such acquires
  BigVector<OpPlace> places_;       // of all operations that neither begin nor end a holding
};

}  // namespace

FastResult CheckOwnedLockPath(const ObjectHistory& object, OwnedLock lock,
                              std::vector<uint32_t>* order) {
  OwnedLockPath path(object, lock);
  FastResult result = path.Run();
  if (order != nullptr && result.linearizable()) *order = path.Order();
  return result;
}

}  // namespace cleave
