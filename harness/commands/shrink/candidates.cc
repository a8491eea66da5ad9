// See candidates.h. FewerFaults is delta debugging over pairs of a start and a stop.
#include "harness/commands/shrink/candidates.h"

#include <cmath>

#include "harness/commands/shrink/by_role.h"
#include "harness/commands/shrink/edits.h"

namespace cleave {
namespace {

/// Shorter gaps would be no easier to read, and would fail less often on another machine.
constexpr int64_t kShortGap = kSecond, kUsualRest = 2 * kSecond;
constexpr int64_t kManyOperations = 200;

Scenario& Propose(const char* change, Scenario scenario, Scenarios* list) {
  scenario.change = change;
  return list->emplace_back(std::move(scenario));
}

std::set<size_t> NumbersIn(size_t begin, size_t end) {
  std::set<size_t> numbers;
  while (begin < end) numbers.insert(begin++);
  return numbers;
}

Scenario Excerpt(const Scenario& scenario, const std::set<size_t>& episodes, int64_t rest) {
  return Retimed(WithOnly(scenario, episodes), [&](const Gap& gap) {
    if (gap.quiet && gap.index == 2 * episodes.size())
      return std::clamp(gap.length, kShortGap, rest);
    return gap.quiet ? std::min(gap.length, rest) : gap.length;
  });
}

/// The numbers of the episodes, nearest to an accused operation first.
std::vector<size_t> Suspects(const Original& original) {
  const Schedule& schedule = original.recorded.schedule;
  std::multimap<int64_t, size_t> by_distance;
  for (const Episode& episode : Episodes(schedule)) {
    const int64_t begin = schedule.faults[episode.start].at;
    const int64_t end = schedule.faults[episode.stop.value_or(episode.start)].at;
    int64_t distance = INT64_MAX;
    for (const int64_t time : original.accused) {
      distance = std::min(distance, std::max({int64_t{0}, begin - time, time - end}));
    }
    by_distance.emplace(distance, by_distance.size());
  }
  std::vector<size_t> suspects;
  suspects.reserve(by_distance.size());
  for (const auto& [distance, episode] : by_distance) suspects.push_back(episode);
  return suspects;
}

/// Clients that wait for a node that is away can neither overwrite nor read anything.
Scenario Impatient(const Original& original, Scenario scenario) {
  if (original.about_time || scenario.own_load || scenario.schedule.faults.empty()) return scenario;
  scenario.op_timeout = std::min(scenario.op_timeout, 300 * kMillisecond);
  scenario.keep_asking |= scenario.clients >= 2 * scenario.schedule.nodes;
  return scenario;
}

Scenario Busier(const Original& original, Scenario scenario) {
  constexpr double kHighRate = 2000;
  if (original.about_time || original.shared || scenario.least_load) return scenario;
  scenario.rate = std::max(scenario.rate, std::min(2 * scenario.rate, kHighRate));
  // The result must not have more clients than the run, so runs with more would be wasted.
  const int most = original.as_run.clients;
  scenario.clients = std::max(scenario.clients, std::min(2 * scenario.clients, most));
  return scenario;
}

/// Only for a single fault: several might then strike more nodes at once than they did.
Scenario AimedAtLeader(const Original& original, Scenario scenario) {
  if (original.has_roles || HasLastingFault(scenario) || FaultCount(scenario) != 1) return scenario;
  ScheduledFault& fault = scenario.schedule.faults[0];
  const Json struck = StruckNodes(fault.value);
  if (fault.leader.empty() && !struck.empty()) fault.leader = struck[0].get<std::string>();
  return scenario;
}

}  // namespace

Scenarios Excerpts(const Original& original) {
  constexpr size_t kSingles = 3;
  const Scenario& whole = original.recorded;
  const std::vector<size_t> suspects = Suspects(original);
  Scenarios list;
  Propose("without faults", Excerpt(whole, {}, 2 * kUsualRest), &list);
  const auto add = [&](const std::set<size_t>& episodes) {
    Propose("faults near the anomaly", Excerpt(whole, episodes, kUsualRest), &list);
  };
  for (size_t i = 0; i < suspects.size() && i < kSingles; ++i) add({suspects[i]});
  for (const size_t count : {2, 3, 4, 6, 12}) {
    if (count > suspects.size()) break;
    add({suspects.data(), suspects.data() + count});
    if (count <= suspects[0] + 1) add(NumbersIn(suspects[0] + 1 - count, suspects[0] + 1));
  }
  return list;
}

Scenarios WholeRuns(const Original& original) {
  Scenarios list;
  // Without one of its events or rounds, a written schedule would move its lasting faults.
  if (original.written && !HasLastingFault(*original.written)) {
    Propose("the schedule as written", *original.written, &list);
  }
  Propose("all faults by role", original.recorded, &list);
  return list;
}

Scenario Pressed(const Original& original, const Scenario& scenario) {
  constexpr int64_t kShortRun = 12 * kSecond;
  Scenario pressed = Retimed(Busier(original, Impatient(original, scenario)),
                             [](const Gap& gap) { return std::min(gap.length, kShortGap); });
  if (FaultCount(pressed) > 0) pressed = Repeated(pressed, 1);
  pressed.time = std::max({pressed.time, scenario.time, pressed.schedule.repeat ? kShortRun : 0});
  pressed.change = "quick rounds under load";
  return pressed;
}

Scenarios Amplified(const Original& original, const Scenario& scenario) {
  Scenarios list;
  Propose("impatient clients", Impatient(original, scenario), &list);
  Propose("aimed at the leader", AimedAtLeader(original, scenario), &list);
  if (original.result.anomalies.size() > 1) {
    Propose("not stopped by other anomalies", scenario, &list).keep_going = true;
  }
  const auto longer = [](const Gap& gap) {
    return gap.length < kShortGap / 5 ? gap.length : 2 * gap.length;
  };
  Propose("more load", Busier(original, scenario), &list);
  Propose("more time", Retimed(scenario, longer), &list);
  Propose("more rounds", Repeated(scenario, scenario.schedule.repeat ? 2 : 3), &list);
  list.push_back(Pressed(original, scenario));
  const int64_t longest = std::max(original.recorded.time, 90 * kSecond);
  std::erase_if(list, [longest](const Scenario& other) { return other.time > longest; });
  return list;
}

Scenarios FewerFaults(const Original&, const Scenario& scenario) {
  constexpr size_t kMostParts = 32;
  const size_t count = FaultCount(scenario);
  int64_t rest = kUsualRest;
  Retimed(scenario, [&rest](const Gap& gap) {
    if (gap.quiet) rest = std::max(rest, gap.length);
    return gap.length;
  });
  Scenarios list;
  for (size_t size = (count + 1) / 2; size > 0 && count / size <= kMostParts; size /= 2) {
    for (size_t begin = 0; begin < count; begin += size) {
      std::set<size_t> kept = NumbersIn(0, begin);
      kept.merge(NumbersIn(begin + size, count));
      Propose("fewer faults", Excerpt(scenario, kept, rest), &list);
    }
  }
  return list;
}

Scenarios FoldedFaults(const Original& original, const Scenario& scenario) {
  constexpr size_t kFewFaults = 3;
  const size_t count = FaultCount(scenario);
  Scenarios list;
  if (count <= kFewFaults) return list;
  Scenarios parts = Excerpts(original);
  for (const size_t size : {1, 2, 3, 4, 6}) {
    for (size_t begin = 0; begin < 4 && begin + size <= count; ++begin) {
      parts.push_back(Excerpt(scenario, NumbersIn(begin, begin + size), kShortGap));
    }
  }
  std::ranges::stable_sort(parts, {}, FaultCount);
  for (const Scenario& part : parts) {
    if (FaultCount(part) == 0 || FaultCount(part) >= count || HasLastingFault(part)) continue;
    Scenario& folded = Propose("a few faults repeated", Repeated(part, 2), &list);
    folded.time = std::max(folded.time, scenario.time);
  }
  return list;
}

// The boldest come first, because a miss costs one run, and a hit saves many steps.
Scenarios LeastLoad(const Original& original, const Scenario& scenario) {
  if (scenario.own_load) return {};
  Scenarios list;
  const bool has_steps = scenario.ends_itself && scenario.ops == 0;
  if (FaultCount(scenario) > 0 || has_steps || original.about_time) return list;
  const int now = scenario.clients;
  const int64_t most = scenario.ops > 0 ? scenario.ops : INT64_MAX;
  for (const int clients : std::set{now > 2 ? 2 : 1, std::min(3, now), (now + 1) / 2, now}) {
    Scenario fewer = scenario;
    fewer.clients = clients;
    fewer.keep_asking = false;
    fewer.least_load = true;
    fewer.one_key = original.has_keys;
    const bool smaller = clients < now || fewer.one_key != scenario.one_key;
    for (const int64_t ops :
         std::set<int64_t>{4L * clients, 16L * clients, kManyOperations, most}) {
      if (ops > most || ops == INT64_MAX || (ops > most / 2 && !smaller)) continue;
      Scenario& brief = Propose("fewer clients and operations", fewer, &list);
      brief.ops = ops;
      brief.ends_itself = true;
      if (original.shared) continue;
      // At full speed, even few clients race.
      brief.rate = 0;
      brief.time = std::min(brief.time, kShortGap);
    }
    if (smaller) Propose("fewer clients", fewer, &list);
  }
  return list;
}

Scenarios Crowded(const Original& original) {
  constexpr int kFewClients = 3;
  Scenarios list = LeastLoad(original, original.recorded);
  std::erase_if(list, [](const Scenario& one) {
    return one.ops != kManyOperations || one.clients > kFewClients;
  });
  return list;
}

Scenarios FewerNodes(const Original& original, const Scenario& scenario) {
  constexpr size_t kMostChoices = 12;
  const int nodes = scenario.schedule.nodes;
  Scenarios list;
  if (original.shared || original.about_time) return list;
  // Two at a time, so that an odd cluster stays odd. Of four nodes, one goes.
  for (int a = nodes; a > 0 && nodes > 2; --a) {
    for (int b = a - 1; b > 0 && list.size() < kMostChoices; --b) {
      Scenario smaller = WithoutNodes(scenario, {a, nodes == 4 ? a : b});
      if (smaller.schedule.nodes < nodes) Propose("fewer nodes", std::move(smaller), &list);
      if (original.has_roles) return list;  // only the last role can do with fewer
    }
  }
  return list;
}

Scenarios LessTime(const Original&, const Scenario& scenario) {
  constexpr size_t kMostGaps = 16;
  const std::vector<ScheduledFault>& faults = scenario.schedule.faults;
  Scenarios list;
  if (scenario.schedule.repeat) {
    Scenario& once = Propose("a single round", scenario, &list);
    once.schedule.repeat = false;
    if (!WaitsForEvents(once.schedule)) once.time = faults.back().at + kShortGap;
  }
  const auto halve = [&](const std::function<bool(const Gap&)>& chosen) {
    Scenario shorter = Retimed(scenario, [&](const Gap& gap) {
      return chosen(gap) ? std::max(gap.length / 2, std::min(gap.length, kShortGap)) : gap.length;
    });
    // A small gain is not worth its runs.
    if (scenario.time - shorter.time < std::max(kShortGap / 2, scenario.time / 10)) return;
    Propose("less time", std::move(shorter), &list);
  };
  halve([](const Gap&) { return true; });
  halve([](const Gap& gap) { return gap.quiet; });
  for (size_t i = 0; i <= faults.size() && i < kMostGaps; ++i) {
    halve([&](const Gap& gap) { return gap.index == faults.size() - i; });
  }
  return list;
}

Scenarios LessLoad(const Original& original, const Scenario& scenario) {
  constexpr int kFewOperations = 100;  // in all, or a second
  const int nodes = scenario.schedule.nodes;
  Scenarios list;
  if (scenario.own_load) return list;
  if (scenario.rate >= 2 * kFewOperations) {
    Propose("a lower rate", scenario, &list).rate =
        std::max<double>(kFewOperations, std::round(scenario.rate / 10));
  }
  if (scenario.ops / 2 >= kFewOperations) Propose("fewer operations", scenario, &list).ops /= 2;
  // Every node keeps a client.
  for (const int clients : std::set{nodes, 2 * nodes, std::max(2 * nodes, scenario.clients / 2)}) {
    if (clients >= scenario.clients) continue;
    Scenario& fewer = Propose("fewer clients", scenario, &list);
    fewer.clients = clients;
    fewer.keep_asking &= clients >= 2 * nodes;
    // If all clients sat out a fault, the run would be vacuous once the bug is fixed.
    if (original.about_time || scenario.schedule.faults.empty()) continue;
    fewer.op_timeout = std::min(fewer.op_timeout, kShortGap / 2);
  }
  return list;
}

Scenarios PlainerRoles(const Original& original, const Scenario& scenario) {
  Scenarios list;
  const std::optional<Schedule> plain = WithRoleWords(scenario.schedule, 1);
  if (plain && !original.has_roles) Propose("any follower", scenario, &list).schedule = *plain;
  return list;
}

}  // namespace cleave
