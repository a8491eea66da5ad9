// Who leads: what a node does in a new view, and when it would like another one.
#include "targets/embedded/replica/state_machine.h"
#include "targets/primary-backup/core.h"

namespace cleave::primary_backup {
namespace {

/// An asynchronous primary is ahead of everybody while clients write. It admits a node that
/// lacks no more than this many commands.
constexpr uint64_t kAsynchronousLag = 256;

}  // namespace

void PrimaryBackup::ResetPatience() {
  patience_until_ = now_ + random_.Between(options_.patience, 2 * options_.patience);
}

void PrimaryBackup::Adopt(View view) {
  const bool anew = view.since != view_.since;
  const bool mine = view.primary == self() && view.life == life_;
  view_ = std::move(view);
  if (asynchronous_ && anew && view_.primary != self()) StartOver();
  view_record_ = journal_.Add(ViewRecord());
  std::string members;
  for (const NodeId member : view_.members) members += " " + options_.names[member];
  Note("view " + std::to_string(view_.number) + ": primary " + options_.names[view_.primary] +
       ", members" + members);
  if (mine)
    Lead(anew);
  else
    Follow();
}

void PrimaryBackup::Lead(bool anew) {
  leader_ = self();
  needed_ = view_.members;
  if (anew) inherited_ = log_.LastIndex();
  for (Peer& peer : peers_) {
    if (anew) {
      peer = Peer{};
      peer.next = log_.LastIndex() + 1;
      peer.heard = peer.moved = now_;
    }
    peer.round = 0;
  }
  Heartbeat();
}

void PrimaryBackup::Follow() {
  leader_ = view_.primary == self() ? kNobody : view_.primary;
  for (const PendingRead& read : pending_reads_) failed_reads_.push_back(read.read);
  pending_reads_.clear();
  reads_waiting_ = false;
  ResetPatience();
}

/// The primary is silent.
void PrimaryBackup::TakeOver() {
  leader_ = kNobody;
  // Soon once more, because the request may be lost, or nobody could decide on it.
  patience_until_ = now_ + random_.Between(options_.heartbeat, 3 * options_.heartbeat);
  if (!view_.members.contains(self()) || !Acts()) return;
  View next{view_.number + 1, view_.number + 1, self(), life_, view_.members};
  if (view_.primary != self()) next.members.erase(view_.primary);
  // The others may lack what this node has, and the other way round. They have to catch up first.
  if (asynchronous_) next.members = {self()};
  Ask(next);
}

/// The primary drops backups that are silent or that no longer keep up, and admits nodes that have
/// caught up.
void PrimaryBackup::WatchBackups() {
  if (now_ < ask_due_ || !Acts()) return;
  View next = view_;
  ++next.number;
  next.members = {self()};
  for (NodeId node = 0; node < options_.nodes(); ++node) {
    if (node != self() && Admissible(node)) next.members.insert(node);
  }
  if (next.members == view_.members && needed_ == view_.members) return;
  ask_due_ = now_ + 2 * options_.heartbeat;
  // The view may be agreed on long before this node learns it. Then a new member can take over, and
  // must have everything that counts. So from now on nothing counts without it.
  needed_.insert(next.members.begin(), next.members.end());
  Ask(next);
}

bool PrimaryBackup::Admissible(NodeId node) const {
  const Peer& peer = peers_[node];
  if (now_ - peer.heard > 2 * options_.patience) return false;
  if (now_ - peer.moved > 5 * options_.patience) return false;
  const uint64_t lag = asynchronous_ ? kAsynchronousLag : 0;
  const bool caught_up = !peer.probing && peer.match + lag >= std::max(commit_, inherited_);
  return view_.members.contains(node) || caught_up;
}

void PrimaryBackup::Ask(const View& view) {
  // Bug two-primaries: whoever is out of patience decides alone. Only the first view is agreed on.
  if (options_.bug == kTwoPrimaries && view_.number > 0) {
    Adopt(view);
    return;
  }
  agreement_.Ask(view);
}

/// Drops all data. An asynchronous primary may have acknowledged commands that the next one lacks,
/// and a state machine cannot take back what it has applied.
void PrimaryBackup::StartOver() {
  if (log_.LastIndex() > 0) {
    Note("WARNING drops all its entries, up to index " + std::to_string(log_.LastIndex()));
  }
  log_.Reset(0, 0);
  snapshot_ = nullptr;
  auto nothing = std::make_shared<Snapshot>();
  nothing->state = StateMachine(options_.bug).Serialize();
  installed_ = std::move(nothing);
  commit_ = applied_ = stable_ = 0;
  marks_.clear();
  Rewrite();
}

}  // namespace cleave::primary_backup
