// A protocol that keeps the whole store on every node. A consensus orders the commands; the replica
// applies them to its state machine and handles the clients.
//
// Clients may ask any node. A node that does not lead forwards their operations to the leader.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "targets/embedded/replica/consensus.h"
#include "targets/embedded/replica/optimistic.h"

namespace cleave::embedded {

class Replica : public Protocol {
 public:
  /// Throws when the state of the consensus's snapshot cannot be read.
  Replica(const NodeOptions& options, std::unique_ptr<Consensus> consensus, int64_t now);

  void Submit(uint64_t request, const Operation& operation, int64_t now) override;
  void Receive(Message message, int64_t now) override;
  void Tick(int64_t now) override;
  int64_t Deadline() const override;
  void Written(uint64_t sequence) override;

  std::vector<Message> TakeMessages() override;
  std::optional<Write> TakeWrite() override;
  std::vector<Response> TakeResponses() override { return std::exchange(responses_, {}); }
  std::vector<std::string> TakeNotes() override { return consensus_->TakeNotes(); }

  Value Status() const override;
  std::optional<uint64_t> Leads() const override;
  std::string State() const override { return state_.Serialize(); }
  Answer Dump() const override { return {200, state_.Dump({{"position", applied_}})}; }

 private:
  /// Where an operation came from: a client of this node, or a follower that forwarded it.
  struct Origin {
    NodeId node;
    uint64_t request;
    int64_t deadline;
  };
  struct Waiting {
    Origin origin;
    uint64_t term;
  };
  struct WaitingRead {
    Origin origin;
    std::string key;
    Value operations;               // of a transaction; null: a read of `key`
    size_t done = 0;                // how many operations have been answered
    std::optional<uint64_t> index;  // answer when this index is applied; nullopt: not confirmed yet
  };
  struct Forwarded {
    uint64_t request;
    NodeId leader;
    uint64_t term;
    bool read;
    int64_t deadline;
  };

  void Install(const Snapshot& snapshot);
  void ReceiveOnce(const Message& message);
  void Run(const Origin& origin, const Operation& operation);
  void Propose(const Origin& origin, const Operation& operation);
  void Read(WaitingRead read);
  bool ReadOn(WaitingRead& read) const;
  const Value& Look(const std::string& key) const;
  void Forward(uint64_t request, const Operation& operation);
  void Reply(const Origin& origin, Answer answer);
  Answer NoLeader() const;
  void Progress();
  void ApplyCommitted();
  void AnswerReads();
  void FailForwarded();
  void Expire();
  void MaybeSnapshot();

  const NodeOptions options_;
  const std::unique_ptr<Consensus> consensus_;
  StateMachine state_;
  int64_t now_;
  uint64_t applied_ = 0;
  uint64_t applied_term_ = 0;
  uint64_t next_read_ = 1;
  uint64_t next_forward_;
  std::multimap<uint64_t, Waiting> waiting_;  // by log index
  std::map<uint64_t, WaitingRead> reads_;
  UncommittedWrites uncommitted_;  // for bug dirty-read
  std::map<uint64_t, Forwarded> forwarded_;
  std::vector<Message> messages_;
  std::vector<Response> responses_;
};

}  // namespace cleave::embedded
