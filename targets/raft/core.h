// The consensus core: Raft as a deterministic state machine without I/O and without a clock.
//
// Its inputs are messages, the time, proposals, reads, and the notice that a batch is durable. Its
// outputs are messages, batches to make durable, committed entries and confirmed reads. Invariant:
// a message that promises something (a vote, a matching log) is sent only after the promised state
// is durable.
//
// The algorithm is from Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm"
// (2014). Pre-vote, the leader's step-down and read index follow Ongaro's thesis (2014), sections
// 9.6, 6.2 and 6.4.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/base/random.h"
#include "targets/embedded/replica/consensus.h"
#include "targets/raft/bugs.h"
#include "targets/raft/progress.h"

namespace cleave::raft {

/// All times are in milliseconds.
struct CoreOptions {
  NodeId self = 0;
  uint32_t nodes = 1;
  int64_t election_min = 200;
  int64_t election_max = 400;
  int64_t heartbeat = 40;
  /// A leader steps down when it has not heard from a majority for this long.
  int64_t quorum_timeout = 1000;
  uint64_t seed = 1;
  Bug bug = kNoBug;
  /// Only the bug clock-lease asks it.
  std::function<int64_t()> wall_clock = nullptr;
};
CoreOptions OptionsOf(const NodeOptions& node);

/// The state that must become durable, as one unit, before `messages` may be sent.
struct Batch {
  uint64_t sequence = 0;
  std::optional<HardState> hard_state;
  /// These entries replace the durable log from entries[0].index on.
  std::vector<Entry> entries;
  /// When set, the durable log is written from scratch: it starts after (base_index, base_term) and
  /// contains only `entries`. hard_state is also set then.
  std::shared_ptr<const Snapshot> snapshot;
  uint64_t base_index = 0;
  uint64_t base_term = 0;
  bool sync = true;  // wait until the disk has it
  std::vector<Message> messages;
  /// Whether there is nothing to write, so that the messages may be sent at once.
  bool Clean() const { return !hard_state && entries.empty() && !snapshot; }
};

/// What a restarted node found on its disk.
struct Recovered {
  HardState hard_state;
  std::shared_ptr<const Snapshot> snapshot;  // nullptr: none
  Log log;
};

enum class Role : uint8_t { kFollower, kPreCandidate, kCandidate, kLeader };
const char* RoleName(Role role);

class RaftCore {
 public:
  /// Methods without a `now` use the time of the latest call that had one.
  RaftCore(const CoreOptions& options, Recovered recovered, int64_t now);

  void Tick(int64_t now);
  /// The time at which Tick next has something to do.
  int64_t Deadline() const;
  void Step(Message message, int64_t now);
  /// Returns the new entry with its index and term, or nullopt when this node does not lead.
  std::optional<Entry> Propose(std::string command);
  /// Asks for the index that a linearizable read must have applied. Returns false when this node
  /// does not lead.
  bool Read(uint64_t read);
  /// Takes a snapshot of the applied state, and drops the log's entries up to `keep_after`.
  void Compact(std::shared_ptr<const Snapshot> snapshot, uint64_t keep_after);

  std::vector<Message> TakeMessages();
  /// Returns nullopt when there is nothing to write and no message waits for a write. Make the
  /// batches durable in order, call Persisted(sequence) for each, and only then send its messages.
  std::optional<Batch> TakePersist();
  void Persisted(uint64_t sequence);
  /// The entries committed since the last call, in order. Each entry is returned once.
  std::vector<Entry> TakeCommitted();
  /// A snapshot from the leader, which replaces the state of the state machine. Call this before
  /// TakeCommitted.
  std::shared_ptr<const Snapshot> TakeInstalled() { return std::exchange(installed_, nullptr); }
  std::vector<ConfirmedRead> TakeReads() { return std::exchange(confirmed_, {}); }
  /// Reads that cannot be confirmed because this node no longer leads.
  std::vector<uint64_t> TakeFailedReads() { return std::exchange(failed_reads_, {}); }
  /// What happened, as lines for the server's log.
  std::vector<std::string> TakeNotes() { return std::exchange(notes_, {}); }

