// Tries one order for a set with removes. Each change happens as late as possible: just before it
// returns, or before a read that shows it. An open read is kept as its difference from the set, and
// happens as soon as there is none. Before a change, the open reads that lack it get their turn,
// the nearest first, unless that would spoil another read. If each element is added and removed
// once, there is hardly another choice.
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/object/fast_columns.h"
#include "checkers/object/guided_searches.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class LazySet {
 public:
  LazySet(const ObjectHistory& object, const Budget& budget)
      : object_(object), budget_(budget), done_(object.ops.size()), other_(object.ops.size()) {
    number_.reserve(object.ops.size());
  }

  GuidedResult Run() {
    const auto count = static_cast<uint32_t>(object_.ops.size());
    for (uint32_t i = 0; i < count; ++i) {
      for (const ValueId value : Shown(i)) elements_[Number(value)].last_shown = op(i).call;
    }
    FindEarliestAdds();
    uint32_t called = 0;
    for (const uint32_t i : InOrderOfTime(count, [&](uint32_t o) { return op(o).ret; })) {
      for (; called < count && op(called).call < op(i).ret; ++called) {
        if (!Call(called)) return {};
      }
      now_ = op(i).ret;
      if (!done_[i] && !Return(i)) return {};
    }
    return {.order = std::move(order_)};
  }

 private:
  struct Element {
    uint32_t place = kNone;  // in members_
    uint32_t open = kNone;   // the latest change that was called; other_ leads to the earlier ones
    uint32_t shown_by = kNone;
    Position last_shown = 0;  // the latest call of a read that has it
    uint32_t adds = 0;
    Position may_be_gone = kNever;  // a read that lacks it and returns earlier precedes its add
    Position last_lacked = 0;       // the latest call of such a read while the add was open
  };
  struct OpenRead {
    uint32_t op;
    std::vector<uint32_t> difference;  // elements
    bool Differs(uint32_t e) const { return std::ranges::contains(difference, e); }
  };

  const ModelOp& op(uint32_t i) const { return object_.ops[i]; }
  bool Present(uint32_t e) const { return elements_[e].place != kNone; }
  uint32_t Number(ValueId value) {
    const auto [entry, fresh] = number_.try_emplace(value, elements_.size());
    if (fresh) elements_.emplace_back();
    return entry->second;
  }
  std::span<const ValueId> Shown(uint32_t i) const {
    if (op(i).function != kRead || !object_.values().IsList(op(i).output)) return {};
    return object_.values().Elements(op(i).output);
  }
  void Done(uint32_t i) {
    done_[i] = true;
    order_.push_back(i);
  }
  void Step(uint64_t steps, uint32_t i) const {
    budget_.Step(steps, [&] { return Format("near event {}", op(i).call); });
  }

  /// Needs `last_shown`, and sets the fields behind it.
  void FindEarliestAdds() {
    for (const ModelOp& change : object_.ops) {
      if (change.function == kRead) continue;
      Element& e = elements_[Number(change.input)];
      if (change.function == kAdd) {
        ++e.adds;
      } else {
        e.may_be_gone = std::min(e.may_be_gone, std::max(change.call, e.last_shown));
      }
    }
    std::vector<uint32_t> adding, shown_by(elements_.size(), kNone);
    for (uint32_t i = 0; i < object_.ops.size(); ++i) {
      if (op(i).function == kAdd) adding.push_back(i);
      if (op(i).function != kRead) continue;
      for (const ValueId value : Shown(i)) shown_by[Number(value)] = i;
      std::erase_if(adding, [&](uint32_t add) {
        const uint32_t number = Number(op(add).input);
        Element& e = elements_[number];
        if (std::min(op(add).ret, e.last_shown) < op(i).call) return true;
        if (shown_by[number] != i && op(i).ret < e.may_be_gone) e.last_lacked = op(i).call;
        return false;
      });
      Step(adding.size(), i);
    }
  }

  /// Whether some read needs the element as it is, and would find no later moment for that.
  bool MustWait(uint32_t number) const {
    const Element& e = elements_[number];
    if (e.adds != 1) return false;
    if ((Present(number) ? e.last_shown : e.last_lacked) > now_) return true;
    return std::ranges::any_of(reads_, [&](const OpenRead& other) {
      return !other.Differs(number) && (Present(number) || op(other.op).ret < e.may_be_gone);
    });
  }

  bool Call(uint32_t i) {
    const ValueId answer = op(i).output;
    if (op(i).function != kRead) {
      const uint32_t e = Number(op(i).input);
      other_[i] = std::exchange(elements_[e].open, i);
      return true;
    }
    if (!object_.values().IsList(answer) && answer != kNull) return false;
    OpenRead read{i, {}};
    for (const ValueId value : Shown(i)) {
      const uint32_t e = Number(value);
      if (std::exchange(elements_[e].shown_by, i) == i) return false;
      if (!Present(e)) read.difference.push_back(e);
    }
    for (const uint32_t e : members_) {
      if (elements_[e].shown_by != i) read.difference.push_back(e);
    }
    Step(members_.size() + read.difference.size(), i);
    read.difference.empty() ? Done(i) : reads_.push_back(std::move(read));
    return true;
  }

  /// The open add or remove of the element that returns first; kNone if there is none.
  uint32_t OpenChange(uint32_t e, bool add) {
    uint32_t best = kNone;
    for (uint32_t* link = &elements_[e].open; *link != kNone;) {
      const uint32_t i = *link;
      if (done_[i]) {
        *link = other_[i];
        continue;
      }
      if ((op(i).function == kAdd) == add && (best == kNone || op(i).ret < op(best).ret)) best = i;
      link = &other_[i];
      Step(1, i);
    }
    return best;
  }

  bool Return(uint32_t i) {
    if (op(i).function != kRead && op(i).function != kAdd) {
      // An element that nobody sees after its remove was added before it.
      const uint32_t e = Number(op(i).input), add = OpenChange(e, true);
      if (add != kNone && !Present(e) && elements_[e].last_shown < op(i).ret) Return(add);
    }
    while (!done_[i]) {
      const OpenRead* nearest = nullptr;
      for (const OpenRead& read : reads_) {
        const bool nearer =
            nearest == nullptr || read.difference.size() < nearest->difference.size();
        if (nearer && MayPrecede(read, i)) nearest = &read;
      }
      if (nearest == nullptr && op(i).function == kRead) return false;
      if (nearest == nullptr) {
        Apply(i);
        break;
      }
      for (const uint32_t e : std::vector(nearest->difference)) Apply(OpenChange(e, !Present(e)));
    }
    return true;
  }

  /// Whether the open adds and removes can produce what the read saw, before operation i.
  bool MayPrecede(const OpenRead& read, uint32_t i) {
    const auto returning = std::ranges::find(reads_, i, &OpenRead::op);
    if (returning == reads_.end() && read.Differs(Number(op(i).input))) return false;
    return std::ranges::all_of(read.difference, [&](uint32_t e) {
      if (OpenChange(e, !Present(e)) == kNone || MustWait(e)) return false;
      if (returning == reads_.end() || &*returning == &read) return true;
      Step(returning->difference.size(), i);
      return returning->Differs(e) || OpenChange(e, Present(e)) != kNone;
    });
  }

  void Apply(uint32_t change) {
    const uint32_t e = Number(op(change).input);
    if (!Present(e) && op(change).function == kAdd) {
      const uint32_t remove = OpenChange(e, false);
      if (remove != kNone && op(remove).ret < elements_[e].last_shown) Done(remove);  // in vain
    }
    Done(change);
    if (Present(e) == (op(change).function == kAdd)) return;
    if (Present(e)) {
      const uint32_t place = elements_[members_.back()].place = elements_[e].place;
      members_[place] = members_.back();
      members_.pop_back();
      elements_[e].place = kNone;
    } else {
      elements_[e].place = static_cast<uint32_t>(members_.size());
      members_.push_back(e);
    }
    for (OpenRead& read : reads_) {
      Step(read.difference.size(), change);
      if (std::erase(read.difference, e) == 0) read.difference.push_back(e);
      if (read.difference.empty()) Done(read.op);
    }
    std::erase_if(reads_, [&](const OpenRead& read) { return done_[read.op]; });
  }

  const ObjectHistory& object_;
  const Budget budget_;
  Position now_ = 0;
  std::vector<bool> done_;
  std::vector<uint32_t> other_, order_;
  boost::unordered_flat_map<ValueId, uint32_t> number_;  // of each element
  std::vector<Element> elements_;
  std::vector<uint32_t> members_;
  std::vector<OpenRead> reads_;
};

}  // namespace

GuidedResult SearchSetWithRemoves(const ObjectHistory& object, ValueId, const Budget& budget) {
  return LazySet(object, budget).Run();
}

}  // namespace cleave
