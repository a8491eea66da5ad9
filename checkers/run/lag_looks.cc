// A read names the values and elements that it shows. A sum and an absent key name no write, so
// counters and deletes have rules of their own.
#include "checkers/run/lag_looks.h"

#include <algorithm>

#include "checkers/by_key.h"
#include "checkers/final_reads.h"
#include "checkers/no_index.h"

namespace cleave {
namespace {

class LooksOfKey {
 public:
  LooksOfKey(const History& history, std::span<const uint32_t> of_key, std::span<uint32_t> shown_by,
             std::vector<LagLook>* looks)
      : history_(history), values_(history.values()), shown_by_(shown_by), looks_(*looks) {
    for (const uint32_t i : of_key) {
      if (op(i).function == kDelete) {
        if (op(i).outcome != Outcome::kFail) deletes_.push_back(i);
      } else if (op(i).outcome == Outcome::kOk) {
        (op(i).function == kRead ? reads_ : writes_).push_back(i);
      }
    }
    std::ranges::sort(writes_, {}, [this](uint32_t write) { return op(write).ret; });
  }

  void Find(std::string_view type) {
    if (reads_.empty()) return;
    if (type == "counter") return AtSums();
    if (type == "set") return AtValues({reads_.back()});
    const std::vector<uint32_t> last_reads = LastOfEachReplica(history_, reads_);
    const auto absent = [this](uint32_t read) { return op(read).output == kNull; };
    if (std::ranges::all_of(last_reads, absent)) return AtDeletes();
    AtValues(last_reads);
  }

 private:
  const Operation& op(uint32_t i) const { return history_.operations()[i]; }
  uint16_t node(uint32_t i) const { return history_.nodes()[i]; }

  void MarkShown(uint32_t read) {
    const ValueId output = op(read).output;
    if (output == kNoValue) return;
    const auto all = values_.IsList(output) ? values_.Elements(output) : std::span(&output, 1);
    for (const ValueId value : all) shown_by_[value] = read;
  }
  /// MarkShown must have got this read last.
  bool Shows(uint32_t read, uint32_t write) const {
    return op(write).input != kNoValue && shown_by_[op(write).input] == read;
  }

  void AtValues(const std::vector<uint32_t>& last_reads) {
    for (const uint32_t last : last_reads) {
      MarkShown(last);
      std::erase_if(writes_, [&](uint32_t write) { return !Shows(last, write); });
    }
    for (const uint32_t read : reads_) {
      MarkShown(read);
      std::optional<LagLook> found;
      for (const uint32_t write : writes_) {
        if (op(write).ret > op(read).call) break;
        if (!Shows(read, write)) {
          looks_.push_back({read, write, true});
          break;
        }
        if (node(write) != node(read)) found = {read, write, false};
      }
      if (found) looks_.push_back(*found);
    }
  }

  /// A result below the sum of the first adds misses one of them. No result shows a certain add.
  void AtSums() {
    std::vector<int64_t> sums;  // They rise, because the workload adds only positive numbers.
    sums.reserve(writes_.size());
    int64_t sum = 0;
    for (const uint32_t add : writes_) {
      sum += values_.AsInt(op(add).input);
      sums.push_back(sum);
    }
    for (const uint32_t read : reads_) {
      const int64_t result = values_.IsInt(op(read).output) ? values_.AsInt(op(read).output) : 0;
      const auto above = std::ranges::upper_bound(sums, result);
      if (above == sums.end()) continue;
      const uint32_t add = writes_[above - sums.begin()];
      if (op(add).ret < op(read).call) looks_.push_back({read, add, true});
    }
  }

  /// Any of the deletes may have won, so a value is certainly late only after all were
  /// acknowledged. An absent key shows a delete only if it is the only one, and the node had
  /// returned a value before.
  void AtDeletes() {
    if (deletes_.empty()) return;
    const uint32_t last = std::ranges::max(deletes_, {}, [this](uint32_t i) { return op(i).ret; });
    boost::unordered_flat_map<uint16_t, Position> had_value;  // by node: since when
    for (const uint32_t read : reads_) {
      const bool missed = op(read).output != kNull;
      Position& since = had_value.try_emplace(node(read), kNever).first->second;
      if (missed) since = std::min(since, op(read).ret);
      if (op(last).ret > op(read).call) continue;
      const bool shows = deletes_.size() == 1 && since < op(read).call && node(last) != node(read);
      if (missed || shows) looks_.push_back({read, last, missed});
    }
  }

  const History& history_;
  const ValueTable& values_;
  const std::span<uint32_t> shown_by_;  // for each value: the last marked read that has it
  std::vector<LagLook>& looks_;
  std::vector<uint32_t> reads_;    // in call order
  std::vector<uint32_t> writes_;   // in the order of their acknowledgements
  std::vector<uint32_t> deletes_;  // also those of unknown outcome, which never return
};

}  // namespace

std::vector<LagLook> FindLagLooks(const History& history, std::string_view type) {
  std::vector<LagLook> looks;
  std::vector<uint32_t> shown_by(history.values().size(), kNone);
  const ByKey keys(history);
  for (size_t i = 0; i < keys.size(); ++i) {
    LooksOfKey(history, keys.Operations(i), shown_by, &looks).Find(type);
  }
  if (keys.size() > 1) std::ranges::stable_sort(looks, {}, &LagLook::read);
  return looks;
}

bool EndsWithoutAgreement(const History& history) {
  const Position phase = FinalPhase(history);
  if (phase == kNever) return false;
  const auto operations = history.operations();
  const auto content = [&](uint32_t read) {
    const ValueId output = operations[read].output;
    if (output == kNoValue || !history.values().IsList(output)) return std::vector{output};
    const auto elements = history.values().Elements(output);
    std::vector<ValueId> sorted(elements.begin(), elements.end());
    std::ranges::sort(sorted);
    return sorted;
  };
  const ByKey keys(history);
  for (size_t i = 0; i < keys.size(); ++i) {
    const auto last = FinalReads(history, keys.Operations(i), false, phase);
    const auto differs = [&](uint32_t read) { return content(read) != content(last.front()); };
    if (std::ranges::any_of(last, differs)) return true;
  }
  return false;
}

}  // namespace cleave
