// Handles a node's clients, around the consensus core.
#include "targets/embedded/replica/replica.h"

#include "harness/base/check.h"
#include "harness/base/random.h"
#include "targets/embedded/code.h"

namespace cleave::embedded {
namespace {

/// A node makes a snapshot of its whole state, and stops for a time in proportion to it. So the
/// next snapshot waits until one entry was applied for every so many bytes of the last one. That
/// keeps the cost of an entry constant however large the state grows.
constexpr uint64_t kSnapshotBytesPerEntry = 32;

Answer Timeout(bool read) {
  return ErrorAnswer(504, "timeout", "no majority answered in time", read);
}

/// The first byte of the messages between replicas. Others belong to the consensus.
constexpr uint8_t kForward = 0, kForwardReply = 1;

}  // namespace

Replica::Replica(const NodeOptions& options, std::unique_ptr<Consensus> consensus, int64_t now)
    : options_(options),
      consensus_(std::move(consensus)),
      state_(options.bug),
      now_(now),
      // After a restart the numbers start elsewhere, so that answers meant for the node's earlier
      // life match no new request.
      next_forward_(Random::For(options.seed + static_cast<uint64_t>(now), "forward").Next()) {
  if (const auto snapshot = consensus_->TakeInstalled()) Install(*snapshot);
}

void Replica::Install(const Snapshot& snapshot) {
  state_.Restore(snapshot.state);
  applied_ = snapshot.index;
  applied_term_ = snapshot.term;
}

void Replica::Submit(uint64_t request, const Operation& operation, int64_t now) {
  now_ = now;
  if (consensus_->leads()) {
    Run({options_.self, request, now + options_.request_timeout}, operation);
  } else if (consensus_->leader() != kNobody) {
    Forward(request, operation);
  } else {
    responses_.push_back({request, NoLeader()});
  }
}

void Replica::Receive(Message message, int64_t now) {
  now_ = now;
  if (message.once) {
    ReceiveOnce(message);
  } else {
    consensus_->Receive(std::move(message), now);
  }
  Progress();
}

void Replica::ReceiveOnce(const Message& message) {
  Decoder in(message.content);
  const uint8_t kind = in.U8();
  const uint64_t number = in.U64();
  if (kind == kForward) {
    const Operation operation{in.U8() != 0, in.Text(), in.Text()};
    if (!in.ok() || message.from >= options_.nodes()) return;
    const Origin origin{message.from, number, now_ + options_.request_timeout};
    if (consensus_->leads())
      Run(origin, operation);
    else
      Reply(origin, NoLeader());
    return;
  }
  const auto found = forwarded_.find(number);
  const auto status = static_cast<int>(in.U32());
  std::string body = in.Text();
  if (kind != kForwardReply || !in.ok() || found == forwarded_.end()) return;
  responses_.push_back({found->second.request, {status, std::move(body)}});
  forwarded_.erase(found);
}

void Replica::Tick(int64_t now) {
  now_ = now;
  consensus_->Tick(now);
  Expire();
  Progress();
}

int64_t Replica::Deadline() const {
  // Clients' deadlines are checked together with the core's. So the answer "timeout" may be one
  // heartbeat late.
  return consensus_->Deadline();
}

void Replica::Written(uint64_t sequence) {
  consensus_->Written(sequence);
  Progress();
}

std::vector<Message> Replica::TakeMessages() {
  std::vector<Message> out = consensus_->TakeMessages();
  AnswerReads();
  out.insert(out.end(), std::make_move_iterator(messages_.begin()),
             std::make_move_iterator(messages_.end()));
  messages_.clear();
  return out;
}

std::optional<Write> Replica::TakeWrite() {
  auto write = consensus_->TakeWrite();
  Progress();
  return write;
}

void Replica::Run(const Origin& origin, const Operation& operation) {
  if (!operation.read) {
    Propose(origin, operation);
    return;
  }
  WaitingRead read{origin, operation.key, nullptr, 0, std::nullopt};
  if (!operation.command.empty()) read.operations = Value::parse(operation.command).at("ops");
  Read(std::move(read));
}

void Replica::Read(WaitingRead read) {
  const uint64_t number = next_read_++;
  read.index.reset();
  reads_[number] = std::move(read);
  consensus_->Read(number);
}

void Replica::Propose(const Origin& origin, const Operation& operation) {
  std::string command = operation.command;
  // Bug lost-update-cas: the leader compares with the value that it has applied by now, and
  // replicates a plain put.
  if (options_.bug == kLostUpdateCas) {
    Value cas = Value::parse(command);
    if (cas.at("f") == "cas") {
      const Value& value = state_.At(cas.at("key").get<std::string>());
      if (value != cas.at("old")) {
        Reply(origin, {200, Value({{"ok", false}, {"observed", value}}).dump()});
        return;
      }
      cas["f"] = "put";
      cas["value"] = cas.at("new");
      command = cas.dump();
    }
  }
  command = RunOptimistically(options_.bug, std::move(command), state_);
  const auto entry = consensus_->Propose(command);
  CHECK(entry) << "proposed on a node that does not lead";
  if (options_.bug == kDirtyRead) uncommitted_.Add(entry->index, command);
  // Bug ack-before-commit: a write whose answer is known in advance is answered before it is
  // committed.
  if (options_.bug == kAckBeforeCommit) {
    const std::string f = Value::parse(operation.command).at("f");
    if (f == "put" || f == "append") {
      Reply(origin, {200, R"({"ok":true})"});
      return;
    }
  }
  waiting_.emplace(entry->index, Waiting{origin, entry->term});
}

void Replica::Forward(uint64_t request, const Operation& operation) {
  const uint64_t number = next_forward_++;
  const NodeId leader = consensus_->leader();
  forwarded_[number] = {request, leader, consensus_->term(), operation.read,
                        now_ + options_.request_timeout};
  Encoder out;
  out.U8(kForward);
  out.U64(number);
  out.U8(operation.read ? 1 : 0);
  out.Text(operation.key);
  out.Text(operation.command);
  messages_.push_back({options_.self, leader, true, out.Take()});
}

void Replica::Reply(const Origin& origin, Answer answer) {
  if (origin.node == options_.self) {
    responses_.push_back({origin.request, std::move(answer)});
    return;
  }
  Encoder out;
  out.U8(kForwardReply);
  out.U64(origin.request);
  out.U32(static_cast<uint32_t>(answer.status));
  out.Text(answer.body);
  messages_.push_back({options_.self, origin.node, true, out.Take()});
}

Answer Replica::NoLeader() const {
  return ErrorAnswer(503, "no-leader", "this node knows no leader", true);
}

void Replica::Progress() {
  ApplyCommitted();
  for (const uint64_t read : consensus_->TakeFailedReads()) {
    const auto found = reads_.find(read);
    if (found == reads_.end()) continue;
    Reply(found->second.origin,
          ErrorAnswer(503, "leadership-lost", "this node no longer leads", true));
    reads_.erase(found);
  }
  AnswerReads();
  FailForwarded();
}

void Replica::ApplyCommitted() {
  if (const auto snapshot = consensus_->TakeInstalled()) {
    const std::string before = options_.bug == kHalfSnapshot ? state_.Serialize() : "";
    Install(*snapshot);
    // Bug half-snapshot: the log goes on after the snapshot, but the values are from before it.
    if (!before.empty()) state_.Restore(before);
  }
  for (const Entry& entry : consensus_->TakeCommitted()) {
    const Answer answer = state_.Apply(entry.index, entry.command);
    if (options_.applied) options_.applied(entry.index, entry.command);
    applied_ = entry.index;
    applied_term_ = entry.term;
    const auto [first, last] = waiting_.equal_range(entry.index);
    for (auto it = first; it != last; ++it) {
      const bool own = it->second.term == entry.term;
      Reply(it->second.origin,
            own ? answer
                : ErrorAnswer(503, "overwritten", "another leader's entry took its place", true));
    }
    waiting_.erase(first, last);
  }
  uncommitted_.Forget(applied_);
  MaybeSnapshot();
}

void Replica::AnswerReads() {
  for (const ConfirmedRead& read : consensus_->TakeReads()) {
    const auto found = reads_.find(read.read);
    if (found != reads_.end()) found->second.index = read.index;
  }
  for (auto it = reads_.begin(); it != reads_.end();) {
    if (!it->second.index || *it->second.index > applied_) {
      ++it;
      continue;
    }
    WaitingRead read = std::move(it->second);
    it = reads_.erase(it);
    if (read.operations.is_null()) {
      Reply(read.origin, state_.Get(read.key));
    } else if (ReadOn(read)) {
      Reply(read.origin, {200, Value({{"ok", true}, {"ops", read.operations}}).dump()});
    } else {
      Read(std::move(read));  // once more, for the next operation
    }
  }
}

/// Fills in the values that a transaction reads. Returns whether all of them are read.
bool Replica::ReadOn(WaitingRead& read) const {
  while (read.done < read.operations.size()) {
    Value& op = read.operations[read.done++];
    op.at(2) = Look(op.at(1).get_ref<const std::string&>());
    // Bug fractured-read: each operation reads at an index of its own.
    if (options_.bug == kFracturedRead) break;
  }
  return read.done == read.operations.size();
}

const Value& Replica::Look(const std::string& key) const {
  // Bug dirty-read: reads the newest value, even when it is not committed.
  const Value* uncommitted = uncommitted_.Find(key);
  return uncommitted != nullptr ? *uncommitted : state_.At(key);
}

void Replica::FailForwarded() {
  std::erase_if(forwarded_, [&](const auto& item) {
    const Forwarded& forwarded = item.second;
    if (forwarded.leader == consensus_->leader() && forwarded.term == consensus_->term())
      return false;
    responses_.push_back(
        {forwarded.request, ErrorAnswer(503, "leader-changed",
                                        "the leader changed before it answered", forwarded.read)});
    return true;
  });
}

void Replica::Expire() {
  std::erase_if(waiting_, [&](const auto& item) {
    if (now_ < item.second.origin.deadline) return false;
    Reply(item.second.origin, Timeout(false));
    return true;
  });
  std::erase_if(reads_, [&](const auto& item) {
    if (now_ < item.second.origin.deadline) return false;
    Reply(item.second.origin, Timeout(true));
    return true;
  });
  std::erase_if(forwarded_, [&](const auto& item) {
    if (now_ < item.second.deadline) return false;
    responses_.push_back({item.second.request, Timeout(item.second.read)});
    return true;
  });
}

void Replica::MaybeSnapshot() {
  const Snapshot* last = consensus_->snapshot();
  const uint64_t bytes = last != nullptr ? last->state.size() : 0;
  const uint64_t entries = std::max(options_.snapshot_entries, bytes / kSnapshotBytesPerEntry);
  if (applied_ < (last != nullptr ? last->index : 0) + entries) return;
  auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = applied_;
  snapshot->term = applied_term_;
  snapshot->state = state_.Serialize();
  const uint64_t keep = std::min(applied_, options_.keep_entries);
  consensus_->Compact(std::move(snapshot), applied_ - keep);
}

std::optional<uint64_t> Replica::Leads() const {
  if (!consensus_->leads()) return std::nullopt;
  return consensus_->term();
}

Value Replica::Status() const {
  const NodeId leader = consensus_->leader();
  const Snapshot* snapshot = consensus_->snapshot();
  Value status = consensus_->Status();
  status["leader"] = leader == kNobody ? Value() : Value(options_.names[leader]);
  status["applied"] = applied_;
  status["snapshot_index"] = snapshot != nullptr ? snapshot->index : 0;
  status["keys"] = state_.keys();
  status["sessions"] = state_.sessions();
  return status;
}

}  // namespace cleave::embedded
