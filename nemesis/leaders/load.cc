// See load.h.
#include "nemesis/leaders/load.h"

#include "harness/run/clients/node_clients.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

constexpr size_t kRecentKeysOfStorm = 60, kDeletesOfAbsence = 4, kRecentLoneTails = 2;

Op ReadOfOneOfLast(size_t count, const std::vector<std::string>& keys, Random& random) {
  const size_t age = random.Below(std::min(count, keys.size()));
  return MakeOp("read", nullptr, keys[keys.size() - 1 - age]);
}

}  // namespace

struct StormLoad::Poll {
  struct OfNode {
    int open = 0, probes = 0;
    StormClock::time_point asked = {}, may_write = {};
  };
  std::map<int, OfNode> nodes = {};
  StormClock::time_point began = StormClock::now();
  int server = -1;
  bool over = false;
};

struct StormLoad::Sample {
  /// They all miss a third of the store's keys once in 650 times.
  static constexpr int kKeys = 16;

  std::vector<int> nodes;
  int unwritten = kKeys, unserved = kKeys;
  size_t reads = 0;
  bool over = false;
};

std::vector<Op> StormLoad::Writes(int count) const {
  std::vector<Op> ops(std::min(count, stage_.width));
  std::ranges::generate(ops, stage_.workload.write_once);
  return ops;
}

std::vector<Op> StormLoad::Reads(int count, Random& random) const {
  if (written_.empty()) return {};
  std::vector<Op> ops = {ReadOfOneOfLast(written_.size(), written_, random)};
  if (count > 1 && !deleted_.empty()) {
    ops.push_back(ReadOfOneOfLast(kDeletesOfAbsence, deleted_, random));
  }
  for (size_t age = 1; age <= std::min(kRecentLoneTails, lone_tails_.size()); ++age) {
    ops.push_back(MakeOp("read", nullptr, lone_tails_[lone_tails_.size() - age]));
  }
  for (int i = 0; i < count && std::ssize(ops) < stage_.width; ++i) {
    const std::vector<std::string>& keys = i % 6 == 2 && !doubtful_.empty() ? doubtful_ : written_;
    ops.push_back(ReadOfOneOfLast(i % 4 == 3 ? keys.size() : kRecentKeysOfStorm, keys, random));
  }
  return ops;
}

std::vector<Op> StormLoad::ReadOfNewest() const {
  if (written_.empty()) return {};
  return {MakeOp("read", nullptr, written_.back())};
}

std::vector<Op> StormLoad::DeletesOfOldKeys(Random& random) const {
  std::vector<Op> ops;
  if (!std::ranges::contains(stage_.workload.functions, "delete")) return ops;
  std::set<std::string> keys;
  for (size_t i = 0; i < std::min(kDeletesOfAbsence, written_.size() / 2); ++i) {
    const std::string& key = written_[random.Below(written_.size() / 2)];
    if (keys.insert(key).second) ops.push_back(MakeOp("delete", nullptr, key));
  }
  return ops;
}

std::vector<Op> StormLoad::OverwritesOfOldKeys(Random& random) {
  constexpr int kOverwrites = 6;
  std::vector<Op> ops;
  if (written_.empty() || !context_.target.Traits().writes_replace) return ops;
  for (int i = 0; i < std::min(kOverwrites, stage_.width); ++i) {
    // The absent node has an old key in its snapshot, and a recent one in its log.
    const size_t among = i % 2 == 0 ? written_.size() : kRecentKeysOfStorm;
    Op write = stage_.workload.write_once();
    write.key = ReadOfOneOfLast(among, written_, random).key;
    const std::string key = write.key;
    Json& first = first_values_.at(key);
    if (first.is_null() || first == write.value) continue;
    first = nullptr;
    changes_.push_back(key);
    ops.push_back(std::move(write));
  }
  return ops;
}

std::vector<Op> StormLoad::ReadsOfChanges(int node) {
  constexpr int kMostReads = 16;
  const size_t unread = changes_.size() - std::exchange(changes_read_[node], changes_.size());
  const size_t count = std::min<size_t>(unread, std::min(kMostReads, stage_.width));
  std::vector<Op> ops;
  for (size_t age = 1; age <= count; ++age) {
    ops.push_back(MakeOp("read", nullptr, changes_[changes_.size() - age]));
  }
  return ops;
}

Node& StormLoad::EntryFor(int node) const {
  Node* const own = context_.cluster.nodes()[node].get();
  const std::vector<Node*>& entries = context_.node_clients->nodes();
  return std::ranges::contains(entries, own) ? *own : *entries[node % entries.size()];
}

asio::awaitable<Completion> StormLoad::Request(int node, Op op, Purpose purpose) {
  constexpr int64_t kBulkPerFinalRead = 25;
  // A leader may acknowledge a write after the election that has overwritten it.
  op.timeout = std::min<StormTime>(10 * election_, 10s).count();
  if (purpose == Purpose::kLoneTail) lone_tails_.push_back(op.key);
  Node& asked = EntryFor(node);
  Completion done = co_await context_.node_clients->Ask(asked, op, Recorded::kYes);
  if (done.outcome == Outcome::kFail) co_return done;
  const std::string key = op.key;
  const bool reads = op.f == "read";
  auto& keys = op.f == "delete" ? deleted_ : done.outcome == Outcome::kOk ? written_ : doubtful_;
  if (!reads) keys.push_back(key);
  if (op.f == "write" && done.outcome == Outcome::kOk) first_values_.emplace(key, op.value);
  // Only the final reads tell whether a missing write was lost or late.
  const bool wanted =
      reads ? done.value.is_null() : purpose != Purpose::kBulk || ++bulk_ % kBulkPerFinalRead == 0;
  if (wanted && read_at_end_.insert(key).second) stage_.workload.read_at_end(key);
  co_return done;
}

