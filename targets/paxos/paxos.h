// Multi-Paxos: the nodes choose a command for each slot of a log, and a leader proposes them.
//
// A ballot is a leader's number. Phase 1 happens once for all slots: a candidate asks a majority to
// promise that it refuses lower ballots, and learns what these nodes have accepted. Phase 2 happens
// for each slot: a command is chosen once a majority has accepted it under the same ballot.
// Invariant: once a command is chosen for a slot, no leader of a higher ballot proposes another.
//
// The algorithm is from Lamport, "Paxos Made Simple" (2001).
#pragma once

#include <deque>
#include <map>
#include <set>

#include "harness/base/random.h"
#include "targets/embedded/journal.h"
#include "targets/embedded/replica/consensus.h"
#include "targets/paxos/bugs.h"
#include "targets/paxos/message.h"

namespace cleave::paxos {

class Paxos : public Consensus {
 public:
  /// Throws when a record makes no sense.
  Paxos(const NodeOptions& options, const std::vector<std::string>& records, int64_t now);

  void Tick(int64_t now) override;
  int64_t Deadline() const override { return due_; }
  void Receive(embedded::Message message, int64_t now) override;
  void Written(uint64_t sequence) override;

  NodeId leader() const override { return leader_; }
  NodeId self() const override { return options_.self; }
  uint64_t term() const override { return promised_; }
  std::optional<Entry> Propose(std::string command) override;
  void Read(uint64_t read) override;
  void Compact(std::shared_ptr<const Snapshot> snapshot, uint64_t keep_after) override;

  std::vector<embedded::Message> TakeMessages() override;
  std::optional<Write> TakeWrite() override { return journal_.Take(); }
  std::shared_ptr<const Snapshot> TakeInstalled() override {
    return std::exchange(installed_, nullptr);
  }
  std::vector<Entry> TakeCommitted() override;
  std::vector<ConfirmedRead> TakeReads() override { return std::exchange(confirmed_, {}); }
  std::vector<uint64_t> TakeFailedReads() override { return std::exchange(failed_reads_, {}); }
  std::vector<std::string> TakeNotes() override { return std::exchange(notes_, {}); }

  Value Status() const override;
  const Snapshot* snapshot() const override { return snapshot_.get(); }

 private:
  using Slots = std::map<uint64_t, Proposal>;
  enum class Role : uint8_t { kFollower, kAsking, kPreparing, kLeader };
  /// What the leader knows of a node.
  struct Peer {
    uint64_t next = 1;          // the next slot to send
    uint64_t received = 0;      // it has everything up to this slot
    uint64_t accepted = 0;      // and up to this one on its disk
    std::set<uint64_t> beyond;  // slots after a gap that it has on its disk
    uint64_t round = 0;         // the newest heartbeat that it has answered
    uint64_t check_round = 0;   // once it has answered this heartbeat,
    uint64_t check_next = 0;    // it must have received everything before this slot
    int64_t snapshot_until = 0;
  };
  struct PendingRead {
    uint64_t read, index, round;
  };
  struct Unsaved {
    uint64_t record, held;
  };

  // Phase 1: prepare.cc.
  void ResetTimer();
  void Campaign(Role role, MessageType question);
  void Ask();
  void Prepare();
  void Lead();
  void StepDown();
  bool Helps(const Message& candidate) const;
  uint32_t Living() const;
  uint32_t Quorum() const;
  bool HasHelp() const;
  void OnAsk(const Message& message);
  void OnConsent(const Message& message);
  void OnPrepare(const Message& message);
  void OnPromise(Message message);

  // Phase 2, the leader's part: propose.cc.
  void Heartbeat();
  void Replicate(NodeId id);
  void SendSnapshot(NodeId id);
  void OnAccepted(const Message& message);
  void OnRefused(const Message& message);
  void Choose();
  uint64_t ConfirmedRound() const;
  void ConfirmReads();

  // Phase 2, everybody's part: accept.cc.
  void Promise(uint64_t ballot);
  void Follow(const Message& message);
  void Accept(std::vector<Proposal> proposals);
  void Extend();
  void OnAccept(Message message);
  void OnSnapshot(const Message& message);
  Record Remember(std::vector<Proposal> accepted) const;
  void Save(std::vector<Proposal> accepted);
  void Rewrite();

  Message Make(MessageType type, NodeId to) const;
  static embedded::Message Coded(const Message& m) { return {m.from, m.to, false, Encode(m)}; }
  void Send(const Message& m) { messages_.push_back(Coded(m)); }
  void Note(std::string text) { notes_.push_back(std::move(text)); }

  const NodeOptions options_;
  Random random_;
  int64_t now_;

  // What the node remembers. Proposals up to `dropped_` are only in the snapshot.
  uint64_t promised_ = 0;  // the highest ballot that the node has promised or follows
  uint64_t chosen_ = 0;    // up to this slot the node knows what was chosen
  uint64_t dropped_ = 0;
  Slots slots_;
  std::shared_ptr<const Snapshot> snapshot_;

  // Up to `held_` every slot is chosen, or accepted under the ballot `promised_`; up to `stable_`
  // this is also on the disk.
  uint64_t held_ = 0, stable_ = 0;
  std::deque<Unsaved> unsaved_;
  Journal journal_;

  Role role_ = Role::kFollower;
  NodeId leader_ = kNobody;
  uint64_t highest_ = 0;  // ballot that the node has heard of
  int64_t due_ = 0;       // the leader's next heartbeat, or when another node asks for the lead
  int64_t heard_leader_ = 0;
  std::vector<int64_t> heard_;  // when each node last answered, or led
  std::vector<bool> helpers_;   // of this node as a candidate
  Slots found_;                 // by a candidate: for each slot the proposal of the highest ballot

  std::vector<Peer> peers_;
  uint64_t inherited_ = 0;   // the last slot that this leader found in phase 1
  uint64_t round_ = 0;       // the number of the last heartbeat, or of the last request for help
  bool reads_wait_ = false;  // for a heartbeat that was not sent yet
  std::vector<PendingRead> reads_;

  uint64_t applied_ = 0;  // the last slot that TakeCommitted returned
  std::shared_ptr<const Snapshot> installed_;
  std::vector<ConfirmedRead> confirmed_;
  std::vector<uint64_t> failed_reads_;
  std::vector<embedded::Message> messages_;
  std::vector<std::string> notes_;
};

/// How many slots the leader may send beyond the last one that a node has confirmed. A candidate
/// that lacks more than this gets no help, because the promises would be large.
inline constexpr uint64_t kWindow = 4096;

}  // namespace cleave::paxos
