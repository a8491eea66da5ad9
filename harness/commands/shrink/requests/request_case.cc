// See request_case.h.
#include "harness/commands/shrink/requests/request_case.h"

#include "harness/base/format.h"
#include "harness/commands/shrink/by_role.h"
#include "harness/commands/shrink/edits.h"

namespace cleave {
namespace {

using StartAndStop = std::pair<int64_t, int64_t>;

/// Step 1 comes before the fault, step 2 during the fault, and step 3 after it.
ApiRequests InSteps(ApiRequests requests, const StartAndStop& span) {
  int step = 1;
  for (ApiRequest& request : requests) {
    if (request.kind != kBeginKind)
      step = std::max(step, request.at < span.first ? 1 : request.at < span.second ? 2 : 3);
    request.step = step;
    request.at = 0;
  }
  return requests;
}

/// Each scope as one of the faults has divided it. A server that is still recovering misses
/// requests too, but only by chance. So each fault is also tried until the scope's end, and such
/// lists come first.
std::vector<ApiRequests> Divided(const std::vector<ApiRequests>& scopes,
                                 std::vector<StartAndStop> spans, size_t width) {
  for (size_t i = 0, given = spans.size(); i < given; ++i) {
    const int64_t start = spans[i].first;
    spans.emplace_back(start, INT64_MAX);
  }
  spans.emplace_back(INT64_MIN, INT64_MAX);
  std::vector<std::vector<ApiRequests>> divisions(scopes.size());
  for (size_t i = 0; i < scopes.size(); ++i) {
    std::vector<StartAndStop> own = spans;  // those that overlap the scope first
    std::ranges::stable_partition(own, [&scope = scopes[i]](const StartAndStop& span) {
      return span.first <= scope.back().at && span.second > scope[0].at;
    });
    for (const StartAndStop& span : own) {
      const ApiRequests list = InSteps(scopes[i], span);
      const auto same = [&list](const ApiRequests& other) {
        return std::ranges::equal(list, other, {}, &ApiRequest::step, &ApiRequest::step);
      };
      if (std::ranges::none_of(divisions[i], same)) divisions[i].push_back(list);
    }
  }
  std::vector<ApiRequests> lists;
  for (size_t round = 0; round < spans.size(); ++round) {
    for (const std::vector<ApiRequests>& of_scope : divisions) {
      if (round < of_scope.size() && (round == 0 || lists.size() < width))
        lists.push_back(of_scope[round]);
    }
  }
  std::ranges::stable_partition(lists,
                                [](const ApiRequests& list) { return list.back().step < 3; });
  return lists;
}

/// The episodes of each fault and shape. Every fault comes once, with its smallest shape, before
/// any comes again. Faults that end a server come first, because the server both misses requests
/// and has to recover. A fault that waits for a call cannot wait for its turn.
std::vector<std::vector<size_t>> KindsOfFaults(const Schedule& schedule) {
  const std::vector<Episode> episodes = Episodes(schedule);
  std::map<std::pair<bool, std::string>, std::map<size_t, std::vector<size_t>>> by_fault;
  for (size_t i = 0; i < episodes.size(); ++i) {
    const auto [first, last] = episodes[i];
    const ScheduledFault& start = schedule.faults[first];
    if (!last || start.after || schedule.faults[*last].after) continue;
    const size_t struck = StruckNodes(start.value).size();  // 0: all of them
    by_fault[{!InfoOf(start).Has(kEndsServers), start.f}][struck > 0 ? struck : SIZE_MAX].push_back(
        i);
  }
  std::vector<std::vector<size_t>> kinds, later;
  for (const auto& [fault, shapes] : by_fault) {
    for (const auto& [size, numbers] : shapes) {
      (size == shapes.begin()->first ? kinds : later).push_back(numbers);
    }
  }
  kinds.append_range(later);
  return kinds;
}

/// The longest of the episodes stands for all of them.
RequestWay WithOneFault(const std::vector<ApiRequests>& scopes, const Scenario& whole,
                        const std::vector<size_t>& kind, size_t width) {
  constexpr int64_t kTimeForSteps = 180 * kSecond;  // such a run ends with its last step
  const std::vector<Episode> episodes = Episodes(whole.schedule);
  std::vector<StartAndStop> spans;
  for (const size_t i : kind) {
    if (const auto [start, stop] = episodes[i]; stop)
      spans.emplace_back(whole.schedule.faults[start].at, whole.schedule.faults[*stop].at);
  }
  const auto length = [](const StartAndStop& span) { return span.second - span.first; };
  const auto longest = std::ranges::max_element(spans, {}, length);
  Scenario scenario = Retimed(WithOnly(whole, {kind[longest - spans.begin()]}),
                              [](const Gap& gap) { return gap.index == 1 ? gap.length : 0; });
  scenario.schedule.faults[1].early = false;
  scenario.time += kTimeForSteps;
  return {Divided(scopes, spans, width), {{}, scenario}};
}

/// The requests go by the clock, so the faults must not wait for any of them. Otherwise a list
/// whose first request comes late, or was left out, would move the faults.
Scenario ByClockAlone(Scenario scenario) {
  scenario.schedule.from_start = true;
  scenario.after_write = false;
  for (ScheduledFault& fault : scenario.schedule.faults) fault.served.reset();
  return scenario;
}

}  // namespace

std::vector<RequestWay> WaysToRepeat(const std::vector<ApiRequests>& scopes, const Scenario& whole,
                                     size_t width) {
  constexpr size_t kMostKinds = 3;
  Scenario calm = WithOnly(whole, {});
  calm.time += 60 * kSecond;
  std::vector<RequestWay> ways = {{scopes, {{}, calm}}};
  for (const std::vector<size_t>& kind : KindsOfFaults(whole.schedule)) {
    if (ways.size() <= kMostKinds) ways.push_back(WithOneFault(scopes, whole, kind, width));
  }
  for (RequestWay& way : ways) {
    // With a shorter timeout, a busy store would skip or repeat requests by chance.
    way.common.scenario.op_timeout = std::max(whole.op_timeout, 2 * kSecond);
  }
  ways.push_back({scopes, {{}, FaultCount(whole) == 0 ? calm : ByClockAlone(whole), true}});
  return ways;
}

RequestCase Tightened(RequestCase one) {
  constexpr int64_t kUntimedLimit = 60 * kSecond;  // such a run ends with its requests
  std::vector<ScheduledFault>& faults = one.scenario.schedule.faults;
  int64_t first = one.requests.back().at, last = first;
  for (const ApiRequest& request : one.requests) {
    if (request.kind != kBeginKind) first = std::min(first, request.at);
  }
  for (const ScheduledFault& fault : faults) {
    first = std::min(first, fault.at);
    last = std::max(last, fault.at);
  }
  // The scopes are created first, which no fault should disturb.
  const int64_t shift = first - (faults.empty() ? 0 : 2 * kSecond);
  for (ScheduledFault& fault : faults) fault.at -= shift;
  for (ApiRequest& request : one.requests) {
    request.at = request.kind == kBeginKind ? 0 : request.at - shift;
  }
  one.scenario.time =
      faults.empty() ? kUntimedLimit : (last - shift) / kSecond * kSecond + 2 * kSecond;
  return one;
}

Json StepsOfCase(const RequestCase& one) {
  constexpr int64_t kPause = 100 * kMillisecond;
  Json steps = Json::array();
  const auto note = [&steps](const std::string& text) { steps.push_back({{"note", text}}); };
  const std::vector<ScheduledFault>& faults = one.scenario.schedule.faults;
  const std::vector<std::string> words = StepsInWords(one.scenario);
  if (words.size() > faults.size()) note(words[0]);  // the roles of the nodes
  const bool in_steps = one.requests[0].step > 0;
  size_t next = 0;
  const auto faults_before = [&](int64_t time, int step) {
    const auto earlier = [&] {
      return in_steps ? std::cmp_less(next + 1, step) : faults[next].at <= time;
    };
    for (; next < faults.size() && earlier(); ++next) {
      const std::string& line = words[words.size() - faults.size() + next];
      note(in_steps ? "then" + line.substr(line.find(':')) : line);
    }
  };
  int64_t before = INT64_MAX / 2;
  for (const ApiRequest& request : one.requests) {
    faults_before(request.at, request.step);
    if (one.timed && request.at - before >= kPause)
      note(Format("{} ms after the last request", (request.at - before) / kMillisecond));
    if (request.kind != kBeginKind) before = request.at;
    steps.push_back({{"text", request.text}});
  }
  faults_before(INT64_MAX, INT32_MAX);
  return steps;
}

}  // namespace cleave
