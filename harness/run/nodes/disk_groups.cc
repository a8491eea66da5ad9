// See disk_groups.h. A store with one group also has keys that only some nodes write. But those
// keys reach the other nodes later, or they come in a row while a fault lasts.
#include "harness/run/nodes/disk_groups.h"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/base/words.h"
#include "harness/record/followed_keys.h"

namespace cleave {
namespace {

/// A later writer has caught up, or has got the key with a shard.
constexpr int64_t kTimeToReplicate = 300'000'000;
constexpr size_t kFewestKeysOfGroup = 4;
/// Rarer sets of writers come from a move, and must not swallow the groups that they span.
constexpr size_t kKeysPerRarestGroup = 20;
/// The keys of true groups are mixed, so each group has several runs of keys, and runs are short.
/// The writes that a storm's leaders cannot commit come in long runs.
constexpr int kFewestRunsOfKeys = 3;
constexpr size_t kLongestMeanRun = 4;

int64_t FirstWriteAmong(const std::map<std::string, int64_t>& writes) {
  return std::ranges::min_element(writes, {}, [](const auto& one) { return one.second; })->second;
}

/// The frequent sets that are no part of another frequent one.
std::set<NodeSet> LargestOfFrequentSets(const std::vector<NodeSet>& sets) {
  std::map<NodeSet, size_t> counts;
  for (const NodeSet& nodes : sets) ++counts[nodes];
  const size_t fewest = std::max(kFewestKeysOfGroup, sets.size() / kKeysPerRarestGroup);
  std::erase_if(counts, [fewest](const auto& set) { return set.second < fewest; });
  std::set<NodeSet> largest;
  for (const auto& set : counts) {
    const auto includes = [&set](const auto& other) {
      return std::ranges::includes(other.first, set.first);
    };
    if (std::ranges::count_if(counts, includes) == 1) largest.insert(set.first);
  }
  return largest;
}

}  // namespace

void DiskGroups::Read(const std::string& node, const std::filesystem::path& file) {
  std::ifstream in(file);
  in.seekg(read_[node]);
  // A line without its end is still being written.
  for (std::string line; std::getline(in, line) && !in.eof();) {
    read_[node] += std::ssize(line) + 1;
    int64_t time = 0, key = 0;
    char step = 0;
    std::istringstream words(line);
    if (words >> time >> step >> key && KeyStep{step} == KeyStep::kWritten) Wrote(node, key, time);
  }
}

void DiskGroups::Wrote(const std::string& node, int64_t key, int64_t time) {
  writes_[key].emplace(node, time);
}

NodeSet DiskGroups::FirstWriters(int64_t key) const {
  NodeSet nodes;
  const auto writes = writes_.find(key);
  if (writes == writes_.end()) return nodes;
  const int64_t first = FirstWriteAmong(writes->second);
  for (const auto& [node, time] : writes->second) {
    if (time - first <= kTimeToReplicate) nodes.insert(node);
  }
  return nodes;
}

std::vector<ReplicaGroup> DiskGroups::Groups(int64_t until) const {
  std::vector<NodeSet> settled;  // of the keys that no further node has written later
  size_t all = 0;
  for (const auto& [key, writes] : writes_) {
    if (FirstWriteAmong(writes) >= until) continue;
    ++all;
    NodeSet nodes = FirstWriters(key);
    if (nodes.size() == writes.size()) settled.push_back(std::move(nodes));
  }
  if (3 * settled.size() < all) return {};

  const std::set<NodeSet> sets = LargestOfFrequentSets(settled);
  std::erase_if(settled, [&sets](const NodeSet& nodes) { return !sets.contains(nodes); });
  const size_t keys = settled.size();
  settled.erase(std::unique(settled.begin(), settled.end()), settled.end());
  if (keys > kLongestMeanRun * settled.size()) return {};
  std::vector<ReplicaGroup> groups;
  for (const NodeSet& nodes : sets) {
    if (std::ranges::count(settled, nodes) < kFewestRunsOfKeys) return {};
    groups.push_back({Join({nodes.begin(), nodes.end()}, "+"), nodes});
  }
  return groups;
}

}  // namespace cleave
