// See keys_on_disks.h.
#include "harness/controller/judge/keys_on_disks.h"

#include <algorithm>
#include <fstream>

#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// The acknowledged writes that the disks look for, by the numbers of their keys.
std::map<int64_t, uint32_t> FollowedWrites(const History& history) {
  std::map<int64_t, uint32_t> writes;
  const auto ops = history.operations();
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (ops[i].function != kWrite || ops[i].outcome != Outcome::kOk || ops[i].key == kNoKey)
      continue;
    const Json key = history.values().ToJson(history.keys()[ops[i].key]);
    if (!key.is_string() || !IsKeyWrittenOnce(key.get<std::string>())) continue;
    const int64_t number = std::stoll(key.get<std::string>().substr(1));
    if (number - kFirstKeyWrittenOnce < kMostFollowedKeys) writes.emplace(number, i);
  }
  return writes;
}

}  // namespace

KeysOnDisks::KeysOnDisks(const RecordedRun& run) : run_(run) {
  constexpr size_t kFewestWrites = 5, kLeastPercentSeen = 90;
  if (!run.test || run.test->origin == 0 || run.directory.empty()) return;
  std::map<int64_t, uint32_t> writes;
  for (int id = 1; id <= run.test->options.nodes; ++id) {
    const std::string node = "n" + std::to_string(id);
    std::ifstream lines(run.directory / "nodes" / node / kFollowedKeysFile);
    if (lines.is_open() && writes.empty()) writes = FollowedWrites(run.history);
    int64_t time = 0, number = 0;
    char step = 0;
    for (std::string file; lines >> time >> step >> number >> std::ws && getline(lines, file);) {
      if (!writes.contains(number)) continue;
      steps_[writes[number]].push_back({time - run.test->origin, KeyStep{step}, node, file});
    }
  }
  if (writes.size() < kFewestWrites || 100 * steps_.size() < kLeastPercentSeen * writes.size())
    steps_.clear();
}

const std::vector<StepOnDisk>* KeysOnDisks::StepsOf(uint32_t write) const {
  return steps_.contains(write) ? &steps_.at(write) : nullptr;
}

size_t KeysOnDisks::CountSynced(uint32_t write) const {
  return std::ranges::count_if(steps_.at(write), [&](const StepOnDisk& one) {
    return one.step == KeyStep::kSynced && one.time <= run_.history.times()[write].ret;
  });
}

std::string KeysOnDisks::SyncedAtAnswer(uint32_t write) const {
  const int nodes = run_.test ? run_.test->options.nodes : 0;
  return std::to_string(CountSynced(write)) + " of " + CountOf(nodes, "node");
}

std::optional<CheckResult> KeysOnDisks::Durability() const {
  if (steps_.empty()) return std::nullopt;
  std::vector<std::pair<size_t, uint32_t>> counts;
  counts.reserve(steps_.size());
  for (const auto& write : steps_) counts.emplace_back(CountSynced(write.first), write.first);
  std::ranges::sort(counts);
  const auto [usual, typical_write] = counts[counts.size() / 2];
  CheckResult result;
  result.reason = "when a write was acknowledged, usually " + SyncedAtAnswer(typical_write) +
                  " had synced it, and at the least " + std::to_string(counts.front().first);
  result.data = {{"usually", usual}, {"least", counts.front().first}, {"writes", counts.size()}};
  return result;
}

std::optional<CheckResult> SummarizeDurability(const RunFacts& facts) {
  return KeysOnDisks(facts.run).Durability();
}

}  // namespace cleave
