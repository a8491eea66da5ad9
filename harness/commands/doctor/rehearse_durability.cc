// See rehearse_durability.h. On fast disks, nodes sync in time even if the store does not wait for
// them. So the node that gets a write has the least slow disk, and each further node a slower one.
// The syncs then end one after the other, and the acknowledgement falls between two of them.
#include "harness/commands/doctor/rehearse_durability.h"

#include <algorithm>
#include <ranges>

#include "harness/base/format.h"
#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/run/sleep.h"
#include "harness/verdict/keys_on_disks.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

class SlowSyncs {
 public:
  SlowSyncs(const RehearsedStore& rehearsed, FollowedWrites* writes)
      : rehearsed_(rehearsed), writes_(writes) {}

  asio::awaitable<void> Run() {
    constexpr size_t kEnoughWrites = 9;
    constexpr std::chrono::seconds kForOtherWrites{5};
    auto end = rehearsed_.EndOfElection();
    for (size_t turn = 0; writes_->size() < kEnoughWrites; ++turn) {
      if (std::chrono::steady_clock::now() > end) break;
      Node* const leader = co_await ServingLeader();
      Node& node =
          leader != nullptr ? *leader : *rehearsed_.serving[turn % rehearsed_.serving.size()];
      // The first election may need the disks at their full speed.
      if (serves_) SlowDisksFrom(node);
      const bool acknowledged = co_await Write(node);
      if (acknowledged && !serves_) end = std::chrono::steady_clock::now() + kForOtherWrites;
      serves_ = serves_ || acknowledged;
      co_await Sleep(acknowledged ? kToCatchUp : kSlowerPerNode);
    }
  }

 private:
  /// For each operation of a disk. Much more would make a store with short timeouts elect.
  static constexpr std::chrono::milliseconds kLeastDelay{10}, kSlowerPerNode{30};
  static constexpr std::chrono::milliseconds kToCatchUp{150}, kLongestWrite{2000};

  /// A slow leader would delay the acknowledgement until all others have synced. If it is unknown,
  /// the nodes take turns, so that it is seldom the slowest.
  asio::awaitable<Node*> ServingLeader() {
    std::optional<std::string> leader;
    try {
      leader = co_await rehearsed_.store.Leader();
    } catch (const std::exception&) {
      co_return nullptr;
    }
    const auto found = std::ranges::find(rehearsed_.serving, leader.value_or(""), &Node::name);
    co_return found == rehearsed_.serving.end() ? nullptr : *found;
  }

  void SlowDisksFrom(const Node& first) {
    const auto nodes = rehearsed_.cluster.nodes();
    size_t place = 0;
    while (nodes[place].get() != &first) ++place;
    for (int rank = 0; rank < std::ssize(nodes); ++rank) {
      nodes[(place + rank) % nodes.size()]->TroubleDisk(
          {.kind = DiskTrouble::kSlow, .slower = kLeastDelay + rank * kSlowerPerNode});
    }
  }

  /// Returns whether the node has acknowledged it. Only writes to slow disks are counted.
  asio::awaitable<bool> Write(Node& node) {
    const int64_t number = kFirstKeyWrittenOnce + sent_++;
    const Op write = MakeOp("write", sent_, Format("k{}", number));
    const Completion done = co_await clients_.Ask(node, write);
    if (done.outcome != Outcome::kOk) co_return false;
    const int64_t now = std::chrono::system_clock::now().time_since_epoch().count();
    if (serves_) (*writes_)[number] = {static_cast<uint32_t>(sent_), now};
    co_return true;
  }

  const RehearsedStore& rehearsed_;
  FollowedWrites* const writes_;
  NodeClients clients_ = rehearsed_.ClientsFor(rehearsed_.plan.workload.interface, kLongestWrite);
  int64_t sent_ = 0;
  bool serves_ = false;
};

asio::awaitable<void> WriteToSlowDisks(const RehearsedStore& rehearsed, FollowedWrites* writes) {
  SlowSyncs syncs(rehearsed, writes);
  co_await syncs.Run();
  for (const auto& node : rehearsed.cluster.nodes()) node->HealDisk(DiskTrouble::kSlow);
}

bool WritesKeys(const Plan& plan) {
  return std::ranges::any_of(plan.target->offers, [&plan](const Offer& offer) {
    const auto offers = [&](const char* f) { return std::ranges::contains(offer.functions, f); };
    return offer.interface == plan.workload.interface && DataTypeNamed(offer.interface).keyed &&
           offers("write");
  });
}

}  // namespace

void RehearseDurability(const Plan& plan, const std::filesystem::path& folder, Rehearsal* result) {
  if (!WritesKeys(plan)) return;
  FollowedWrites writes;
  const RehearsalStep step = [&writes](const RehearsedStore& rehearsed) {
    return WriteToSlowDisks(rehearsed, &writes);
  };
  try {
    Rehearse(plan, folder, step, {.disks = true});
  } catch (const std::runtime_error&) {
    return;  // The file fits all the same, if this machine cannot give such disks to its nodes.
  }
  KeysOnDisks::NodesByRole roles;
  for (const auto& [i, role] :
       RolesOfNodes(plan.target->roles, plan.options.nodes) | std::views::enumerate)
    roles[role.name].push_back(Format("n{}", i + 1));
  if (const auto durability = KeysOnDisks(folder, plan.options.nodes, roles, writes).Durability())
    result->Add(Rehearsal::kNote, "durability",
                Format("{} (with slowed disks)", durability->reason));
}

}  // namespace cleave
