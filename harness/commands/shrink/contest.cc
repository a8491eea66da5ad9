// See contest.h. Runs come in batches, and each batch counts whole. A run that fails ends sooner,
// so a decision on the first results would be too hopeful.
#include "harness/commands/shrink/contest.h"

#include <cmath>

namespace cleave {

void FailureTally::Add(const TrialResult& result) {
  if (result.end == TrialEnd::kStopped) return;
  ++runs;
  failed += result.end == TrialEnd::kFailed;
  seconds += result.seconds;
}

double Hurdle::Score(const FailureTally& tally) const {
  return tally.failed * std::log(good / bad) +
         (tally.runs - tally.failed) * std::log((1 - good) / (1 - bad));
}

bool Hurdle::Rejects(const FailureTally& tally) const {
  constexpr int kMostRuns = 32;
  if (tally.runs < least_runs) return false;
  return Score(tally) <= -doubt || (tally.runs >= kMostRuns && Score(tally) < evidence);
}

Contest::Entry& Contest::EntryOf(const Scenario& scenario) {
  const auto [entry, fresh] = entries_.try_emplace(ScenarioKey(scenario));
  if (fresh) entry->second = {scenario, tolerance_.Allows(scenario) && trials_.Possible(scenario)};
  return entry->second;
}

std::vector<Contest::Entry*> Contest::Admit(const std::vector<Scenario>& candidates) {
  std::vector<Entry*> entries;
  for (const Scenario& candidate : candidates) {
    Entry& entry = EntryOf(candidate);
    if (entry.allowed && !std::ranges::contains(entries, &entry)) entries.push_back(&entry);
  }
  return entries;
}

double Contest::Cost(const Scenario& scenario, size_t runs) const {
  const double overhead = overheads_.empty() ? 1 : overheads_[overheads_.size() / 2];
  const size_t batches = (runs + jobs_ - 1) / jobs_;
  return static_cast<double>(batches) * (static_cast<double>(scenario.time) / 1e9 + overhead);
}

void Contest::DropLate(double deadline, std::vector<Entry*>* entries) {
  const double left = deadline - trials_.Now();
  hurried_ |= std::erase_if(*entries, [&](Entry* e) { return Cost(e->scenario, 1) >= left; }) > 0;
}

void Contest::RunBatch(const std::vector<Entry*>& batch, double deadline) {
  std::vector<const Scenario*> scenarios;
  scenarios.reserve(batch.size());
  for (const Entry* entry : batch) scenarios.push_back(&entry->scenario);
  const double begin = trials_.Now();
  const std::vector<TrialResult> results = trials_.Run(scenarios, deadline);
  const double longest = std::ranges::max(results, {}, &TrialResult::seconds).seconds;
  const double overhead = std::max(0.0, trials_.Now() - begin - longest);
  overheads_.insert(std::ranges::lower_bound(overheads_, overhead), overhead);
  for (size_t i = 0; i < batch.size(); ++i) batch[i]->tally.Add(results[i]);
}

std::optional<Scenario> Contest::Winner(const std::vector<Scenario>& candidates,
                                        const Hurdle& hurdle, double deadline) {
  for (std::vector<Entry*> open = Admit(candidates);;) {
    for (const Entry* entry : open) {
      if (hurdle.Score(entry->tally) >= hurdle.evidence) return entry->scenario;
    }
    std::erase_if(open, [&](const Entry* entry) { return hurdle.Rejects(entry->tally); });
    DropLate(deadline, &open);
    if (open.empty()) return std::nullopt;
    // Most candidates that have missed will miss again, so they come last, and get one job.
    std::ranges::stable_partition(
        open, [](const Entry* entry) { return entry->tally.runs != 1 || entry->tally.failed > 0; });
    std::vector<Entry*> batch;
    for (Entry* entry : open) {
      batch.insert(batch.end(), hurdle.Score(entry->tally) > 0 ? jobs_ : 1, entry);
    }
    batch.resize(jobs_, open[0]);
    RunBatch(batch, deadline);
  }
}

std::optional<Scenario> Contest::Fastest(const std::vector<Scenario>& candidates, double deadline) {
  constexpr int kRuns = 3;
  const std::vector<Entry*> all = Admit(candidates);
  const auto time = [](const Entry* entry) {
    return entry->tally.failed > 1 ? entry->tally.TimeToFail() : HUGE_VAL;
  };
  for (std::vector<Entry*> open = all; !open.empty();) {
    const double record = time(std::ranges::min(all, {}, time));
    // At best, each of its further runs fails after a second.
    std::erase_if(open, [record](const Entry* entry) {
      const FailureTally& tally = entry->tally;
      const int left = kRuns - tally.runs;
      if (left <= 0) return true;
      return tally.runs > 1 && (tally.seconds + left) / (tally.failed + left) > record;
    });
    DropLate(deadline, &open);
    std::ranges::stable_sort(open, {}, [](const Entry* entry) {
      return std::pair(entry->tally.runs > 0, entry->tally.TimeToFail());
    });
    std::vector<Entry*> batch;
    for (Entry* entry : open) {
      batch.insert(batch.end(), entry->tally.failed == 0 ? 1 : kRuns - entry->tally.runs, entry);
    }
    batch.resize(std::min(batch.size(), jobs_));
    if (!batch.empty()) RunBatch(batch, deadline);
  }
  if (all.empty()) return std::nullopt;
  const Entry* const fastest = std::ranges::min(all, {}, time);
  return fastest->tally.failed > 1 ? std::optional(fastest->scenario) : std::nullopt;
}

void Contest::Sample(const std::vector<Scenario>& candidates, double deadline) {
  for (std::vector<Entry*> open = Admit(candidates);;) {
    DropLate(deadline, &open);
    if (open.empty()) return;
    const auto end = open.begin() + static_cast<ptrdiff_t>(std::min(jobs_, open.size()));
    RunBatch({open.begin(), end}, deadline);
    open.erase(open.begin(), end);
  }
}

std::vector<Scenario> Contest::Failing() const {
  std::multimap<std::pair<double, int64_t>, const Scenario*> ranked;
  for (const auto& [key, entry] : entries_) {
    if (entry.tally.failed == 0) continue;
    ranked.emplace(std::pair(-entry.tally.rate(), entry.scenario.time), &entry.scenario);
  }
  std::vector<Scenario> failing;
  failing.reserve(ranked.size());
  for (const auto& [rank, scenario] : ranked) failing.push_back(*scenario);
  return failing;
}

}  // namespace cleave
