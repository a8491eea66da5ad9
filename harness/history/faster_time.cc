// See faster_time.h.
#include "harness/history/faster_time.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {

FasterTime::FasterTime(const History& history) {
  // A history from anywhere must not make the products below overflow.
  constexpr uint64_t kMostRate = 10'000, kMostLeadMs = 1'000'000'000'000;
  for (const RunMark& mark : history.course().Marks({kTimeRateMark})) {
    const Change before = changes_.empty() ? Change() : changes_.back();
    const Change change = {
        std::max(mark.time, before.time),
        static_cast<int64_t>(std::min(CountAt(mark.value, "lead-ms"), kMostLeadMs)) * 1'000'000,
        static_cast<int64_t>(std::clamp<uint64_t>(CountAt(mark.value, "rate"), 1, kMostRate))};
    changes_.push_back(change);
    const auto is_in_force = [&](const FaultSpan& fault) {
      return fault.asked.position < mark.position && mark.position < fault.last();
    };
    if (!hurried_.empty() && !hurried_.back().end) {
      const bool goes_on = mark.value.contains("hurries");
      hurried_.back().end = {goes_on ? kNever : mark.position, change.time};
    } else if (mark.value.contains("hurries") &&
               std::ranges::none_of(history.course().faults, is_in_force)) {
      hurried_.push_back({{mark.position, change.time}, {kNever, change.time}});
    }
    if (before.rate > 1) {
      spans_.back().gained += change.lead - before.lead;
      spans_.back().end = {change.rate == 1 ? mark.position : kNever, change.time};
    } else if (change.rate > 1) {
      spans_.push_back({{mark.position, change.time}, {kNever, change.time}});
    }
  }
}

int64_t FasterTime::LeadAt(int64_t time) const {
  const auto next = std::ranges::upper_bound(changes_, time, {}, &Change::time);
  if (next == changes_.begin()) return 0;
  const Change& last = *std::prev(next);
  constexpr int64_t kWeek = 604'800'000'000'000;
  const int64_t lead = last.lead + std::min(time - last.time, kWeek) * (last.rate - 1);
  // A mark is recorded a moment after its change.
  return next == changes_.end() ? lead : std::min(lead, next->lead);
}

int64_t FasterTime::Between(int64_t from, int64_t until) const {
  return until - from + LeadAt(until) - LeadAt(from);
}

std::string FasterTime::Words(int64_t from, int64_t until) const {
  const int64_t passed = Between(from, until);
  return Duration(passed) + (passed > until - from ? " of the nodes' time" : "");
}

std::string TimePassedWords(int64_t real, int64_t gained) {
  return Format("{} of the nodes' time passed in {}", Duration(real + gained), Duration(real));
}

}  // namespace cleave
