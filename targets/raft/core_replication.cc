// Replication: appending entries, repairing logs with conflict hints, committing, snapshots, and
// read rounds.
#include "harness/base/check.h"
#include "targets/raft/core.h"

namespace cleave::raft {
bool RaftCore::OwnTermRule() const {
  // Bug commit-old-term: an entry of an earlier term counts as committed once a majority has it. So
  // a new leader commits entries and answers reads without an entry of its own term.
  return options_.bug != kCommitOldTerm;
}

void RaftCore::AppendEntry(Entry entry) {
  persist_from_ = std::min(persist_from_, entry.index);
  log_.Append(std::move(entry));
}

void RaftCore::TruncateLog(uint64_t index) {
  CHECK(index > commit_ || options_.bug != kNoBug) << "a committed entry was replaced";
  Note("WARNING drops its entries from index " + std::to_string(index) + " to " +
       std::to_string(log_.LastIndex()) + "; its commit index is " + std::to_string(commit_));
  log_.Truncate(index);
  commit_ = std::min(commit_, log_.LastIndex());
  stable_ = std::min(stable_, index - 1);
  persist_from_ = std::min(persist_from_, index);
  ignore_until_ = sequence_;
}

void RaftCore::Heartbeat() {
  heartbeat_due_ = now_ + options_.heartbeat;
  for (NodeId peer = 0; peer < options_.nodes; ++peer) {
    if (peer == options_.self) continue;
    progress_[peer].probe_sent = false;
    Send(peer, progress_[peer].Append(log_, {}));
  }
}

void RaftCore::Replicate(NodeId peer) {
  for (Message& m : progress_[peer].Due(log_, snapshot_.get(), now_)) {
    if (m.type == MessageType::kSnapshot) {
      Note("sends node " + std::to_string(peer + 1) + " a snapshot of index " +
           std::to_string(m.index));
    }
    Send(peer, std::move(m));
  }
}

void RaftCore::Send(NodeId peer, Message m) {
  m.from = options_.self;
  m.to = peer;
  m.term = hard_.term;
  m.commit = commit_;
  m.round = round_;
  messages_.push_back(std::move(m));
}

void RaftCore::RefuseAppend(const Message& m) {
  Message reply = Make(MessageType::kAppendReply, m.from);
  reply.index = m.index;
  if (m.term == hard_.term) {
    reply.round = m.round;
    SayWhereToTryAgain(log_, &reply);
  }
  Promise(std::move(reply));
}

void RaftCore::HandleAppend(Message m) {
  if (role_ != Role::kFollower || leader_ != m.from) BecomeFollower(m.term, m.from);
  heard_leader_ = now_;
  ResetElectionTimer();
  if (!log_.Contains(m.index, m.log_term)) {
    RefuseAppend(m);
    return;
  }
  const uint64_t matched = m.index + m.entries.size();
  AcceptEntries(std::move(m.entries));
  commit_ = std::max(commit_, std::min({m.commit, matched, log_.LastIndex()}));
  Message reply = Make(MessageType::kAppendReply, m.from);
  reply.granted = true;
  reply.round = m.round;
  // Answer at once for what is already durable, so that heartbeats and reads do not wait for the
  // disk.
  if (HardStateDurable()) {
    reply.index = std::min(matched, stable_);
    if (m.entries.empty() || matched <= stable_) messages_.push_back(reply);
    if (matched <= stable_) return;
  }
  reply.index = matched;
  Promise(std::move(reply));
}

void RaftCore::AcceptEntries(std::vector<Entry> entries) {
  for (Entry& entry : entries) {
    if (entry.index <= log_.base_index()) continue;
    if (entry.index <= log_.LastIndex()) {
      if (log_.Term(entry.index) == entry.term) continue;
      TruncateLog(entry.index);
    }
    AppendEntry(std::move(entry));
  }
}

void RaftCore::HandleAppendReply(const Message& m) {
  if (role_ != Role::kLeader || m.term != hard_.term) return;
  progress_[m.from].Answered(m, log_, now_);
  if (m.granted) MaybeCommit();
}

void RaftCore::HandleSnapshot(Message m) {
  BecomeFollower(m.term, m.from);
  heard_leader_ = now_;
  ResetElectionTimer();
  Message reply = Make(MessageType::kAppendReply, m.from);
  reply.granted = true;
  reply.index = m.index;
  if (m.index > commit_) {
    Note("installs a snapshot of index " + std::to_string(m.index));
    auto snapshot = std::make_shared<Snapshot>(Snapshot{m.index, m.log_term, std::move(m.state)});
    log_.BeginAfter(*snapshot);
    ignore_until_ = sequence_;
    stable_ = 0;  // until the batch that holds the snapshot is durable
    persist_from_ = log_.base_index() + 1;
    commit_ = applied_ = m.index;
    snapshot_ = snapshot;
    installed_ = std::move(snapshot);
    rewrite_ = true;
  }
  Promise(std::move(reply));
}

void RaftCore::MaybeCommit() {
  if (role_ != Role::kLeader) return;
  std::vector<uint64_t> match;
  for (NodeId peer = 0; peer < options_.nodes; ++peer) {
    match.push_back(peer == options_.self ? stable_ : progress_[peer].match);
  }
  std::sort(match.begin(), match.end(), std::greater<>());
  const uint64_t index = match[Majority() - 1];
  if (index <= commit_) return;
  if (OwnTermRule() && log_.Term(index) != hard_.term) return;
  commit_ = index;
}

uint64_t RaftCore::ConfirmedRound() const {
  std::vector<uint64_t> rounds;
  for (NodeId peer = 0; peer < options_.nodes; ++peer) {
    rounds.push_back(peer == options_.self ? round_ : progress_[peer].round);
  }
  std::sort(rounds.begin(), rounds.end(), std::greater<>());
  return rounds[Majority() - 1];
}

void RaftCore::AckReads() {
  if (pending_reads_.empty()) return;
  // Only one round runs at a time. Reads that arrive meanwhile share the next one.
  if (reads_waiting_ && ConfirmedRound() == round_) {
    ++round_;
    reads_waiting_ = false;
    if (options_.bug == kClockLease) round_began_ = options_.wall_clock();
    Heartbeat();
  }
  // A new leader knows that its commit index is the newest only after it has committed an entry of
  // its own term.
  if (OwnTermRule() && commit_ < first_own_index_) return;
  const uint64_t confirmed = ConfirmedRound();
  if (confirmed == round_) lease_end_ = round_began_ + options_.election_min;
  std::erase_if(pending_reads_, [&](const PendingRead& read) {
    if (read.round > confirmed) return false;
    confirmed_.push_back({read.read, std::max(read.index, OwnTermRule() ? first_own_index_ : 0)});
    return true;
  });
}

}  // namespace cleave::raft
