// Chooses the crashed updates that made the versions which nobody has acknowledged; see
// versioned_ops.h. The gaps whose values are known choose first. If values are unique, they have no
// choice.
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/register/versioned_ops.h"

namespace cleave {
namespace {

class VersionGaps {
 public:
  VersionGaps(const ObjectHistory& object, const std::vector<VersionedOp>& ops, uint32_t highest,
              std::vector<RegisterVersion>* versions)
      : ops_(ops), versions_(*versions), used_(ops.size()) {
    for (uint32_t i = 0; i < ops.size(); ++i) {
      if (ops[i].kind == VersionedOp::Kind::kUpdate && object.ops[i].crashed())
        crashed_.push_back(i);
      if (ops[i].kind == VersionedOp::Kind::kMismatch && !versions_[ops[i].at].value) {
        unwanted_.emplace(ops[i].at, ops[i].old);
      }
    }
    for (uint32_t v = 1; v <= highest; ++v) {
      if (versions_[v].writer == kNone) gaps_.push_back(v);
    }
  }

  std::optional<UnfilledGap> Fill() {
    // Later calls have higher floors, so the k-th crashed update must be in time for the k-th gap.
    for (size_t k = 0; k < gaps_.size(); ++k) {
      if (k == crashed_.size() || ops_[crashed_[k]].floor >= gaps_[k]) return {{gaps_[k], true}};
    }
    const std::optional<UnfilledGap> unfilled = FillKnown();
    return unfilled ? unfilled : FillUnknown();
  }

 private:
  using Candidates = std::vector<uint32_t>;  // in call order

  /// Goes backwards, because a cas tells the value of the version before it.
  std::optional<UnfilledGap> FillKnown() {
    boost::unordered_flat_map<ValueId, Candidates> by_value;
    for (const uint32_t i : crashed_) by_value[ops_[i].value].push_back(i);
    bool guessed = false;
    for (auto gap = gaps_.rbegin(); gap != gaps_.rend(); ++gap) {
      if (!versions_[*gap].value) continue;
      Candidates& candidates = by_value[*versions_[*gap].value];
      while (!candidates.empty() && ops_[candidates.back()].floor >= *gap) candidates.pop_back();
      guessed |= candidates.size() > 1;
      if (!Take(*gap, &candidates)) return {{*gap, !guessed}};
    }
    return std::nullopt;
  }

  /// Fills the gaps whose values are unknown. It first uses the updates that fit no other gap.
  std::optional<UnfilledGap> FillUnknown() {
    boost::unordered_flat_map<uint32_t, Candidates> by_version, by_old;
    Candidates anywhere;
    auto next = crashed_.begin();
    for (const uint32_t v : gaps_) {
      for (; next != crashed_.end() && ops_[*next].floor < v; ++next) {
        const VersionedOp& op = ops_[*next];
        if (used_[*next]) continue;
        (op.version != kNone  ? by_version[op.version]
         : op.old != kNoValue ? by_old[op.old]
                              : anywhere)
            .push_back(*next);
      }
      if (versions_[v].writer != kNone) continue;
      const bool filled = Take(v, &by_version[v]) || Take(v, &by_old[*versions_[v - 1].value]) ||
                          Take(v, &anywhere);
      if (!filled) return {{v, false}};
    }
    return std::nullopt;
  }

  /// Takes the latest candidate that fits, and so leaves the early ones to earlier gaps. A cas that
  /// would settle an unknown value is the last resort.
  bool Take(uint32_t v, Candidates* candidates) {
    constexpr size_t kMostTried = 256;
    RegisterVersion &version = versions_[v], &before = versions_[v - 1];
    size_t best = SIZE_MAX;
    for (size_t k = candidates->size(); k-- > 0 && k + kMostTried >= candidates->size();) {
      const VersionedOp& op = ops_[(*candidates)[k]];
      if (op.version != kNone && op.version != v) continue;
      if (op.old != kNoValue && before.value && *before.value != op.old) continue;
      if (!version.value && unwanted_.contains({v, op.value})) continue;
      best = k;
      if (op.old == kNoValue || before.value) break;
    }
    if (best == SIZE_MAX) return false;
    version.writer = (*candidates)[best];
    candidates->erase(candidates->begin() + static_cast<ptrdiff_t>(best));
    used_[version.writer] = true;
    version.value = ops_[version.writer].value;
    if (ops_[version.writer].old != kNoValue) before.value = ops_[version.writer].old;
    return true;
  }

  const std::vector<VersionedOp>& ops_;
  std::vector<RegisterVersion>& versions_;
  std::vector<uint32_t> crashed_, gaps_;
  std::vector<bool> used_;
  /// A version and a value that it should not have, because a cas from that value failed there.
  boost::unordered_flat_set<std::pair<uint32_t, ValueId>> unwanted_;
};

}  // namespace

std::optional<UnfilledGap> FillVersionGaps(const ObjectHistory& object,
                                           const std::vector<VersionedOp>& ops, uint32_t highest,
                                           std::vector<RegisterVersion>* versions) {
  return VersionGaps(object, ops, highest, versions).Fill();
}

}  // namespace cleave
