// What goes in and what comes out. Who leads is decided in views.cc; the log is replicated by
// primary.cc and backup.cc.
#include "targets/primary-backup/core.h"

#include "harness/base/check.h"

namespace cleave::primary_backup {
namespace {

bool IsAsynchronous(const NodeOptions& options) {
  const auto found = options.settings.find("replication");
  return found != options.settings.end() && found->second == "asynchronous";
}

}  // namespace

PrimaryBackup::PrimaryBackup(const NodeOptions& options, Recovered recovered, int64_t now)
    : options_(options),
      asynchronous_(IsAsynchronous(options)),
      life_(Random::For(options.seed + static_cast<uint64_t>(now), "life").Next()),
      random_(Random::For(options.seed, "patience of " + std::to_string(options.self))),
      now_(now),
      agreement_(options, std::move(recovered.agreement), now),
      view_(std::move(recovered.view)),
      log_(std::move(recovered.log.log)),
      snapshot_(std::move(recovered.log.snapshot)),
      installed_(snapshot_),
      peers_(options.nodes()) {
  // Before the first view everybody may become the primary.
  for (NodeId node = 0; view_.number == 0 && node < options.nodes(); ++node) {
    view_.members.insert(node);
  }
  commit_ = applied_ = snapshot_ ? snapshot_->index : 0;
  stable_ = log_.LastIndex();
  unwritten_ = stable_ + 1;
  ResetPatience();
}

void PrimaryBackup::Tick(int64_t now) {
  now_ = now;
  agreement_.Tick(now);
  if (leads()) {
    if (now >= heartbeat_due_) Heartbeat();
    WatchBackups();
  } else if (now >= patience_until_) {
    TakeOver();
  }
}

int64_t PrimaryBackup::Deadline() const {
  return std::min(agreement_.Deadline(), leads() ? heartbeat_due_ : patience_until_);
}

void PrimaryBackup::Receive(Message message, int64_t now) {
  now_ = now;
  Decoder in(message.content);
  const auto kind = static_cast<Kind>(in.U8());
  if (message.from >= options_.nodes() || message.from == self()) return;
  if (kind == kLog) {
    ReceiveLog(message, in);
    return;
  }
  agreement_.Receive(kind, message, in, now);
  if (agreement_.Newest().number > view_.number) Adopt(agreement_.Newest());
}

void PrimaryBackup::Written(uint64_t sequence) {
  journal_.Written(sequence);
  while (!marks_.empty() && marks_.front().record <= journal_.durable()) {
    stable_ = std::max(stable_, marks_.front().index);
    marks_.pop_front();
  }
  agreement_.Written(journal_);
  if (agreement_.Newest().number > view_.number) Adopt(agreement_.Newest());
  Commit();
}

std::optional<Entry> PrimaryBackup::Propose(std::string command) {
  if (!leads()) return std::nullopt;
  log_.Append({log_.LastIndex() + 1, view_.since, std::move(command)});
  return log_.At(log_.LastIndex());
}

void PrimaryBackup::Read(uint64_t read) {
  pending_reads_.push_back({read, std::max(commit_, inherited_), round_ + 1});
  reads_waiting_ = true;
}

void PrimaryBackup::Compact(std::shared_ptr<const Snapshot> snapshot, uint64_t keep_after) {
  if (snapshot_ && snapshot->index <= snapshot_->index) return;
  snapshot_ = std::move(snapshot);
  log_.Compact(std::min({keep_after, snapshot_->index, log_.LastIndex()}));
  Rewrite();
}

std::vector<Message> PrimaryBackup::TakeMessages() {
  if (leads()) {
    for (NodeId peer = 0; peer < options_.nodes(); ++peer) {
      if (peer != self()) Replicate(peer);
    }
    ConfirmReads();
  }
  for (Message& message : agreement_.TakeMessages()) messages_.push_back(std::move(message));
  return std::exchange(messages_, {});
}

std::optional<Write> PrimaryBackup::TakeWrite() {
  agreement_.WriteTo(&journal_);
  if (unwritten_ <= log_.LastIndex()) {
    raft::Batch batch;
    batch.entries = log_.Slice(unwritten_, SIZE_MAX, SIZE_MAX);
    const uint64_t record = journal_.Add(static_cast<char>(kLog) + raft::EncodeBatch(batch));
    marks_.push_back({record, log_.LastIndex()});
    unwritten_ = log_.LastIndex() + 1;
  }
  return journal_.Take();
}

std::vector<Entry> PrimaryBackup::TakeCommitted() {
  std::vector<Entry> out;
  while (applied_ < commit_) out.push_back(log_.At(++applied_));
  return out;
}

std::string PrimaryBackup::ViewRecord() const {
  Encoder out;
  out.U8(kView);
  Put(view_, &out);
  return out.Take();
}

/// Writes everything from scratch: the log begins elsewhere now.
void PrimaryBackup::Rewrite() {
  raft::Batch batch;
  batch.snapshot = snapshot_;
  batch.base_index = log_.base_index();
  batch.base_term = log_.base_term();
  batch.entries = log_.Slice(log_.base_index() + 1, SIZE_MAX, SIZE_MAX);
  journal_.Replace({agreement_.Record(), ViewRecord()});
  const uint64_t record = journal_.Add(static_cast<char>(kLog) + raft::EncodeBatch(batch));
  marks_.push_back({record, log_.LastIndex()});
  unwritten_ = log_.LastIndex() + 1;
}

std::vector<std::string> PrimaryBackup::TakeNotes() {
  for (const std::string& note : agreement_.TakeNotes()) Note("views: " + note);
  return std::exchange(notes_, {});
}

Value PrimaryBackup::Status() const {
  Value members = Value::array();
  for (const NodeId member : view_.members) members.push_back(options_.names[member]);
  const bool member = view_.members.contains(self());
  return {{"role", leads()  ? "leader"
                   : member ? "backup"
                            : "outside"},
          {"term", view_.since},
          {"view", view_.number},
          {"members", members},
          {"commit", commit_},
          {"last_index", log_.LastIndex()},
          {"log_entries", log_.LastIndex() - log_.base_index()}};
}

}  // namespace cleave::primary_backup
