// See trap_set.h.
#include "nemesis/points/trap_set.h"

#include "harness/base/format.h"
#include "harness/run/spawn.h"

namespace cleave {

struct TrapSet::Shared {
  asio::any_io_executor executor;
  std::string id;
  std::vector<Node*> nodes;  // that have the trap
  Node* node = nullptr;
  Json hit = {};
  std::string error = {};
  int requests = 0;  // that are not answered yet
  bool looks = true;

  static void Set(const std::shared_ptr<Shared>& self, Node* on, const Json& trap) {
    ++self->requests;
    Spawn(self->executor, "the wait for a crash point", Watch(self, on, trap));
  }

  /// A null trap is only removed.
  static asio::awaitable<void> Watch(std::shared_ptr<Shared> self, Node* on, Json trap) {
    const Json set = {{"do", "trap"}, {"id", self->id}, {"trap", trap}};
    const Json await = {{"do", "await-trap"}, {"id", self->id}, {"ms", 200}};
    Json seen;
    bool answered = false;
    try {
      co_await on->Perform(set);
      --self->requests;
      answered = true;
      while (!trap.is_null() && seen.is_null() && self->looks) seen = co_await on->Perform(await);
    } catch (const std::exception& failure) {
      self->error = Format("{}: {}", on->name(), failure.what());
      if (!answered) --self->requests;
    }
    if (seen.is_null() || !self->looks) co_return;
    self->looks = false;
    self->node = on;
    self->hit = std::move(seen);
    for (Node* other : std::exchange(self->nodes, std::vector<Node*>(1, on))) {
      if (other != on) Set(self, other, nullptr);
    }
  }
};

TrapSet::TrapSet(const asio::any_io_executor& executor, const std::vector<Node*>& nodes,
                 const Json& trap)
    : shared_(std::make_shared<Shared>(Shared{executor, "", nodes})) {
  static uint64_t trap_sets = 0;
  shared_->id = std::to_string(++trap_sets);
  // A trap may spring before Set returns. Nobody would remove those that are set after that.
  for (Node* node : nodes) {
    if (shared_->looks) Shared::Set(shared_, node, trap);
  }
}

TrapSet::~TrapSet() { shared_->looks = false; }

Node* TrapSet::node() const { return shared_->node; }
const Json& TrapSet::hit() const { return shared_->hit; }
const std::string& TrapSet::error() const { return shared_->error; }
bool TrapSet::Settled() const { return shared_->requests == 0; }

asio::awaitable<Json> TrapSet::Fail(std::string how) {
  const Json answer = {{"answer", how}};
  const Json set = {{"do", "trap"}, {"id", shared_->id}, {"trap", answer}};
  const Json await = {{"do", "await-trap"}, {"id", shared_->id}, {"ms", 5000}, {"answered", true}};
  Node& on = *shared_->node;
  co_await on.Perform(set);
  co_return co_await on.Perform(await);
}

void TrapSet::Lift() {
  shared_->looks = false;
  for (Node* on : std::exchange(shared_->nodes, {})) Shared::Set(shared_, on, nullptr);
}

}  // namespace cleave
