// See node_clients.h. Requests share their state with the caller, because a caller that is
// cancelled leaves them running.
#include "harness/run/clients/node_clients.h"

#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"

namespace cleave {

struct NodeClients::Call {
  /// Returns when the client has, or when its time and the grace after it are over.
  static asio::awaitable<void> Await(std::shared_ptr<Call> call) {
    const auto take = [call](const std::exception_ptr& error, Completion done) {
      call->error = error;
      if (!error) call->done = std::move(done);
      if (error && !call->cancelled) call->done = Thrown(error);
      call->returned = true;
      call->timer.cancel();
    };
    call->timer.expires_after(std::chrono::nanoseconds(call->sent.deadline - call->sent.time));
    asio::co_spawn(call->timer.get_executor(), call->by.client->Invoke(call->sent),
                   asio::bind_cancellation_slot(call->cancel.slot(), take));
    if (!call->returned) co_await call->timer.async_wait(kAwaitTuple);
    if (call->returned) co_return;
    call->cancelled = true;
    call->cancel.emit(asio::cancellation_type::terminal);
    call->timer.expires_after(std::chrono::nanoseconds(RunnerConfig().grace));
    if (!call->returned) co_await call->timer.async_wait(kAwaitTuple);
  }

  Call(const asio::any_io_executor& executor, ProcessClient client)
      : by(std::move(client)), timer(executor) {}

  ProcessClient by;
  Invocation sent;
  asio::steady_timer timer;
  asio::cancellation_signal cancel;
  Completion done = Unanswered("timeout");
  std::exception_ptr error;
  bool returned = false, cancelled = false;
};

struct NodeClients::Sweep {
  std::vector<Op> reads;
  std::chrono::steady_clock::time_point end;
  Recorded recorded;
  std::map<const Node*, std::deque<const Op*>> left = {};
  NodeRequests answered = {};
};

ProcessClient NodeClients::TakeIdle(const Node& node) {
  std::deque<ProcessClient>& idle = idle_[&node];
  if (idle.empty()) {
    const bool has_runner = config_.runner != nullptr && !ended_;
    return has_runner ? config_.runner->GiveUpClient(node.name()) : ProcessClient();
  }
  ProcessClient client = std::move(idle.back());
  idle.pop_back();
  return client;
}

void NodeClients::Record(Event event, const Node& node, int32_t process) const {
  if (config_.runner == nullptr) return;
  event.process = process;
  if (event.node.empty()) event.node = node.name();
  event.time = config_.runner->Now();
  config_.runner->Append(&event);
  if (config_.observe) config_.observe(event, node);
}

asio::awaitable<Completion> NodeClients::Ask(Node& node, Op op, Recorded recorded) {
  const auto executor = co_await asio::this_coro::executor;
  if (ended_) {
    co_await Sleep(std::chrono::milliseconds(1));  // A caller's loop must not block the run's end.
    co_return Refused("open", "the run is over");
  }
  const auto call = std::make_shared<Call>(executor, TakeIdle(node));
  const int32_t process = call->by.process;
  const int64_t now = config_.runner != nullptr ? config_.runner->Now() : 0;
  call->sent = {op.f, op.value, op.key, process, 0, now, now + TimeoutOf(op, config_.timeout)};
  if (recorded == Recorded::kYes) Record(EventOf(op, nullptr), node, process);
  open_.insert(call);
  try {
    if (!call->by.client) call->by.client = config_.open(node, process);
    co_await Call::Await(call);
  } catch (...) {
    call->error = std::current_exception();
    call->done = call->by.client ? Thrown(call->error) : NotOpened(call->error);
  }
  open_.erase(call);
  Completion done = Decide(op.f, op.value, std::move(call->done));
  if (ended_) co_return done;
  if (recorded == Recorded::kYes) Record(EventOf(op, &done), node, process);
  if (config_.runner != nullptr && IsEnvironmentError(call->error)) {
    std::rethrow_exception(call->error);
  }
  if (done.outcome == Outcome::kInfo) co_return done;  // That ends the process.
  if (call->error || call->cancelled) {
    idle_[&node].emplace_front().process = process;  // Its client may be within a conversation.
  } else {
    idle_[&node].push_back(std::move(call->by));
  }
  co_return done;
}

asio::awaitable<void> NodeClients::Complete(std::shared_ptr<NodeRequest> request,
                                            Recorded recorded) {
  request->done = co_await Ask(*request->node, request->op, recorded);
}

asio::awaitable<NodeRequests> NodeClients::AskAll(NodeRequests requests, Recorded recorded) {
  const auto all = std::make_shared<NodeRequests>(std::move(requests));
  std::vector<asio::awaitable<void>> work;
  for (NodeRequest& request : *all) work.push_back(Complete({all, &request}, recorded));
  co_await AwaitAll(std::move(work));
  co_return std::move(*all);
}

asio::awaitable<void> NodeClients::ReadOn(Node& node, std::shared_ptr<Sweep> sweep) {
  std::deque<const Op*>& left = sweep->left[&node];
  // The first failure may be that of a connection which a fault has broken.
  int failures = 0;
  while (failures < 2 && !left.empty() && std::chrono::steady_clock::now() < sweep->end) {
    const Op* const read = left.front();
    left.pop_front();
    Completion done = co_await Ask(node, *read, sweep->recorded);
    if (StoreAnswered(EventOf(*read, &done))) {
      failures = 0;
      if (done.outcome == Outcome::kOk) sweep->answered.push_back({&node, *read, std::move(done)});
    } else {
      failures += done.error == "timeout" ? 2 : 1;
      left.push_back(read);
    }
  }
}

asio::awaitable<NodeRequests> NodeClients::AskEach(std::vector<Node*> nodes, std::vector<Op> reads,
                                                   int64_t time, Recorded recorded) {
  const auto sweep = std::make_shared<Sweep>(Sweep{std::move(reads), {}, recorded});
  std::vector<asio::awaitable<void>> work;
  for (Node* node : nodes) {
    sweep->end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(time);
    for (const Op& read : sweep->reads) sweep->left[node].push_back(&read);
    for (int i = 0; i < config_.width; ++i) work.push_back(ReadOn(*node, sweep));
    // A single read returns all data, which may keep the store busy for seconds.
    if (sweep->reads.size() == 1) co_await ReadOn(*node, sweep);
    if (sweep->reads.size() == 1) work.clear();
  }
  co_await AwaitAll(std::move(work));
  co_return std::move(sweep->answered);
}

asio::awaitable<void> NodeClients::Connect(Node& node, size_t count, Op read) {
  // The open clients step aside, so that new ones get the reads.
  std::deque<ProcessClient> open;
  for (auto& idle = idle_[&node]; !idle.empty() && idle.back().client;) {
    open.push_front(TakeIdle(node));
  }
  const NodeRequests reads(count - std::min(count, open.size()), NodeRequest{&node, read});
  co_await AskAll(reads);
  if (!ended_) std::ranges::move(open, std::back_inserter(idle_[&node]));
}

void NodeClients::Close() {
  idle_.clear();
  if (config_.runner != nullptr) config_.runner->CloseClients();
}

void NodeClients::End() {
  ended_ = true;
  idle_.clear();
  for (const auto& call : std::exchange(open_, {})) call->timer.cancel();
}

}  // namespace cleave
