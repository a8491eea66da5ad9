// A node of two-phase commit. The keys are spread over the nodes. Each node coordinates the
// transactions that its clients ask for, and takes part in those that need its keys.
//
// Invariant: a node says nothing, neither to clients nor to other nodes, before everything that it
// did until then is on its disk. So nobody ever depends on something that a crash can undo.
#pragma once

#include <deque>
#include <list>

#include "targets/embedded/journal.h"
#include "targets/two-phase-commit/memory.h"

namespace cleave::two_phase_commit {

class Node : public embedded::Protocol {
 public:
  /// Throws Value::exception if the records make no sense.
  Node(const embedded::NodeOptions& options, const std::vector<std::string>& records, int64_t now);

  void Submit(uint64_t request, const embedded::Operation& operation, int64_t now) override;
  void Receive(embedded::Message message, int64_t now) override;
  void Tick(int64_t now) override;
  int64_t Deadline() const override { return next_round_; }
  void Written(uint64_t sequence) override { journal_.Written(sequence); }

  std::vector<embedded::Message> TakeMessages() override { return {}; }
  std::optional<embedded::Write> TakeWrite() override { return journal_.Take(); }
  std::vector<embedded::Response> TakeResponses() override;
  std::vector<std::string> TakeNotes() override { return std::exchange(notes_, {}); }
  Value Status() const override;
  Answer Dump() const override;

 private:
  /// An operation whose keys are all on one node. That node runs it alone.
  struct Forwarded {
    uint64_t request;
    NodeId owner;
    Value command;
    int64_t deadline;
  };
  /// A transaction that this node coordinates.
  struct Undecided {
    Value command;
    std::map<NodeId, Value> parts;
    Votes votes;
    std::vector<uint64_t> requests;  // more than one if the client repeated it
    int64_t give_up = 0;
    int64_t deadline = 0;  // for a sign of life of the owner that was asked last
  };
  /// What waits until its keys are free: an operation, or a part that is to be prepared.
  struct Waiting {
    Id from;
    bool prepare;
    Value command;
    std::vector<std::string> keys;
    int64_t deadline;
  };
  struct LateResponse {
    uint64_t record;  // the last one that must be durable first
    embedded::Response response;
  };

  // node.cc
  void Now(int64_t now);
  bool Silent(NodeId node) const;
  void Handle(NodeId from, const Value& message);
  void Forward(uint64_t request, NodeId owner, const Value& command);
  void OnRan(uint64_t number, const Value& message);
  void ForwardAgain();
  Answer Change(const Value& record);
  void Send(NodeId to, const Value& message, bool once = false);
  void Respond(uint64_t request, Answer answer);
  void Progress();

  // coordinator.cc
  void Coordinate(uint64_t request, const Value& command, std::map<NodeId, Value> parts);
  void AskNext(uint64_t number);
  void OnVote(NodeId from, uint64_t number, const Value& vote);
  void OnQueued(uint64_t number);
  void Decide(uint64_t number);
  void Abort(uint64_t number, const Answer& reason);
  void Tell(NodeId to, uint64_t number, const char* decision);
  void OnDone(NodeId from, uint64_t number);
  void TryAgain(uint64_t number);
  NodeId Missing(const Undecided& undecided) const;
  void ExpireUndecided();
  void TellAgain();

  // participant.cc
  void Enter(const Id& from, bool prepare, const Value& command);
  void ServeWaiting();
  void Run(const Waiting& waiting);
  void Prepare(const Waiting& waiting);
  void Vote(const Id& id);
  void OnDecision(const Id& id, const std::string& decision);
  void Finish(const Id& id, bool commit);
  Value Block(const Id& id, const Prepared& prepared) const;
  void ExpireWaiting();
  Answer WhyNot(const Waiting& waiting) const;
  void AskAgain();

  const embedded::NodeOptions options_;
  const int64_t patience_;  // with locked keys, and with silent coordinators
  int64_t now_;
  std::vector<int64_t> heard_;  // when each node last said something
  int64_t next_round_ = 0;      // when to repeat what may have been lost
  embedded::Journal journal_;
  Memory memory_;
  uint64_t last_record_ = 0;
  uint64_t records_;  // since the last snapshot
  uint64_t snapshot_bytes_ = 0;
  uint64_t next_number_;
  std::map<uint64_t, Forwarded> forwarded_;
  std::map<uint64_t, Undecided> undecided_;
  std::list<Waiting> waiting_;  // the oldest first
  std::deque<Value> to_self_;
  std::deque<LateResponse> responses_;
  std::vector<std::string> notes_;
};

}  // namespace cleave::two_phase_commit
