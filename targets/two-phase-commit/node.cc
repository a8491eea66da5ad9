// Takes operations from clients, passes on those that another node can run alone, and connects the
// coordinator and the participant to the disk and to the other nodes.
#include "targets/two-phase-commit/node.h"

namespace cleave::two_phase_commit {
namespace {

/// The larger the last snapshot, the later comes the next. So a record costs the same however large
/// the state grows.
constexpr uint64_t kSnapshotBytesPerRecord = 32;

}  // namespace

Node::Node(const embedded::NodeOptions& options, const std::vector<std::string>& records,
           int64_t now)
    : options_(options),
      patience_(5 * options.patience),
      now_(now),
      heard_(options.nodes(), now),
      memory_(options.bug),
      records_(records.size()) {
  for (const std::string& record : records) memory_.Apply(Value::parse(record));
  for (auto& [id, prepared] : memory_.prepared) prepared.heard = now;
  // Numbers never repeat. Otherwise an answer about one transaction could be taken for another's.
  Change({{"f", "start"}});
  next_number_ = memory_.starts << 32;
}

/// While this node was stopped itself, nobody else was silent.
void Node::Now(int64_t now) {
  const int64_t stopped = now - std::exchange(now_, now);
  if (stopped <= options_.patience) return;
  for (auto& [id, prepared] : memory_.prepared) prepared.heard += stopped;
}

bool Node::Silent(NodeId node) const {
  return node != options_.self && now_ - heard_[node] >= 3 * options_.patience;
}

void Node::Submit(uint64_t request, const embedded::Operation& operation, int64_t now) {
  Now(now);
  Value command = {{"f", "get"}, {"key", operation.key}};
  if (!operation.command.empty()) command = Value::parse(operation.command);
  std::map<NodeId, Value> parts = Split(command, options_.nodes());
  if (parts.size() > 1) {
    Coordinate(request, command, std::move(parts));
  } else {
    Forward(request, parts.empty() ? options_.self : parts.begin()->first, command);
  }
  Progress();
}

void Node::Receive(embedded::Message message, int64_t now) {
  Now(now);
  if (message.from >= options_.nodes()) return;
  heard_[message.from] = now;
  try {
    Handle(message.from, Value::parse(message.content));
  } catch (const Value::exception&) {
    // No node sends this. A stranger has found the port.
  }
  Progress();
}

void Node::Handle(NodeId from, const Value& message) {
  const std::string f = message.at("f");
  const uint64_t number = message.at("number");
  if (f == "run") Enter({from, number}, false, message.at("command"));
  if (f == "ran") OnRan(number, message);
  if (f == "prepare") Enter({from, number}, true, message.at("command"));
  if (f == "queued") OnQueued(number);
  if (f == "vote") OnVote(from, number, message.at("vote"));
  if (f == "refuse") Abort(number, {message.at("status"), message.at("body")});
  if (f == "decision") OnDecision({from, number}, message.at("decision"));
  if (f == "done") OnDone(from, number);
}

void Node::Forward(uint64_t request, NodeId owner, const Value& command) {
  const uint64_t number = next_number_++;
  forwarded_[number] = {request, owner, command, now_ + 2 * patience_};
  Send(owner, {{"f", "run"}, {"number", number}, {"command", command}}, true);
}

/// A read or its answer may have been lost. A write is never sent again: the owner could refuse one
/// message and execute the other one.
void Node::ForwardAgain() {
  std::erase_if(forwarded_, [&](const auto& item) {
    const auto& [number, forwarded] = item;
    const bool read = OnlyReads(forwarded.command);
    if (now_ >= forwarded.deadline) {
      const std::string text = options_.names[forwarded.owner] + ", which has the key, is silent";
      Respond(forwarded.request, embedded::ErrorAnswer(504, "timeout", text, read));
      return true;
    }
    if (read) {
      Send(forwarded.owner, {{"f", "run"}, {"number", number}, {"command", forwarded.command}});
    }
    return false;
  });
}

void Node::OnRan(uint64_t number, const Value& message) {
  const auto found = forwarded_.find(number);
  if (found == forwarded_.end()) return;
  Respond(found->second.request, {message.at("status"), message.at("body")});
  forwarded_.erase(found);
}

void Node::Tick(int64_t now) {
  Now(now);
  if (now < next_round_) return;
  next_round_ = now + options_.patience;
  for (NodeId node = 0; node < options_.nodes(); ++node) {
    if (node != options_.self) Send(node, {{"f", "hello"}, {"number", 0}});
  }
  ForwardAgain();
  ExpireUndecided();
  ExpireWaiting();
  AskAgain();
  TellAgain();
  Progress();
}

Answer Node::Change(const Value& record) {
  last_record_ = journal_.Add(record.dump());
  ++records_;
  return memory_.Apply(record);
}

void Node::Send(NodeId to, const Value& message, bool once) {
  if (to == options_.self) {
    to_self_.push_back(message);
  } else {
    journal_.SendOnceDurable({options_.self, to, once, message.dump()});
  }
}

void Node::Respond(uint64_t request, Answer answer) {
  responses_.push_back({last_record_, {request, std::move(answer)}});
}

std::vector<embedded::Response> Node::TakeResponses() {
  std::vector<embedded::Response> ready;
  while (!responses_.empty() && responses_.front().record <= journal_.durable()) {
    ready.push_back(std::move(responses_.front().response));
    responses_.pop_front();
  }
  return ready;
}

void Node::Progress() {
  while (!to_self_.empty()) {
    const Value message = std::move(to_self_.front());
    to_self_.pop_front();
    Handle(options_.self, message);
  }
  if (records_ < std::max(options_.snapshot_entries, snapshot_bytes_ / kSnapshotBytesPerRecord)) {
    return;
  }
  std::string snapshot = memory_.Snapshot().dump();
  snapshot_bytes_ = snapshot.size();
  records_ = 0;
  journal_.Replace({std::move(snapshot)});
}

Answer Node::Dump() const {
  if (!memory_.prepared.empty()) return {503, "a transaction is prepared"};
  return {200, memory_.values.Dump({{"shard", options_.names[options_.self]}})};
}

Value Node::Status() const {
  Value blocked = Value::array();
  for (const auto& [id, prepared] : memory_.prepared) {
    if (prepared.blocked) blocked.push_back(Block(id, prepared));
  }
  return {{"keys", memory_.values.keys()},       {"sessions", memory_.values.sessions()},
          {"prepared", memory_.prepared.size()}, {"decisions", memory_.decisions.size()},
          {"blocked", std::move(blocked)},       {"was_blocked", memory_.blocks}};
}

}  // namespace cleave::two_phase_commit
