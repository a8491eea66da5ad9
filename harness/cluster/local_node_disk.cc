// The disk of a local node. Without one of its own, it uses the machine's, which never fails.
#include "harness/cluster/local_node.h"

namespace cleave {

LostData LocalNode::LosePower(const PowerLoss& loss) {
  if (Running()) throw std::logic_error(name_ + " still runs");
  return disk_ ? disk_->LosePower(loss) : Node::LosePower(loss);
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
