// The disk of a local node. Without one of its own, it uses the machine's, which never fails.
#include "harness/cluster/local_node.h"
#include "harness/run/nodes/work_aside.h"

namespace cleave {

LostData LocalNode::LosePower(const PowerLoss& loss) {
  if (Running()) throw std::logic_error(name_ + " still runs");
  if (disk_ && view_) return view_->LosePower(loss);
  return disk_ ? disk_->LosePower(loss) : Node::LosePower(loss);
}

asio::awaitable<Json> LocalNode::PerformInView(Json task) {
  const std::string what = task.at("do");
  if (what == "wipe") {
    Json wiped;
    wiped["files"] = view_->StoredFiles().size();
    view_->Reset();
    co_return wiped;
  }
  if (!what.ends_with("damage")) co_return co_await Node::Perform(std::move(task));
  const std::function<Json()> damage = [&] { return view_->Damage(task, site().scratch); };
  co_return co_await WorkAside(damage);
}

void LocalNode::SyncDisk() {
  if (disk_) disk_->Sync();
}

void LocalNode::TroubleDisk(const DiskTrouble& trouble) {
  disk_ ? disk_->failures().Begin(trouble) : Node::TroubleDisk(trouble);
}

void LocalNode::HealDisk(DiskTrouble::Kind kind) {
  disk_ ? disk_->failures().End(kind) : Node::HealDisk(kind);
}

uint64_t LocalNode::DiskTroubles(DiskTrouble::Kind kind) const {
  return disk_ ? disk_->failures().Struck(kind) : Node::DiskTroubles(kind);
}

Json LocalNode::StruckCalls(DiskTrouble::Kind kind) const {
  return disk_ ? disk_->failures().StruckCalls(kind) : Node::StruckCalls(kind);
}

}  // namespace cleave
