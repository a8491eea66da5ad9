// The inputs and outputs of Paxos, and what a node finds on its disk.
#include "targets/paxos/paxos.h"

namespace cleave::paxos {

Paxos::Paxos(const NodeOptions& options, const std::vector<std::string>& records, int64_t now)
    : options_(options),
      random_(Random::For(options.seed, "node " + std::to_string(options.self))),
      now_(now),
      heard_(options.nodes(), now),
      peers_(options.nodes()) {
  ReadRecords(records, [&](const std::string& bytes) {
    auto record = DecodeRecord(bytes);
    if (!record) return false;
    promised_ = record->promised;
    chosen_ = record->chosen;
    dropped_ = record->dropped;
    if (record->snapshot) snapshot_ = std::move(record->snapshot);
    for (Proposal& p : record->accepted) slots_[p.entry.index] = std::move(p);
    return true;
  });
  if (snapshot_) applied_ = snapshot_->index;
  installed_ = snapshot_;
  highest_ = promised_;
  held_ = chosen_;
  Extend();
  stable_ = held_;
  ResetTimer();
}

void Paxos::Tick(int64_t now) {
  now_ = now;
  if (now_ < due_) return;
  if (!leads()) {
    Ask();
  } else if (Living() < Quorum()) {
    Note("WARNING has not heard from a majority");
    StepDown();
  } else {
    Heartbeat();
  }
}

void Paxos::Receive(embedded::Message message, int64_t now) {
  now_ = now;
  auto m = DecodeMessage(message.content);
  if (!m || message.from >= options_.nodes() || message.from == options_.self) return;
  m->from = message.from;
  m->to = message.to;
  highest_ = std::max(highest_, m->ballot);
  // A node that wants to lead does not hear this one.
  if (m->type != MessageType::kAsk && m->type != MessageType::kPrepare) heard_[m->from] = now_;
  switch (m->type) {
    case MessageType::kAsk: OnAsk(*m); break;
    case MessageType::kConsent: OnConsent(*m); break;
    case MessageType::kPrepare: OnPrepare(*m); break;
    case MessageType::kPromise: OnPromise(std::move(*m)); break;
    case MessageType::kAccept: OnAccept(std::move(*m)); break;
    case MessageType::kAccepted: OnAccepted(*m); break;
    case MessageType::kRefused: OnRefused(*m); break;
    case MessageType::kSnapshot: OnSnapshot(*m); break;
  }
}

void Paxos::Written(uint64_t sequence) {
  journal_.Written(sequence);
  while (!unsaved_.empty() && unsaved_.front().record <= journal_.durable()) {
    stable_ = std::max(stable_, unsaved_.front().held);
    unsaved_.pop_front();
  }
  if (leads()) Choose();
}

std::optional<Entry> Paxos::Propose(std::string command) {
  if (!leads()) return std::nullopt;
  Entry entry{held_ + 1, promised_, std::move(command)};
  Accept({{promised_, entry}});
  return entry;
}

void Paxos::Compact(std::shared_ptr<const Snapshot> snapshot, uint64_t keep_after) {
  snapshot_ = std::move(snapshot);
  dropped_ = std::max(dropped_, keep_after);
  slots_.erase(slots_.begin(), slots_.upper_bound(dropped_));
  Rewrite();
}

std::vector<embedded::Message> Paxos::TakeMessages() {
  if (leads()) {
    for (NodeId id = 0; id < options_.nodes(); ++id) {
      if (id != options_.self) Replicate(id);
    }
    ConfirmReads();
  }
  return std::exchange(messages_, {});
}

std::vector<Entry> Paxos::TakeCommitted() {
  std::vector<Entry> entries;
  for (auto slot = slots_.upper_bound(applied_); slot != slots_.end(); ++slot) {
    if (slot->first > chosen_) break;
    entries.push_back(slot->second.entry);
  }
  applied_ = chosen_;
  return entries;
}

Value Paxos::Status() const {
  const bool campaigns = role_ == Role::kAsking || role_ == Role::kPreparing;
  return {{"role", leads()     ? "leader"
                   : campaigns ? "candidate"
                               : "follower"},
          {"term", promised_},
          {"commit", chosen_},
          {"last_index", slots_.empty() ? dropped_ : slots_.rbegin()->first},
          {"log_entries", slots_.size()}};
}

Message Paxos::Make(MessageType type, NodeId to) const {
  Message m;
  m.type = type;
  m.from = options_.self;
  m.to = to;
  m.ballot = promised_;
  m.chosen = chosen_;
  return m;
}

}  // namespace cleave::paxos
