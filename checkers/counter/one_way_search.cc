// Looks for an order of a counter that only grows; one that only shrinks is its mirror image. The
// values give the order of the reads, and the adds between two reads must sum to their difference.
// That is NP-complete, but few adds are open at a time. The search is depth-first. It tries first
// the add that must happen soonest, and crashed adds last. It remembers a dead end without the
// crashed adds that led there. That keeps the dead ends few, but may miss an order.
#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/counter/counter_amounts.h"
#include "checkers/mix_bits.h"
#include "checkers/object/guided_searches.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class OneWaySearch {
 public:
  OneWaySearch(const ObjectHistory& object, const Budget& budget)
      : object_(object), budget_(budget), amounts_(object.ops.size()) {}

  GuidedResult Run(ValueId initial) {
    if (!Decode(initial)) return {};
    for (Arrive(); next_read_ < reads_.size();) {
      if (choices_.empty()) return {};
      Choice& choice = choices_.back();
      Return(choice);
      if (moves_.size() == choice.moves) {
        if (choice.done > furthest_) {  // The search seldom returns to old dead ends.
          furthest_ = choice.done;
          if (dead_ends_.size() > kOldDeadEnds) dead_ends_ = {};
        }
        dead_ends_.insert(State());
        budget_.Hold(16 * dead_ends_.size(), "the dead ends of the search");
        choices_.pop_back();
        continue;
      }
      Do(moves_.back());
      moves_.pop_back();
      Arrive();
    }
    for (uint32_t i = next_[End()]; i != End(); i = next_[i]) order_.push_back(i);
    return {.order = std::move(order_)};
  }

 private:
  static constexpr size_t kOldDeadEnds = 100'000;

  struct Choice {
    size_t done, moves;  // the sizes of order_ and moves_ before it
  };
  struct CrashedAdds {
    std::vector<uint32_t> ops;  // in call order
    size_t used = 0;
  };

  const ModelOp& op(uint32_t i) const { return object_.ops[i]; }
  uint32_t End() const { return static_cast<uint32_t>(object_.ops.size()); }
  bool AfterCompletedAdd() const {
    return !order_.empty() && op(order_.back()).function != kRead && !op(order_.back()).crashed();
  }
  uint64_t State() const {
    return (done_hash_ ^ MixBits(~static_cast<uint64_t>(sum_))) + AfterCompletedAdd();
  }

  /// Returns false if this search is not for the object.
  bool Decode(ValueId initial) {
    constexpr int64_t kLarge = int64_t{1} << 62;  // The model has checked that the sums fit.
    const ValueTable& values = object_.values();
    const CounterAmounts amounts(*object_.history);
    const auto small = [](int64_t n) { return -kLarge < n && n < kLarge; };
    sum_ = values.IsInt(initial) ? values.AsInt(initial) : 0;
    int64_t sign = 0;
    for (uint32_t i = 0; i < End(); ++i) {
      if (op(i).function == kRead) {
        if (!values.IsInt(op(i).output)) return false;
        amounts_[i] = values.AsInt(op(i).output);
        reads_.push_back(i);
      } else {
        if (!amounts.Of(op(i), &amounts_[i])) return false;
        if (sign == 0 && amounts_[i] != 0) sign = amounts_[i] > 0 ? 1 : -1;
        if (amounts_[i] != 0 && (amounts_[i] > 0) != (sign > 0)) return false;
      }
      if (!small(amounts_[i])) return false;
    }
    if (!small(sum_) || sign == 0) return false;
    sum_ *= sign;
    for (int64_t& amount : amounts_) amount *= sign;
    Arrange();
    return true;
  }

  void Arrange() {
    std::ranges::stable_sort(reads_, {}, [&](uint32_t i) { return amounts_[i]; });
    first_return_.assign(reads_.size() + 1, kNever);
    for (size_t r = reads_.size(); r-- > 0;) {
      first_return_[r] = std::min(first_return_[r + 1], op(reads_[r]).ret);
    }
    next_.resize(End() + 1);
    before_.resize(End() + 1);
    uint32_t last = End();
    for (uint32_t i = 0; i < End(); ++i) {
      if (op(i).function == kRead) continue;
      if (!op(i).crashed()) {
        next_[last] = i;
        before_[i] = std::exchange(last, i);
      } else if (amounts_[i] != 0) {
        crashed_[amounts_[i]].ops.push_back(i);
      }
    }
    next_[last] = End();
    before_[End()] = last;
  }

  /// The earliest return among the operations that are not in the order yet. Only an operation that
  /// was called before it may come next.
  Position Horizon() const {
    Position horizon = first_return_[next_read_];
    for (uint32_t i = next_[End()]; i != End() && op(i).call < horizon; i = next_[i]) {
      horizon = std::min(horizon, op(i).ret);
    }
    return horizon;
  }

  /// Appends the reads of the current sum to the order, and lists the adds that may follow.
  void Arrive() {
    while (next_read_ < reads_.size() && amounts_[reads_[next_read_]] == sum_ &&
           op(reads_[next_read_]).call < Horizon()) {
      order_.push_back(reads_[next_read_++]);
    }
    if (next_read_ == reads_.size() || dead_ends_.contains(State())) return;
    const Position horizon = Horizon();
    const int64_t room = amounts_[reads_[next_read_]] - sum_;
    choices_.push_back({order_.size(), moves_.size()});
    ListCrashed(room, horizon);
    const size_t first = moves_.size();
    for (uint32_t i = next_[End()]; i != End() && op(i).call < horizon; i = next_[i]) {
      if (amounts_[i] > room) continue;
      // Among adds of the same amount, it is enough to try the one that returns first.
      const auto equal =
          std::find_if(moves_.begin() + static_cast<ptrdiff_t>(first), moves_.end(),
                       [&](uint32_t other) { return amounts_[other] == amounts_[i]; });
      if (equal == moves_.end()) {
        moves_.push_back(i);
      } else if (op(i).ret < op(*equal).ret) {
        *equal = i;
      }
    }
    std::sort(moves_.begin() + static_cast<ptrdiff_t>(first), moves_.end(),
              [&](uint32_t a, uint32_t b) { return op(a).ret > op(b).ret; });
    budget_.Step(1 + moves_.size() - choices_.back().moves,
                 [&] { return Format("near event {}", horizon); });
  }

  /// Lists the crashed adds. They are tried after all completed adds, because a much later read may
  /// need them. The amount whose unused add is oldest comes first.
  void ListCrashed(int64_t room, Position horizon) {
    const bool late = AfterCompletedAdd() && next_read_ > 0;
    const Position earliest = late ? op(reads_[next_read_ - 1]).call : 0;
    const auto first = std::ssize(moves_);
    for (const auto& [amount, adds] : crashed_) {
      if (amount > room) break;
      if (adds.used == adds.ops.size()) continue;
      const uint32_t add = adds.ops[adds.used];
      if (earliest <= op(add).call && op(add).call < horizon) moves_.push_back(add);
    }
    std::sort(moves_.begin() + first, moves_.end(), std::greater<>());
  }

  void Do(uint32_t add) {
    order_.push_back(add);
    sum_ += amounts_[add];
    if (op(add).crashed()) return void(++crashed_[amounts_[add]].used);
    done_hash_ ^= MixBits(add + 1);
    next_[before_[add]] = next_[add];
    before_[next_[add]] = before_[add];
  }

  void Return(const Choice& choice) {
    for (; order_.size() > choice.done; order_.pop_back()) {
      const uint32_t i = order_.back();
      if (op(i).function == kRead) {
        --next_read_;
        continue;
      }
      sum_ -= amounts_[i];
      if (op(i).crashed()) {
        --crashed_[amounts_[i]].used;
        continue;
      }
      done_hash_ ^= MixBits(i + 1);
      next_[before_[i]] = before_[next_[i]] = i;
    }
  }

  const ObjectHistory& object_;
  const Budget budget_;
  std::vector<int64_t> amounts_;            // by operation: what it adds or reads
  std::vector<uint32_t> reads_;             // by value, and then by call
  std::vector<Position> first_return_;      // of the reads from this one on
  std::vector<uint32_t> next_, before_;     // a ring of the completed adds that are not done
  std::map<int64_t, CrashedAdds> crashed_;  // by amount
  int64_t sum_ = 0;
  size_t next_read_ = 0, furthest_ = 0;
  uint64_t done_hash_ = 0;               // of the completed adds
  std::vector<uint32_t> order_, moves_;  // The last move is tried first.
  std::vector<Choice> choices_;
  boost::unordered_flat_set<uint64_t> dead_ends_;
};

}  // namespace

GuidedResult SearchOneWayCounter(const ObjectHistory& object, ValueId initial,
                                 const Budget& budget) {
  return OneWaySearch(object, budget).Run(initial);
}

}  // namespace cleave
