// See contest.h. Runs come in batches, and each batch counts whole. A run that fails ends sooner,
// so a decision on the first results would be too hopeful.
#include "harness/shrink/contest.h"

#include <cmath>

namespace cleave {

double Hurdle::Score(const FailureTally& tally) const {
  return tally.failed * std::log(good / bad) +
         (tally.runs - tally.failed) * std::log((1 - good) / (1 - bad));
}

bool Hurdle::Rejects(const FailureTally& tally) const {
  constexpr int kMostRuns = 32;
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
    if (entry.allowed && std::ranges::count(entries, &entry) == 0) entries.push_back(&entry);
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
  double longest = 0;
  for (const Entry* entry : batch) {
    scenarios.push_back(&entry->scenario);
    longest = std::max(longest, static_cast<double>(entry->scenario.time) / 1e9);
  }
  const double begin = trials_.Now();
  const std::vector<TrialEnd> ends = trials_.Run(scenarios, deadline);
  const double overhead = std::max(0.0, trials_.Now() - begin - longest);
  overheads_.insert(std::ranges::lower_bound(overheads_, overhead), overhead);
  for (size_t i = 0; i < batch.size(); ++i) {
    batch[i]->tally.runs += ends[i] != TrialEnd::kStopped;
    batch[i]->tally.failed += ends[i] == TrialEnd::kFailed;
  }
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
    // Most candidates are out after one run, so only promising ones get several jobs.
    std::vector<Entry*> batch;
    for (Entry* entry : open) {
      batch.insert(batch.end(), hurdle.Score(entry->tally) > 0 ? jobs_ : 1, entry);
    }
    batch.resize(jobs_, open[0]);
    RunBatch(batch, deadline);
  }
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
