// A primary orders the commands and sends them to its backups. A command counts once the primary
// and every backup have it on disk. So each of them can be the next primary.
//
// The view (view.h) says who is the primary and who is a backup. These rules keep what counts:
// - The next view's primary is a member of this view. So are the others, or they have everything
//   that counts, and from the moment at which the primary asks for their admission a command counts
//   only if they have it, too.
// - A node ignores messages of older views. It acts in a view once that is on its disk. So when one
//   member is in a later view, no command can count in the old one any more.
// - A backup brings its log in line with the primary's. Only commands that do not count can differ.
//
// The scheme is PacificA (Lin et al., 2008).
#pragma once

#include "harness/base/random.h"
#include "targets/embedded/replica/consensus.h"
#include "targets/primary-backup/bugs.h"
#include "targets/primary-backup/view.h"

namespace cleave::primary_backup {

/// What a node finds on its disk.
struct Recovered {
  raft::Recovered agreement;
  raft::Recovered log;  // only its snapshot and its log are used
  View view;
};

class PrimaryBackup : public Consensus {
 public:
  PrimaryBackup(const NodeOptions& options, Recovered recovered, int64_t now);

  void Tick(int64_t now) override;
  int64_t Deadline() const override;
  void Receive(Message message, int64_t now) override;
  void Written(uint64_t sequence) override;

  NodeId leader() const override { return leader_; }
  NodeId self() const override { return options_.self; }
  uint64_t term() const override { return view_.since; }
  std::optional<Entry> Propose(std::string command) override;
  void Read(uint64_t read) override;
  void Compact(std::shared_ptr<const Snapshot> snapshot, uint64_t keep_after) override;

  std::vector<Message> TakeMessages() override;
  std::optional<Write> TakeWrite() override;
  std::shared_ptr<const Snapshot> TakeInstalled() override {
    return std::exchange(installed_, nullptr);
  }
  std::vector<Entry> TakeCommitted() override;
  std::vector<ConfirmedRead> TakeReads() override { return std::exchange(confirmed_, {}); }
  std::vector<uint64_t> TakeFailedReads() override { return std::exchange(failed_reads_, {}); }
  std::vector<std::string> TakeNotes() override;
  Value Status() const override;
  const Snapshot* snapshot() const override { return snapshot_.get(); }

 private:
  struct Peer : raft::Progress {
    int64_t moved = 0;  // when it last had everything, or more than before
  };
  struct PendingRead {
    uint64_t read, index, round;
  };
  struct Mark {
    uint64_t record, index;
  };

  // Views: views.cc.
  void Adopt(View view);
  void Lead(bool anew);
  void Follow();
  void TakeOver();
  void WatchBackups();
  bool Admissible(NodeId node) const;
  void Ask(const View& view);
  void StartOver();
  void ResetPatience();
  /// Whether the view is on disk. Before that this node promises nothing in it.
  bool Acts() const { return journal_.durable() >= view_record_; }

  // The primary's side of replication: primary.cc.
  void Heartbeat();
  void Replicate(NodeId node);
  void Send(NodeId node, raft::Message message);
  void HandleReply(const raft::Message& message);
  void Commit();
  uint64_t ConfirmedRound() const;
  void ConfirmReads();

  // The backup's side: backup.cc.
  void ReceiveLog(const Message& message, Decoder in);
  void Append(raft::Message message);
  void Accept(std::vector<Entry> entries);
  void Refuse(const raft::Message& message);
  void Install(raft::Message message);
  void Promise(const raft::Message& message) { journal_.SendOnceDurable(Coded(message)); }

  void Truncate(uint64_t index);
  void Rewrite();
  std::string ViewRecord() const;
  raft::Message Make(raft::MessageType type, NodeId to) const;
  Message Coded(const raft::Message& message) const;
  void Note(std::string text) { notes_.push_back(std::move(text)); }

  const NodeOptions options_;
  const bool asynchronous_;
  const uint64_t life_;
  Random random_;
  int64_t now_;
  Agreement agreement_;
  Journal journal_;

  View view_;                   // the newest that this node knows
  uint64_t view_record_ = 0;    // the record that holds it
  NodeId leader_ = kNobody;     // the view's primary while it is heard
  int64_t patience_until_ = 0;  // then a backup would like to take over

  Log log_;
  std::shared_ptr<const Snapshot> snapshot_, installed_;
  uint64_t commit_ = 0, applied_ = 0;
  uint64_t stable_ = 0;     // the entries up to here are on disk
  uint64_t unwritten_ = 1;  // the entries from here on are in no record yet
  std::deque<Mark> marks_;  // which records hold the log up to where

  // Of the primary.
  std::vector<Peer> peers_;
  std::set<NodeId> needed_;  // the members, and all that this node asked to make members
  int64_t heartbeat_due_ = 0, ask_due_ = 0;
  uint64_t inherited_ = 0;  // everything that counted under earlier primaries is up to here
  uint64_t round_ = 0;
  bool reads_waiting_ = false;  // a pending read needs a round that has not begun
  std::vector<PendingRead> pending_reads_;

  std::vector<ConfirmedRead> confirmed_;
  std::vector<uint64_t> failed_reads_;
  std::vector<Message> messages_;
  std::vector<std::string> notes_;
};

}  // namespace cleave::primary_backup
