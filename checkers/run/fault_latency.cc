// See fault_latency.h.
#include "checkers/run/fault_latency.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/run/percentiles.h"
#include "checkers/run/service_times.h"

namespace cleave {
namespace {

using Answers = std::vector<uint32_t>;  // operations, in the order of their calls
using AnswerRanges = std::vector<std::span<const uint32_t>>;

Answers AnswersCalledUntil(const History& history, int64_t end) {
  const auto times = history.times();
  Answers answers;
  answers.reserve(times.size());
  for (uint32_t i = 0; i < times.size(); ++i) {
    if (times[i].call == kNoTime || times[i].ret == kNoTime || times[i].call > end) continue;
    if (IsAnswer(history.operations()[i])) answers.push_back(i);
  }
  const auto earlier = [times](uint32_t a, uint32_t b) { return times[a].call < times[b].call; };
  if (!std::is_sorted(answers.begin(), answers.end(), earlier)) {
    std::sort(answers.begin(), answers.end(), earlier);
  }
  return answers;
}

/// Faults may overlap, so the latencies of only one kind are in memory at a time.
Json PercentilesIn(const History& history, const AnswerRanges& ranges) {
  size_t count = 0;
  for (const auto range : ranges) count += range.size();
  std::vector<int64_t> latencies;
  latencies.reserve(count);
  const auto times = history.times();
  for (const auto range : ranges) {
    for (const uint32_t i : range) latencies.push_back(times[i].ret - times[i].call);
  }
  return Percentiles(&latencies);
}

}  // namespace

Json LatencyByFault(const History& history, int64_t end, const std::vector<Strike>& strikes) {
  std::set<std::string> ever_alone;
  for (const Strike& strike : strikes) {
    if (strike.alone) ever_alone.insert(strike.span->fault);
  }
  const Answers answers = AnswersCalledUntil(history, end);
  const auto first_called_at = [&](int64_t time) {
    return std::partition_point(answers.begin(), answers.end(),
                                [&](uint32_t i) { return history.times()[i].call < time; });
  };
  Answers without;
  std::map<std::string, AnswerRanges> during;
  std::map<std::string, Answers::const_iterator> counted_until;
  auto well = answers.begin();  // the first answer that was called when all was well again
  for (const Strike& strike : strikes) {
    const auto begun = first_called_at(strike.begun);
    // A fault may strike at any time after its call, also at a request that is already open.
    const int64_t asked =
        strike.span->asked.time != kNoTime ? strike.span->asked.time : strike.begun;
    std::copy_if(well, std::max(well, begun), std::back_inserter(without),
                 [&](uint32_t i) { return history.times()[i].ret <= asked; });
    well = std::max(well, first_called_at(std::max(strike.well, strike.healed)));
    AnswerRanges& ranges = during[strike.span->fault];
    if (!strike.alone && ever_alone.contains(strike.span->fault)) continue;
    // Two faults of one kind may overlap, and an answer counts once.
    auto& counted = counted_until.try_emplace(strike.span->fault, begun).first->second;
    const auto from = std::max(counted, begun);
    counted = std::max(from, first_called_at(strike.stopped));
    ranges.emplace_back(from, counted);
  }
  without.insert(without.end(), well, answers.end());
  Json by_fault = Json::object();
  for (const auto& [fault, ranges] : during) by_fault[fault] = PercentilesIn(history, ranges);
  return {{"without-faults", PercentilesIn(history, {without})}, {"during", std::move(by_fault)}};
}

}  // namespace cleave