asio::awaitable<void> StormLoad::Count(int node, Op op, Purpose purpose, SharedBatch batch) {
  const Completion done = co_await Request(node, op, purpose);
  --batch->open;
  // A deposed leader may call a write refused that is in a log. A log keeps the first of a tail.
  constexpr int kRefusalsRead = 2;
  if (done.outcome == Outcome::kFail && op.f == "write" && ++batch->refused <= kRefusalsRead) {
    changes_.push_back(op.key);
  }
  batch->written += done.outcome == Outcome::kOk && op.f == "write";
  batch->read += done.outcome == Outcome::kOk && op.f == "read";
}

StormLoad::SharedBatch StormLoad::Send(int node, std::vector<Op> ops, Purpose purpose) {
  if (work_.over()) ops.clear();
  auto batch = std::make_shared<Batch>(Batch{static_cast<int>(ops.size())});
  for (Op& op : ops) work_.Begin(Count(node, std::move(op), purpose, batch));
  return batch;
}

asio::awaitable<int> StormLoad::Ask(int node, std::vector<Op> ops, Purpose purpose) {
  const SharedBatch batch = Send(node, std::move(ops), purpose);
  const std::function<bool()> done = [&batch] { return batch->open == 0; };
  const StormTime most = purpose == Purpose::kBulk ? 10s : 2 * election_;
  co_await work_.Wait(most, done);
  co_return batch->written;
}

void StormLoad::Connect(int node, int count) {
  if (work_.over() || written_.empty()) return;
  work_.Begin(context_.node_clients->Connect(EntryFor(node), std::min(count, stage_.width),
                                             ReadOfNewest()[0]));
}

asio::awaitable<void> StormLoad::Probe(int node, std::shared_ptr<Poll> poll) {
  Poll::OfNode& own = poll->nodes[node];
  // The newest key may be in a shard that these nodes lack, so a long wait tries new keys too.
  constexpr int kTimeoutsForNewestKey = 6;
  const bool late = StormClock::now() - poll->began > kTimeoutsForNewestKey * election_;
  const std::vector<Op> read = late && ++own.probes % 2 == 1 ? std::vector<Op>() : ReadOfNewest();
  Completion done = Succeeded(nullptr);
  if (!read.empty()) done = co_await Request(node, read[0], Purpose::kCommit);
  const bool wanted = poll->server < 0 && !poll->over && StormClock::now() >= own.may_write;
  if (done.outcome == Outcome::kOk && wanted) {
    // A follower may pass the write on to a leader that is gone.
    own.may_write = StormClock::now() + election_;
    const Op write = stage_.workload.write_once();
    done = co_await Request(node, write, Purpose::kBulk);
    own.may_write = StormClock::now() + election_ / 4;
    for (const auto& [member, state] : poll->nodes) {
      const bool answered = done.node.empty() || done.node == EntryFor(node).name()
                                ? member == node
                                : done.node == context_.cluster.nodes()[member]->name();
      if (answered && done.outcome == Outcome::kOk && poll->server < 0) poll->server = member;
    }
  }
  --own.open;
}

asio::awaitable<int> StormLoad::AwaitService(NodeGroup group, std::function<bool()> gives_up) {
  constexpr int kUsuallyOpen = 2, kPollsPerWait = 30;
  const auto poll = std::make_shared<Poll>();
  const std::function<bool()> serves = [&poll] { return poll->server >= 0; };
  for (const auto began = StormClock::now(); !serves() && !work_.over() && !gives_up();) {
    const auto now = StormClock::now();
    for (const int node : group) {
      Poll::OfNode& own = poll->nodes[node];
      const bool hangs = now - own.asked > election_ / 2 && own.open < stage_.width;
      if (own.open >= kUsuallyOpen && !hangs) continue;
      ++own.open;
      own.asked = now;
      work_.Begin(Probe(node, poll));
    }
    const StormTime pause = std::clamp<StormTime>(election_ / 8, 10ms, 50ms);
    co_await work_.Wait(std::max(pause, (now - began) / kPollsPerWait), serves);
  }
  poll->over = true;
  co_return poll->server;
}

asio::awaitable<void> StormLoad::ServeKeys(int server, std::shared_ptr<Sample> sample) {
  while (sample->unwritten > 0 && !sample->over) {
    --sample->unwritten;
    const Op write = stage_.workload.write_once();
    const Op read = MakeOp("read", nullptr, write.key);
    Completion done = co_await Request(server, write, Purpose::kBulk);
    while (done.outcome != Outcome::kOk) {
      co_await Sleep(50ms);
      if (sample->over) co_return;
      const int node = sample->nodes[sample->reads++ % sample->nodes.size()];
      done = co_await Request(node, read, Purpose::kBulk);
    }
    --sample->unserved;
  }
}

asio::awaitable<bool> StormLoad::AwaitAllKeys(int server, NodeGroup nodes,
                                              std::function<bool()> gives_up) {
  if (work_.over()) co_return false;
  const auto sample = std::make_shared<Sample>();
  sample->nodes.assign(nodes.begin(), nodes.end());
  for (int i = 0; i < std::min(Sample::kKeys, stage_.width); ++i) {
    work_.Begin(ServeKeys(server, sample));
  }
  const std::function<bool()> done = [&] { return sample->unserved == 0 || gives_up(); };
  co_await work_.Wait(24h, done);
  sample->over = true;
  co_return sample->unserved == 0;
}

}  // namespace cleave