  Role role() const { return role_; }
  uint64_t term() const { return hard_.term; }
  const HardState& hard_state() const { return hard_; }
  NodeId leader() const { return leader_; }
  uint64_t commit() const { return commit_; }
  uint64_t stable() const { return stable_; }
  const Log& log() const { return log_; }
  const Snapshot* snapshot() const { return snapshot_.get(); }

 private:
  struct PendingRead {
    uint64_t read;
    uint64_t index;
    uint64_t round;
  };

  // Elections: core_election.cc.
  void ResetElectionTimer();
  void BecomeFollower(uint64_t term, NodeId leader);
  void Campaign(bool pre_vote);
  void BecomeLeader();
  void CheckQuorum();
  bool HeardFromLeader() const;
  bool UpToDate(const Message& request) const;
  void HandleVoteRequest(const Message& message);
  void HandleVoteReply(const Message& message);

  // Replication: core_replication.cc.
  void Heartbeat();
  void Replicate(NodeId peer);
  void Send(NodeId peer, Message message);
  void HandleAppend(Message message);
  void AcceptEntries(std::vector<Entry> entries);
  void RefuseAppend(const Message& message);
  void HandleAppendReply(const Message& message);
  void HandleSnapshot(Message message);
  void MaybeCommit();
  uint64_t ConfirmedRound() const;
  void AckReads();
  bool OwnTermRule() const;
  void AppendEntry(Entry entry);
  void TruncateLog(uint64_t index);

  Message Make(MessageType type, NodeId to) const;
  void Promise(Message message);  // sent when everything up to now is durable
  bool HardStateDurable() const { return !hard_dirty_ && !hard_in_flight_; }
  void Note(std::string text) { notes_.push_back(std::move(text)); }
  uint32_t Majority() const { return options_.nodes / 2 + 1; }

  CoreOptions options_;
  Random random_;
  int64_t now_ = 0;
  HardState hard_;
  Log log_;
  std::shared_ptr<const Snapshot> snapshot_;

  Role role_ = Role::kFollower;
  NodeId leader_ = kNobody;
  int64_t heard_leader_ = 0;
  int64_t election_due_ = 0;
  int64_t heartbeat_due_ = 0;
  std::vector<bool> votes_;
  std::vector<Progress> progress_;
  uint64_t first_own_index_ = 0;  // the index of this leader's no-op entry

  uint64_t commit_ = 0;
  uint64_t applied_ = 0;  // the last index that TakeCommitted returned

  uint64_t round_ = 0;
  bool reads_waiting_ = false;  // a pending read needs a round that has not begun
  int64_t round_began_ = 0;     // these two by the wall clock
  int64_t lease_end_ = 0;
  std::vector<PendingRead> pending_reads_;
  std::vector<ConfirmedRead> confirmed_;
  std::vector<uint64_t> failed_reads_;

  // Durability. The entries in (stable_, LastIndex()] may not be durable yet. The entries from
  // persist_from_ on are in no batch yet.
  uint64_t stable_ = 0;
  uint64_t persist_from_ = 1;
  bool hard_dirty_ = false;
  bool hard_in_flight_ = false;
  bool rewrite_ = false;
  uint64_t sequence_ = 0;
  uint64_t ignore_until_ = 0;  // batches up to this one are outdated by a truncation
  struct InFlight {
    uint64_t sequence;
    uint64_t last_index;  // 0: no entries
    bool hard_state;
  };
  std::vector<InFlight> in_flight_;

  std::vector<Message> messages_;
  std::vector<Message> promises_;
  std::shared_ptr<const Snapshot> installed_;
  std::vector<std::string> notes_;
};

}  // namespace cleave::raft
