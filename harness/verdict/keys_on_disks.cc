// See keys_on_disks.h.
#include "harness/verdict/keys_on_disks.h"

#include <algorithm>
#include <fstream>
#include <utility>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

std::string NameOfFollowedNode(int id) { return Format("n{}", id); }

std::filesystem::path FileOfKeys(const std::filesystem::path& directory, int id) {
  return directory / "nodes" / NameOfFollowedNode(id) / kFollowedKeysFile;
}

/// The acknowledged writes that the disks look for.
FollowedWrites WritesToFollow(const History& history) {
  FollowedWrites writes;
  const auto ops = history.operations();
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (ops[i].function != kWrite || ops[i].outcome != Outcome::kOk || ops[i].key == kNoKey)
      continue;
    const Json key = history.values().ToJson(history.keys()[ops[i].key]);
    if (!key.is_string() || !IsKeyWrittenOnce(key.get<std::string>())) continue;
    const int64_t number = std::stoll(key.get<std::string>().substr(1));
    if (number - kFirstKeyWrittenOnce < kMostFollowedKeys)
      writes.emplace(number, FollowedWrite{i, history.times()[i].ret});
  }
  return writes;
}

}  // namespace

KeysOnDisks::KeysOnDisks(const RecordedRun& run) {
  if (!run.test || run.test->origin == 0 || run.directory.empty()) return;
  nodes_ = run.test->options.nodes;
  roles_ = run.test->roles;
  // Most runs have no such files, and need no pass over their history.
  for (int id = 1; id <= nodes_; ++id) {
    if (std::error_code none; !exists(FileOfKeys(run.directory, id), none)) continue;
    Read(run.directory, run.test->origin, WritesToFollow(run.history));
    return;
  }
}

KeysOnDisks::KeysOnDisks(const std::filesystem::path& directory, int nodes, NodesByRole roles,
                         const FollowedWrites& writes)
    : nodes_(nodes), roles_(std::move(roles)) {
  Read(directory, 0, writes);
}

void KeysOnDisks::Read(const std::filesystem::path& directory, int64_t origin,
                       const FollowedWrites& writes) {
  constexpr size_t kFewestWrites = 5, kLeastPercentSeen = 90;
  if (writes.size() < kFewestWrites) return;
  const int64_t first = writes.begin()->second.acknowledged;
  const int64_t last = writes.rbegin()->second.acknowledged;
  std::map<std::pair<int, std::string>, size_t> other_syncs;  // by node and file
  size_t most_other_syncs = 0;
  std::set<std::string> storing;
  for (int id = 1; id <= nodes_; ++id) {
    std::ifstream lines(FileOfKeys(directory, id));
    int64_t time = 0, number = 0;
    char step = 0;
    for (std::string file; lines >> time >> step >> number >> std::ws && getline(lines, file);) {
      if (KeyStep{step} == KeyStep::kSyncedOther && first < time - origin && time - origin <= last)
        most_other_syncs = std::max(most_other_syncs, ++other_syncs[{id, file}]);
      const auto write = writes.find(number);
      if (write == writes.end()) continue;
      storing.insert(NameOfFollowedNode(id));
      Seen& seen = seen_[write->second.id];
      seen.steps.push_back({time - origin, KeyStep{step}, NameOfFollowedNode(id), file});
      if (KeyStep{step} == KeyStep::kSynced && time - origin <= write->second.acknowledged)
        seen.synced.insert(id);
    }
  }
  replicas_ = nodes_;
  for (const auto& [role, members] : roles_) {
    const auto stores = [&](const std::string& node) { return storing.contains(node); };
    if (std::ranges::none_of(members, stores)) replicas_ -= static_cast<int>(members.size());
  }
  const size_t unsynced =
      std::ranges::count_if(seen_, [](const auto& write) { return write.second.synced.empty(); });
  const bool other_journal = 2 * std::min(unsynced, most_other_syncs) >= writes.size();
  if (other_journal || 100 * seen_.size() < kLeastPercentSeen * writes.size()) seen_.clear();
}

const std::vector<StepOnDisk>* KeysOnDisks::StepsOf(uint32_t write) const {
  return seen_.contains(write) ? &seen_.at(write).steps : nullptr;
}

std::string KeysOnDisks::SyncedAtAnswer(uint32_t write) const {
  return Format("{} of {}", seen_.at(write).synced.size(), CountOf(replicas_, "node"));
}

std::optional<CheckResult> KeysOnDisks::Durability() const {
  if (seen_.empty()) return std::nullopt;
  std::vector<std::pair<size_t, uint32_t>> counts;
  counts.reserve(seen_.size());
  for (const auto& [write, seen] : seen_) counts.emplace_back(seen.synced.size(), write);
  std::ranges::sort(counts);
  const auto [usual, typical_write] = counts[counts.size() / 2];
  CheckResult result;
  result.reason =
      Format("when a write was acknowledged, usually {} had synced it, and at the least {}",
             SyncedAtAnswer(typical_write), counts.front().first);
  // The user can tell whether that is the journal.
  if (usual == 0)
    result.reason += Format("; Cleave first saw it in `{}`", StepsOf(typical_write)->front().file);
  result.data = {{"usually", usual}, {"least", counts.front().first}, {"writes", counts.size()}};
  const auto few = std::ranges::count_if(counts, [this](const auto& write) {
    return std::cmp_less_equal(2 * write.first, replicas_);
  });
  if (few > 0) {
    result.data["warning"] = Format(
        "no majority of the nodes had synced {} of {} at the acknowledgement, so a power loss may "
        "take them",
        Grouped(few), CountOf(counts.size(), "observed write"));
  }
  return result;
}

}  // namespace cleave
