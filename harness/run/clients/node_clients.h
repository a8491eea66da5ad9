// The one way to send a request to a certain node. Each node has a pool of clients, which grows
// with the number of requests that are open at once. Each client is a process of its own, so this
// works beside the runner's threads. Outcomes and timeouts follow the runner's rules.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "harness/run/run_part.h"
#include "harness/run/runner.h"

namespace cleave {

/// A recorded request is in the history. The parts and the StoreView get its events, but the
/// workload does not.
enum class Recorded : bool { kNo, kYes };

struct NodeRequest {
  Node* node = nullptr;
  Op op;
  Completion done = {};
};
using NodeRequests = std::vector<NodeRequest>;

class NodeClients {
 public:
  struct Config {
    ClientOpener open;
    std::vector<Node*> nodes = {};  // that take requests
    /// Nanoseconds. A request may lengthen it with Op::timeout, or shorten it with Op::patience.
    int64_t timeout = 5 * kSecond;
    int width = 1;  // how many requests AskEach has open on a node
    /// It keeps the history, and gives up its clients between two Runs. Outside a test it is null:
    /// nothing is recorded then, and an EnvironmentError is only a failed request.
    Runner* runner = nullptr;
    std::function<void(const Event&, const Node& asked)> observe = nullptr;  // recorded events
  };

  /// It must outlive its requests.
  explicit NodeClients(Config config) : config_(std::move(config)) {}

  const std::vector<Node*>& nodes() const { return config_.nodes; }
  int width() const { return config_.width; }

  /// Any number of calls may be open. Use Spawn for a request that nobody waits for. Throws a
  /// client's EnvironmentError, and what the journal throws.
  asio::awaitable<Completion> Ask(Node& node, Op op, Recorded recorded = Recorded::kNo);
  /// Sends all at once, in their order, and returns them when each is `done`.
  asio::awaitable<NodeRequests> AskAll(NodeRequests requests, Recorded recorded = Recorded::kNo);
  /// Sends each read to each node, for `time` nanoseconds at most, and returns those that were ok.
  /// A node that keeps failing is left alone, because it may be a follower.
  asio::awaitable<NodeRequests> AskEach(std::vector<Node*> nodes, std::vector<Op> reads,
                                        int64_t time, Recorded recorded = Recorded::kNo);

  /// Adds clients until the node has `count` idle ones. A client connects at its first request, so
  /// each new one sends `read`, unrecorded. Requests meanwhile do not get the idle ones.
  asio::awaitable<void> Connect(Node& node, size_t count, Op read);
  /// Closes the node's idle clients. A test does that whenever the node's server starts.
  void Close(const Node& node) { idle_.erase(&node); }
  /// Closes all idle clients, also the runner's. Call it only between two Runs.
  void Close();
  /// Cancels the open requests, which stay open in the history. All later requests fail.
  void End();

 private:
  struct Call;
  struct Sweep;

  ProcessClient TakeIdle(const Node& node);
  void Record(Event event, const Node& node, int32_t process) const;
  asio::awaitable<void> Complete(std::shared_ptr<NodeRequest> request, Recorded recorded);
  asio::awaitable<void> ReadOn(Node& node, std::shared_ptr<Sweep> sweep);

  const Config config_;
  std::map<const Node*, std::deque<ProcessClient>> idle_;  // the last one is used next
  std::set<std::shared_ptr<Call>> open_;
  bool ended_ = false;
};

}  // namespace cleave
