// The requests of a storm of leaders. Nearly every key is written only once, so no write hides a
// loss. The run's checkers judge the responses.
#pragma once

#include "harness/run/fault.h"
#include "nemesis/leaders/majorities.h"
#include "nemesis/leaders/stage.h"
#include "nemesis/leaders/work.h"

namespace cleave {

class StormLoad {
 public:
  /// Counts the responses to some requests as they come.
  struct Batch {
    int open = 0, written = 0, read = 0, refused = 0;
  };
  using SharedBatch = std::shared_ptr<Batch>;
  /// The final reads cover only a sample of a flood or a tail, because each node must answer them.
  /// Each of the next leaders reads a tail of one entry, which a sample would miss.
  enum class Purpose : uint8_t { kCommit, kBulk, kLoneTail };

  /// `election` is the current estimate of the store's election timeout.
  StormLoad(FaultContext& context, StormWork& work, const StormTime& election)
      : context_(context), stage_(*context.leader_storm), work_(work), election_(election) {}

  /// These make the requests. Reads go to recent keys, old ones, deleted ones, and those of tails.
  std::vector<Op> Writes(int count) const;
  std::vector<Op> Reads(int count, Random& random) const;
  std::vector<Op> ReadOfNewest() const;
  std::vector<Op> DeletesOfOldKeys(Random& random) const;
  /// No key gets a third value. Empty if the store refuses a second one.
  std::vector<Op> OverwritesOfOldKeys(Random& random);
  /// Reads the keys that were overwritten, or whose writes were refused, since the node last got
  /// these reads. A random sample would miss them.
  std::vector<Op> ReadsOfChanges(int node);

  /// Sends the requests at once.
  SharedBatch Send(int node, std::vector<Op> ops, Purpose purpose = Purpose::kCommit);
  /// Also waits for their responses, for some election timeouts. Returns the acknowledged writes.
  asio::awaitable<int> Ask(int node, std::vector<Op> ops, Purpose purpose = Purpose::kCommit);
  /// Opens connections in the background, so that so many requests need not wait for theirs.
  void Connect(int node, int count);

  /// Reads the newest write on each node all the time, so that a new leader gets that read first.
  /// Returns the first node that then acknowledges a write, or -1 once `gives_up` holds.
  asio::awaitable<int> AwaitService(NodeGroup group, std::function<bool()> gives_up);

  /// Writes so many new keys through `server` that each shard gets some. It reads those that fail
  /// through all `nodes`, again and again. Returns whether each key was served before `gives_up`.
  asio::awaitable<bool> AwaitAllKeys(int server, NodeGroup nodes, std::function<bool()> gives_up);

  size_t acknowledged() const { return written_.size(); }

 private:
  struct Poll;
  struct Sample;
  /// The node itself, or a router if it takes no requests.
  Node& EntryFor(int node) const;
  asio::awaitable<Completion> Request(int node, Op op, Purpose purpose);
  asio::awaitable<void> Count(int node, Op op, Purpose purpose, SharedBatch batch);
  asio::awaitable<void> Probe(int node, std::shared_ptr<Poll> poll);
  asio::awaitable<void> ServeKeys(int server, std::shared_ptr<Sample> sample);

  FaultContext& context_;
  const LeaderStormStage& stage_;
  StormWork& work_;
  const StormTime& election_;
  std::vector<std::string> written_, deleted_, doubtful_, lone_tails_;  // keys, the oldest first
  std::map<std::string, Json> first_values_;  // by key; null once it is overwritten
  std::vector<std::string> changes_;          // keys; see ReadsOfChanges
  std::map<int, size_t> changes_read_;        // by node
  std::set<std::string> read_at_end_;
  int64_t bulk_ = 0;
};

}  // namespace cleave
