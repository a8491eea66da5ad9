// One strike rarely meets the right request, so a few that repeat fail sooner than the whole storm.
#include "harness/commands/shrink/strike_candidates.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/commands/shrink/edits.h"
#include "harness/commands/shrink/storm_candidates.h"
#include "nemesis/drawing_fault.h"
#include "nemesis/strikes/request_fault.h"

namespace cleave {
namespace {

using StrikeList = std::vector<RequestFault>;

StrikeList StrikesOf(const ScheduledFault& start, const Scenario& scenario) {
  return ReadRequestFaults(At(start.value, kDrawnCourse), scenario.schedule.nodes);
}

/// The storm alone, for a few turns of these strikes.
Scenario RepeatingStrikes(const Original& original, const StrikeList& strikes) {
  constexpr int64_t kTurns = 4, kRest = 300 * kMillisecond, kShortest = 8 * kSecond;
  Scenario scenario = original.recorded;
  std::vector<ScheduledFault>& faults = scenario.schedule.faults;
  ScheduledFault start = *std::ranges::find_if(faults, StartsStrikes);
  start.at = kSecond / 2;
  start.value[kDrawnCourse] = ToJson(strikes);
  faults = {start};
  int64_t turn = 0;
  for (const RequestFault& strike : strikes) turn += strike.ms * kMillisecond + kRest;
  const int64_t seconds = std::max(kShortest, kTurns * turn) / kSecond;
  scenario.time = std::min(scenario.time, seconds * kSecond);
  scenario.change = Format("only {}", CountOf(strikes.size(), "strike"));
  return scenario;
}

}  // namespace

bool StartsStrikes(const ScheduledFault& fault) {
  return StartsStorm(fault) && InfoOf(fault).Has(kStrikesRequests);
}

size_t CountOfStrikes(const Scenario& scenario) {
  size_t count = 0;
  for (const ScheduledFault& fault : scenario.schedule.faults) {
    if (StartsStrikes(fault)) count += ListAt(fault.value, kDrawnCourse).size();
  }
  return count;
}

Scenarios LastStrikes(const Original& original, const Scenario& scenario) {
  constexpr size_t kMostCandidates = 8;
  const std::vector<ScheduledFault>& faults = original.recorded.schedule.faults;
  const auto start = std::ranges::find_if(faults, StartsStrikes);
  if (start == faults.end() || HasLastingFault(original.recorded)) return {};
  const StrikeList all = StrikesOf(*start, original.recorded);
  if (all.empty() || original.rounds.empty()) return {};
  // The end and the number of the strikes of each candidate, by their places in the run.
  std::vector<std::pair<int64_t, int64_t>> windows;
  const auto add = [&](int64_t time, int64_t back, int64_t count) {
    int64_t end = std::ranges::upper_bound(original.rounds, time) - original.rounds.begin() - back;
    if (end < 1) return;
    count = std::min(count, end);
    // A strike that has come during another one needs that one.
    if (end > count && all[(end - count - 1) % all.size()].overlaps) ++count;
    if (!std::ranges::contains(windows, std::pair(end, count))) windows.emplace_back(end, count);
  };
  const auto [first, last] = std::ranges::minmax(original.accused);
  for (const auto& [back, count] : {std::pair(0, 1), {1, 1}, {0, 3}, {2, 1}, {0, 6}}) {
    for (const int64_t time : {last, first}) add(time, back, count);
  }
  Scenarios list;
  for (const auto& [end, count] : windows) {
    StrikeList kept;
    for (int64_t place = end - count; place < end; ++place) kept.push_back(all[place % all.size()]);
    kept.back().overlaps = false;
    if (kept.size() < CountOfStrikes(scenario) && list.size() < kMostCandidates) {
      list.push_back(RepeatingStrikes(original, kept));
    }
  }
  return list;
}

Scenarios FewerStrikes(const Original&, const Scenario& scenario) {
  Scenarios list;
  for (size_t i = 0; i < scenario.schedule.faults.size(); ++i) {
    if (!StartsStrikes(scenario.schedule.faults[i])) continue;
    const StrikeList all = StrikesOf(scenario.schedule.faults[i], scenario);
    for (ptrdiff_t size = std::ssize(all) / 2; size > 0; size /= 2) {
      for (ptrdiff_t from = 0; from < std::ssize(all); from += size) {
        StrikeList kept = all;
        kept.erase(kept.begin() + from, kept.begin() + std::min(from + size, std::ssize(all)));
        list.emplace_back(scenario).change = "fewer strikes";
        list.back().schedule.faults[i].value[kDrawnCourse] = ToJson(kept);
      }
    }
  }
  return list;
}

std::vector<std::string> StrikesInWords(const Json& value, int nodes) {
  const StrikeList strikes = ReadRequestFaults(At(value, kDrawnCourse), nodes);
  if (strikes.empty()) return {"storm of strikes"};
  std::vector<std::string> lines = {
      Format("storm that repeats {}", CountOf(strikes.size(), "strike"))};
  for (const RequestFault& strike : strikes) {
    lines.push_back(Format("in round {}: {}, {}{}", strike.number, strike.When(), strike.What(),
                           strike.overlaps ? ". The next round came meanwhile." : "."));
  }
  return lines;
}

}  // namespace cleave
