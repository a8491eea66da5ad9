// Checks an eventually consistent counter, such as Maelstrom's g-counter and pn-counter.
#include <algorithm>

#include "checkers/by_key.h"
#include "checkers/counter/counter.h"
#include "checkers/final_reads.h"
#include "checkers/findings.h"
#include "checkers/history_end.h"
#include "checkers/initial_value.h"
#include "checkers/moments.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

/// The sums of all subsets of some numbers.
class SubsetSums {
 public:
  void Add(int64_t amount) {
    std::vector<Range> both = ranges_;
    for (const auto& [low, high] : ranges_) both.emplace_back(Sum(low, amount), Sum(high, amount));
    std::inplace_merge(both.begin(), both.begin() + std::ssize(ranges_), both.end());
    ranges_.assign(1, both[0]);
    for (const Range& range : both) {
      if (range.first > Sum(ranges_.back().second, 1)) ranges_.push_back(range);
      ranges_.back().second = std::max(ranges_.back().second, range.second);
    }
  }
  /// Whether a subset makes up the difference.
  bool Leads(int64_t from, int64_t to) const {
    int64_t sum = 0;
    if (__builtin_sub_overflow(to, from, &sum)) return false;
    const auto range = std::ranges::lower_bound(ranges_, sum, {}, &Range::second);
    return range != ranges_.end() && range->first <= sum;
  }
  size_t bytes() const { return 3 * sizeof(Range) * ranges_.size(); }

 private:
  using Range = std::pair<int64_t, int64_t>;  // closed
  std::vector<Range> ranges_{{0, 0}};
};

class EventualCounter {
 public:
  EventualCounter(Findings* findings, const HistoryEnd& end)
      : f_(*findings), end_(end), initial_(InitialCount(findings->options())) {}

  /// Any read may count only adds that were called before it returned.
  void Bounds(std::span<const Moment> moments) {
    int64_t low = initial_, high = initial_;
    for (const Moment m : moments) {
      const uint32_t i = m.operation;
      const Operation& op = f_.op(i);
      f_.Step(1, i);
      if (op.function != kAdd && op.function != kRead)
        UnknownFunction(f_.history(), i, "add, read");
      if (op.outcome == Outcome::kFail || m.is_return != (op.function == kRead)) continue;
      if (op.function == kAdd) {
        int64_t& bound = Number(i) < 0 ? low : high;
        bound = Sum(bound, Number(i));
      } else if (op.output != kNoValue && op.output != kNull &&
                 (Number(i) < low || Number(i) > high)) {
        Report(Number(i) < low ? "below-bounds" : "above-bounds", i, kNone,
               Format("the adds until then allow only {} to {}", low, high));
      }
    }
  }

  void Converged(std::span<const uint32_t> operations, const std::vector<uint32_t>& reads) {
    int64_t sure = initial_;
    uint64_t open = 0;
    SubsetSums maybe;
    for (const uint32_t i : operations) {
      if (f_.op(i).function != kAdd || f_.op(i).outcome == Outcome::kFail) continue;
      if (f_.op(i).ret < f_.op(reads[0]).call) {
        sure = Sum(sure, Number(i));
        continue;
      }
      ++open;
      maybe.Add(Number(i));
      f_.Step(maybe.bytes() / 16, i);
      if (maybe.bytes() > held_)
        f_.Hold(maybe.bytes() - std::exchange(held_, maybe.bytes()), "the sums of crashed adds");
    }
    uint32_t before = kNone;
    for (const uint32_t read : reads) {
      if (!maybe.Leads(sure, Number(read))) {
        if (end_.CaughtUp(f_.op(read).key)) return HistoryEnd::ReportStall({read}, &f_);
        Report(
            "wrong-final-read", read, kNone,
            Format("it is a final read, and the acknowledged adds sum to {}{}{}", sure,
                   initial_ == 0 ? "" : " with the initial value",
                   open == 0 ? ""
                             : Format(". The {} of unknown outcome cannot make up the difference",
                                      NumberOf("add", open))));
        continue;
      }
      if (before != kNone) Agree(before, read, maybe);
      before = read;
    }
  }

 private:
  void Agree(uint32_t first, uint32_t second, const SubsetSums& maybe) {
    const bool late = maybe.Leads(Number(first), Number(second)) ||
                      (f_.op(second).call < f_.op(first).ret &&
                       maybe.Leads(Number(second), Number(first)));
    // At kEventual, a run reads again until a late add has reached every node.
    if (IsEventual(f_.options()) ? Number(first) == Number(second) : late) return;
    if (end_.CaughtUp(f_.op(first).key)) return HistoryEnd::ReportStall({first, second}, &f_);
    Report("diverged", second, first,
           Format("{} returned {}. Both are final reads, and no late add explains the difference",
                  f_.Name(first), Number(first)));
  }

  /// What an operation added or read.
  int64_t Number(uint32_t i) const {
    const ValueId value = f_.op(i).function == kAdd ? f_.op(i).input : f_.op(i).output;
    if (f_.values().IsInt(value)) return f_.values().AsInt(value);
    if (value == kNull && f_.op(i).function == kRead) return initial_;
    throw std::invalid_argument(
        Format("a counter holds whole numbers; {} has {}", f_.Name(i), f_.Text(value)));
  }

  void Report(const char* name, uint32_t read, uint32_t other, const std::string& but) {
    const KeyId key = f_.op(read).key;
    f_.Report(name, key, {read, other}, [&] {
      return Explained{
          Format("{}{} returned {}, but {}.", f_.Name(read), f_.Of(key), Number(read), but),
          {{"value", Number(read)}}};
    });
  }

  Findings& f_;
  const HistoryEnd& end_;
  const int64_t initial_;
  size_t held_ = 0;
};

}  // namespace

CheckResult CheckEventualCounter(const History& history, const CheckOptions& options) {
  HistoryEnd end(history, options);
  CheckResult result = Judged("eventual-counter", history, options, [&](Findings* findings) {
    EventualCounter counter(findings, end);
    const Moments moments(history);
    for (size_t i = 0; i < moments.keys(); ++i) counter.Bounds(moments.Of(i));
    const ByKey keys(history);
    size_t final_reads = 0;
    Shown shown;
    for (size_t i = 0; i < keys.size(); ++i) {
      std::vector<uint32_t> reads = end.ReadsOf(keys.Operations(i));
      // In a run, null means that the node has no counter. Other tools write it for no result.
      if (!end.has_phase()) {
        std::erase_if(reads, [&](uint32_t read) { return findings->op(read).output == kNull; });
      }
      final_reads += reads.size();
      if (!reads.empty()) counter.Converged(keys.Operations(i), reads);
    }
    if (final_reads == 0) shown.unknown = "no final read completed, and any other read may lag";
    shown.data = {{"final-reads", final_reads}};
    shown.valid =
        Format("every acknowledged add is counted in {}", NumberOf("final read", final_reads));
    return shown;
  });
  end.NoteUnreadKeys(&result);
  return result;
}

}  // namespace cleave
