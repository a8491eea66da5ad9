// What the other nodes do with the primary's log.
#include "harness/base/check.h"
#include "targets/primary-backup/core.h"

namespace cleave::primary_backup {

void PrimaryBackup::ReceiveLog(const Message& message, Decoder in) {
  View view = GetView(&in);
  auto m = raft::DecodeMessage(in.Rest());
  if (!in.ok() || !m || view.number < view_.number) return;
  if (view.number > view_.number) Adopt(std::move(view));
  m->from = message.from;
  if (m->type == raft::MessageType::kAppendReply) {
    if (leads()) HandleReply(*m);
    return;
  }
  if (message.from != view_.primary) return;  // possible only with the bug two-primaries
  leader_ = message.from;
  ResetPatience();
  if (m->type == raft::MessageType::kAppend) Append(std::move(*m));
  if (m->type == raft::MessageType::kSnapshot) Install(std::move(*m));
}

void PrimaryBackup::Append(raft::Message m) {
  // Bug gap-missed: when earlier entries were lost on their way, the backup takes the later ones,
  // and counts the places between as if they held nothing.
  while (options_.bug == kGapMissed && log_.LastIndex() < m.index) {
    log_.Append({log_.LastIndex() + 1, m.log_term, ""});
  }
  if (!log_.Contains(m.index, m.log_term)) {
    Refuse(m);
    return;
  }
  const uint64_t matched = m.index + m.entries.size();
  const bool heartbeat = m.entries.empty();
  Accept(std::move(m.entries));
  commit_ = std::max(commit_, std::min({m.commit, matched, log_.LastIndex()}));
  raft::Message reply = Make(raft::MessageType::kAppendReply, m.from);
  reply.granted = true;
  reply.round = m.round;
  // Answer at once for what is on disk, so that heartbeats and reads do not wait for it.
  if (Acts()) {
    reply.index = std::min(matched, stable_);
    if (heartbeat || matched <= stable_) messages_.push_back(Coded(reply));
    if (matched <= stable_) return;
  }
  reply.index = matched;
  Promise(reply);
}

void PrimaryBackup::Accept(std::vector<Entry> entries) {
  for (Entry& entry : entries) {
    if (entry.index <= log_.base_index()) continue;
    if (entry.index <= log_.LastIndex()) {
      if (log_.Term(entry.index) == entry.term) continue;
      Truncate(entry.index);
    }
    log_.Append(std::move(entry));
  }
}

void PrimaryBackup::Truncate(uint64_t index) {
  CHECK(index > commit_ || options_.bug != kNoBug) << "a command that counts was replaced";
  Note("WARNING drops its entries from index " + std::to_string(index) + " to " +
       std::to_string(log_.LastIndex()));
  log_.Truncate(index);
  commit_ = std::min(commit_, log_.LastIndex());
  stable_ = std::min(stable_, index - 1);
  unwritten_ = std::min(unwritten_, index);
  for (Mark& mark : marks_) mark.index = std::min(mark.index, index - 1);
}

void PrimaryBackup::Refuse(const raft::Message& m) {
  raft::Message reply = Make(raft::MessageType::kAppendReply, m.from);
  reply.index = m.index;
  reply.round = m.round;
  SayWhereToTryAgain(log_, &reply);
  Promise(reply);
}

void PrimaryBackup::Install(raft::Message m) {
  raft::Message reply = Make(raft::MessageType::kAppendReply, m.from);
  reply.granted = true;
  reply.index = m.index;
  if (m.index > commit_) {
    Note("installs a snapshot of index " + std::to_string(m.index));
    auto snapshot = std::make_shared<Snapshot>(Snapshot{m.index, m.log_term, std::move(m.state)});
    log_.BeginAfter(*snapshot);
    commit_ = applied_ = m.index;
    stable_ = 0;  // until the record that holds the snapshot is on disk
    marks_.clear();
    snapshot_ = snapshot;
    installed_ = std::move(snapshot);
    Rewrite();
  }
  Promise(reply);
}

}  // namespace cleave::primary_backup
