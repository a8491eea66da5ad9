// See groups.h.
#include "harness/commands/init/learn/groups.h"

#include "harness/base/format.h"
#include "harness/commands/init/learn/experiment.h"
#include "harness/record/followed_keys.h"
#include "harness/run/nodes/disk_groups.h"
#include "harness/run/sleep.h"

namespace cleave {

asio::awaitable<void> LearnGroups(const RehearsedStore& rehearsed, Draft* draft) {
  constexpr int kKeys = 120;
  constexpr std::chrono::seconds kLongestWriting{15}, kToReplicate{1};
  const auto end = std::chrono::steady_clock::now() + kLongestWriting;
  for (int i = 0; i < kKeys && std::chrono::steady_clock::now() < end; ++i) {
    const std::string key = Format("k{}", kFirstKeyWrittenOnce + i);
    const Node* const writer = co_await AwaitWriter(rehearsed, key);
    if (writer == nullptr) co_return;
  }
  co_await Sleep(kToReplicate);
  DiskGroups disks;
  for (const auto& node : rehearsed.cluster.nodes()) {
    disks.Read(node->name(), node->log_directory() / kFollowedKeysFile);
  }
  Json groups = Json::array();
  for (const ReplicaGroup& group : disks.Groups(INT64_MAX)) {
    const std::string name = Format("g{}", groups.size() + 1);
    groups.push_back({{"name", name}, {"members", group.members}});
  }
  if (groups.empty()) co_return;
  draft->json["groups"] = groups;
  draft->comments["groups"] = "Learnt from the disks: each key reached the members of one group.";
  draft->Note("the disks showed " + std::to_string(groups.size()) +
              R"( replica groups, so the file has "groups". If another start may place them )"
              "elsewhere, remove that key, or let it ask the store.");
}

}  // namespace cleave
