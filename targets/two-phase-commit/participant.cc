// An owner of keys: runs what needs no other node, and prepares parts of transactions.
#include "harness/base/duration.h"
#include "targets/two-phase-commit/bugs.h"
#include "targets/two-phase-commit/node.h"

namespace cleave::two_phase_commit {
void Node::Enter(const Id& from, bool prepare, const Value& command) {
  const auto same = [&](const Waiting& waiting) { return waiting.from == from; };
  if (std::any_of(waiting_.begin(), waiting_.end(), same)) return;
  waiting_.push_back({from, prepare, command, KeysOf(command), now_ + patience_});
  ServeWaiting();
}

/// Serves each request whose keys are free, unless an older one waits for the same keys.
void Node::ServeWaiting() {
  std::set<std::string> wanted;
  for (auto it = waiting_.begin(); it != waiting_.end();) {
    const bool free = std::none_of(it->keys.begin(), it->keys.end(), [&](const std::string& key) {
      return memory_.locks.contains(key) || wanted.contains(key);
    });
    if (!free) {
      wanted.insert(it->keys.begin(), it->keys.end());
      ++it;
      continue;
    }
    const Waiting next = std::move(*it);
    it = waiting_.erase(it);
    next.prepare ? Prepare(next) : Run(next);
  }
}

void Node::Run(const Waiting& waiting) {
  const Value& command = waiting.command;
  const Answer answer = OnlyReads(command) ? memory_.values.ApplyParsed(0, command)
                                           : Change({{"f", "run"}, {"command", command}});
  Send(waiting.from.first, {{"f", "ran"},
                            {"number", waiting.from.second},
                            {"status", answer.status},
                            {"body", answer.body}});
}

/// Even a part that only reads goes to the disk. If a crash released its keys, another transaction
/// could change them before the next owner is asked, and the reads would not fit together.
void Node::Prepare(const Waiting& waiting) {
  const Value record = {{"f", "prepare"}, {"id", waiting.from}, {"part", waiting.command}};
  // Bug prepare-not-persisted: only the memory has the part until its coordinator has decided.
  if (options_.bug == kPrepareNotPersisted) {
    memory_.Apply(record);
  } else {
    Change(record);
  }
  memory_.prepared.at(waiting.from).heard = now_;
  Vote(waiting.from);
}

void Node::Vote(const Id& id) {
  const embedded::Effects effects = memory_.values.Try(memory_.prepared.at(id).part);
  Value vote = {{"ok", true}, {"ops", effects.operations}};
  if (effects.refusal) vote = Value::parse(effects.refusal->body);
  Send(id.first, {{"f", "vote"}, {"number", id.second}, {"vote", std::move(vote)}});
}

void Node::OnDecision(const Id& id, const std::string& decision) {
  const auto found = memory_.prepared.find(id);
  const bool known = found != memory_.prepared.end();
  if (decision == "wait") {
    if (known) found->second.heard = now_;
    return;
  }
  const bool commit = decision == "commit";
  if (known) {
    Finish(id, commit);
  } else {
    std::erase_if(waiting_, [&](const Waiting& w) { return w.prepare && w.from == id; });
  }
  // If this node does not know the transaction, it has finished it before.
  if (commit) Send(id.first, {{"f", "done"}, {"number", id.second}});
  ServeWaiting();
}

void Node::Finish(const Id& id, bool commit) {
  const Prepared& prepared = memory_.prepared.at(id);
  Value record = {{"f", "finish"}, {"id", id}, {"commit", commit}};
  if (now_ - prepared.heard >= patience_) {
    record["block"] = Block(id, prepared);
    notes_.push_back(std::string(commit ? "commits" : "aborts") +
                     ", so keys are free again after " +
                     FormatDuration((now_ - prepared.heard) * 1'000'000) + ": " +
                     record["block"]["keys"].dump());
  }
  if (options_.bug == kPrepareNotPersisted) {
    Change({{"f", "prepare"}, {"id", id}, {"part", Value(prepared.part)}});
  }
  Change(record);
}

Value Node::Block(const Id& id, const Prepared& prepared) const {
  const std::vector<std::string> keys = KeysOf(prepared.part);
  return {{"keys", std::set<std::string>(keys.begin(), keys.end())},
          {"coordinator", options_.names[id.first]},
          {"ms", now_ - prepared.heard}};
}

void Node::ExpireWaiting() {
  std::erase_if(waiting_, [&](const Waiting& waiting) {
    if (now_ < waiting.deadline) {
      const auto& [coordinator, number] = waiting.from;
      if (waiting.prepare) Send(coordinator, {{"f", "queued"}, {"number", number}});
      return false;
    }
    const Answer answer = WhyNot(waiting);
    Send(waiting.from.first, {{"f", waiting.prepare ? "refuse" : "ran"},
                              {"number", waiting.from.second},
                              {"status", answer.status},
                              {"body", answer.body}});
    return true;
  });
  ServeWaiting();
}

Answer Node::WhyNot(const Waiting& waiting) const {
  for (const std::string& key : waiting.keys) {
    const auto lock = memory_.locks.find(key);
    if (lock == memory_.locks.end()) continue;
    const Prepared& prepared = memory_.prepared.at(lock->second);
    if (!prepared.blocked) continue;
    const std::string text = "the key " + key +
                             " is blocked: " + options_.names[lock->second.first] +
                             ", which coordinates its transaction, has been silent for " +
                             FormatDuration((now_ - prepared.heard) * 1'000'000);
    return embedded::ErrorAnswer(503, "blocked", text, true);
  }
  return embedded::ErrorAnswer(503, "busy", "other transactions need the same keys", true);
}

/// Repeats the votes that brought no decision. A node that has voted must not decide by itself,
/// however long that takes.
void Node::AskAgain() {
  std::vector<Id> alone;
  for (auto& [id, prepared] : memory_.prepared) {
    if (now_ - prepared.heard >= options_.patience) Vote(id);
    if (prepared.blocked || now_ - prepared.heard < patience_) continue;
    prepared.blocked = true;
    notes_.push_back(
        "WARNING keys are blocked, because " + options_.names[id.first] +
        ", which coordinates the transaction, is silent: " + Block(id, prepared).at("keys").dump());
    // Bug commits-alone: it does not wait any longer.
    if (options_.bug == kCommitsAlone) alone.push_back(id);
  }
  for (const Id& id : alone) OnDecision(id, "commit");
}

}  // namespace cleave::two_phase_commit
