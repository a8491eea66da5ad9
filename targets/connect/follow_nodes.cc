// The part of RunningStore that keeps each URL pointed at its node: see moving_node.h.
#include "targets/connect/running_store.h"

namespace cleave {
namespace {

/// Runs a check before each operation.
class CheckedClient : public Client {
 public:
  CheckedClient(std::function<void()> check, std::unique_ptr<Client> client)
      : check_(std::move(check)), client_(std::move(client)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    check_();
    co_return co_await client_->Invoke(invocation);
  }

 private:
  const std::function<void()> check_;
  const std::unique_ptr<Client> client_;
};

}  // namespace

void RunningStore::FollowNodes() {
  std::vector<NodeEnd> first;
  for (const StoreUrl& url : urls_) first.push_back({url.host, url.port});
  follow_ = std::make_shared<std::function<void()>>([this, first] {
    for (size_t server = 0; server < first.size(); ++server) Follow(server, first[server]);
    if (direct_ && direct_->follow_) (*direct_->follow_)();
  });
  for (const auto& node : cluster_->nodes()) {
    if (auto* moving = dynamic_cast<MovingNode*>(node.get())) moving->OnMove(follow_);
  }
}

/// It asks all nodes, because one URL may serve all of them.
void RunningStore::Follow(size_t server, const NodeEnd& first) {
  NodeEnd now = first;
  for (const auto& node : cluster_->nodes()) {
    const auto* moving = dynamic_cast<const MovingNode*>(node.get());
    if (moving != nullptr && now == first) now = moving->EndNow(first);
  }
  if (now.vacant) {
    vacant_.insert(server);
    return;
  }
  vacant_.erase(server);
  StoreUrl& url = urls_[server];
  if (url.host == now.host && url.port == now.port) return;
  url.host = now.host;
  url.port = now.port;
  ++moves_;
  Moved(server);
}

void RunningStore::RequirePresent(size_t server) const {
  if (!vacant_.contains(server)) return;
  throw StoreError("unreachable", "its container is down, and has no address", true);
}

std::unique_ptr<Client> RunningStore::UntilMoved(size_t server,
                                                 std::unique_ptr<Client> client) const {
  const auto check = [this, server, moves = moves_] {
    RequirePresent(server);
    if (moves != moves_) throw StoreError("moved", "a node has another address now", true);
  };
  return std::make_unique<CheckedClient>(check, std::move(client));
}

}  // namespace cleave
