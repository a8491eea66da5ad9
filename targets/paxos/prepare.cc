// Phase 1: how a node becomes the leader.
//
// A candidate first asks whether a majority would help it. Only then does it take a new ballot. So
// a node that was cut off does not depose the leader of all others when it returns.
#include "targets/paxos/paxos.h"

namespace cleave::paxos {

void Paxos::ResetTimer() {
  due_ = now_ + random_.Between(options_.patience, 2 * options_.patience);
}

/// How many nodes are not known to be gone, this one included.
uint32_t Paxos::Living() const {
  uint32_t living = 1;
  for (NodeId id = 0; id < options_.nodes(); ++id) {
    if (id != options_.self && now_ - heard_[id] < 5 * options_.patience) ++living;
  }
  return living;
}

uint32_t Paxos::Quorum() const {
  // Bug quorum-of-the-living: a node that does not answer is not counted. So two groups that are
  // cut off from each other both have a majority.
  return options_.bug == kQuorumOfTheLiving ? Living() / 2 + 1 : options_.Majority();
}

bool Paxos::HasHelp() const {
  return std::count(helpers_.begin(), helpers_.end(), true) >= static_cast<int64_t>(Quorum());
}

void Paxos::Campaign(Role role, MessageType question) {
  ResetTimer();
  role_ = role;
  leader_ = kNobody;
  helpers_.assign(options_.nodes(), false);
  helpers_[options_.self] = true;
  for (NodeId id = 0; id < options_.nodes(); ++id) {
    if (id == options_.self) continue;
    Message m = Make(question, id);
    m.round = round_;
    journal_.SendOnceDurable(Coded(m));
  }
}

void Paxos::Ask() {
  Note("asks for help to lead");
  ++round_;
  Campaign(Role::kAsking, MessageType::kAsk);
  if (HasHelp()) Prepare();
}

void Paxos::Prepare() {
  // Ballots of different nodes differ, because the remainder is the node.
  const uint32_t nodes = options_.nodes();
  Promise((std::max(highest_, promised_) / nodes + 1) * nodes + options_.self);
  Save({});
  found_ = Slots(slots_.upper_bound(chosen_), slots_.end());
  Campaign(Role::kPreparing, MessageType::kPrepare);
  if (HasHelp()) Lead();
}

/// A node that hears from a leader does not help to replace it. Nor does it help a candidate that
/// lacks commands which this node has already dropped, or many others. The node that knows the most
/// always gets help.
bool Paxos::Helps(const Message& candidate) const {
  const bool heard = leader_ != kNobody && now_ - heard_leader_ < options_.patience;
  return !leads() && !heard && candidate.chosen >= dropped_ && candidate.chosen + kWindow > chosen_;
}

void Paxos::OnAsk(const Message& m) {
  if (!Helps(m)) return;
  Message answer = Make(MessageType::kConsent, m.from);
  answer.round = m.round;
  Send(answer);
}

void Paxos::OnConsent(const Message& m) {
  if (role_ != Role::kAsking || m.round != round_) return;
  helpers_[m.from] = true;
  if (HasHelp()) Prepare();
}

void Paxos::OnPrepare(const Message& m) {
  if (m.ballot <= promised_ || !Helps(m)) return;
  StepDown();
  Promise(m.ballot);
  Save({});
  Message answer = Make(MessageType::kPromise, m.from);
  for (auto slot = slots_.upper_bound(m.chosen); slot != slots_.end(); ++slot) {
    answer.proposals.push_back(slot->second);
  }
  Note("promises ballot " + std::to_string(m.ballot) + " to node " + std::to_string(m.from + 1) +
       ", and reports " + std::to_string(answer.proposals.size()) + " commands after slot " +
       std::to_string(m.chosen));
  journal_.SendOnceDurable(Coded(answer));
}

void Paxos::OnPromise(Message m) {
  if (role_ != Role::kPreparing || m.ballot != promised_) return;
  // Bug own-value-first: the leader does not look at what others have accepted, and proposes its
  // own commands for these slots.
  if (options_.bug == kOwnValueFirst) m.proposals.clear();
  for (Proposal& proposal : m.proposals) {
    Proposal& best = found_[proposal.entry.index];
    if (proposal.ballot > best.ballot) best = std::move(proposal);
  }
  helpers_[m.from] = true;
  if (HasHelp()) Lead();
}

void Paxos::Lead() {
  role_ = Role::kLeader;
  leader_ = options_.self;
  inherited_ = found_.empty() ? chosen_ : found_.rbegin()->first;
  Note("leads ballot " + std::to_string(promised_) + " and proposes slots " +
       std::to_string(chosen_ + 1) + " to " + std::to_string(inherited_) + " again, with " +
       std::to_string(std::count(helpers_.begin(), helpers_.end(), true)) + " promises of " +
       std::to_string(options_.nodes()));
  // Any of these may have been chosen, so they keep their commands. An empty command fills a gap.
  std::vector<Proposal> proposals;
  for (uint64_t slot = chosen_ + 1; slot <= inherited_; ++slot) {
    Proposal& proposal = found_[slot];
    if (proposal.ballot == 0) proposal.entry = {slot, promised_, ""};
    proposal.ballot = promised_;
    proposals.push_back(std::move(proposal));
  }
  found_.clear();
  Accept(std::move(proposals));
  Peer unknown;
  unknown.next = chosen_ + 1;
  unknown.received = chosen_;
  peers_.assign(options_.nodes(), unknown);
  Heartbeat();
}

void Paxos::StepDown() {
  if (leads()) Note("no longer leads ballot " + std::to_string(promised_));
  for (const PendingRead& read : reads_) failed_reads_.push_back(read.read);
  reads_.clear();
  reads_wait_ = false;
  role_ = Role::kFollower;
  leader_ = kNobody;
  ResetTimer();
}

}  // namespace cleave::paxos
