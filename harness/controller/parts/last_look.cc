// Reads the recent keys on a live server that healing is about to restart. A failed write to its
// disk may have left wrong data in its memory, which the restart would erase.
#include "harness/controller/parts/parts.h"
#include "harness/run/clients/answers.h"
#include "harness/run/clients/node_clients.h"

namespace cleave {
namespace {

class LastLook : public RunPart {
 public:
  explicit LastLook(const TestSetup& setup) : setup_(setup) {}

  void Take(const Event& event, RunPhase) override {
    if (event.process == kNemesis || event.type != EventType::kInvoke) return;
    const bool plain_functions = !setup_.workload.calls;
    if (IsRead(event.f, event.value)) {
      recent_.push_back(MakeOp(event.f, event.value, event.key));
    } else if (event.f == "write" && plain_functions) {
      recent_.push_back(MakeOp("read", nullptr, event.key));
    }
    if (recent_.size() > kRecentOperations) recent_.pop_front();
  }

  /// A hold calls this before healing, and the user may then change the data.
  asio::awaitable<void> AfterFaults() override {
    recent_.clear();
    co_return;
  }

  asio::awaitable<void> At(std::vector<Node*> nodes) {
    std::erase_if(nodes, [this](Node* node) {
      return !node->Running() || !std::ranges::contains(setup_.clients->nodes(), node);
    });
    std::vector<Op> reads;
    std::set<std::string> seen;
    for (auto read = recent_.rbegin(); read != recent_.rend(); ++read) {
      read->patience = kTimeToLook;
      const std::string name = read->f + DumpJson(read->key) + DumpJson(read->value);
      if (reads.size() < kMostReads && seen.insert(name).second) reads.push_back(*read);
    }
    co_await setup_.clients->AskEach(nodes, reads, kTimeToLook, Recorded::kYes);
  }

 private:
  static constexpr size_t kRecentOperations = 5000, kMostReads = 200;
  static constexpr int64_t kTimeToLook = kSecond / 2;  // The server may hang until its restart.

  const TestSetup& setup_;
  std::deque<Op> recent_;  // a read for each operation
};

}  // namespace

void SetUpLastLook(const LiveRun& run) {
  const Workload& workload = run.setup.workload;
  if (!workload.repeatable_reads || workload.convergence) return;
  if (!run.plan.HasFault(kHealsByRestart)) return;
  const auto look = std::make_shared<LastLook>(run.setup);
  run.setup.parts.push_back(look);
  run.nemesis.context().before_restart = std::bind_front(&LastLook::At, look.get());
}

}  // namespace cleave
