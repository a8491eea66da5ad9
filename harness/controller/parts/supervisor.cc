// Starts a server again, as a service manager would, if it has exited as its target file declares,
// or of an EINTR that Cleave has caused. Otherwise the run would go on without it.
#include "harness/base/json_at.h"
#include "harness/controller/parts/parts.h"
#include "harness/history/run_course.h"
#include "harness/run/faults/membership_rules.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

/// A server that exits at every start must not fill the history.
constexpr std::chrono::milliseconds kPauseBeforeRestart{500};
constexpr std::chrono::milliseconds kSupervisorsPoll{10};

class Supervisor : public RunPart, public std::enable_shared_from_this<Supervisor> {
 public:
  explicit Supervisor(const LiveRun& run) : run_(run) {}

  void Take(const Event&, RunPhase phase) override {
    supervises_ = phase == RunPhase::kMain && !over_;
  }

  void TakeMark(const Event& event) override {
    if (event.f != kServerExitMark) return;
    const std::string cause = TextAt(event.value, "cause");
    const bool declared = cause == "design" && run_.setup.target.described_store() != nullptr;
    if (!declared && cause != "interrupted") return;
    Node& node = FindNode(run_.setup.cluster, TextAt(event.value, "node"));
    if (supervises_)
      Spawn(run_.io.get_executor(), "the restart of a server", Restart(shared_from_this(), &node));
  }

  /// The recovery starts each server that is down, and must not meet a start that is under way.
  asio::awaitable<void> AfterFaults() override {
    over_ = true;
    supervises_ = false;
    while (!claim_.expired()) co_await Sleep(kSupervisorsPoll);
  }

 private:
  /// A node that has left the members stays down until it joins again.
  bool IsWanted(const Node& node) const {
    const Target& target = run_.setup.target;
    const MembershipRules* const rules = target.membership_rules();
    return target.MustRecover(node) && (rules == nullptr || rules->ExitsOfOutsider(node).empty());
  }

  /// It does nothing if somebody else has started the server meanwhile.
  static asio::awaitable<void> Restart(std::shared_ptr<Supervisor> self, Node* node) {
    ActionBoard& board = self->run_.actions;
    const auto due = std::chrono::steady_clock::now() + kPauseBeforeRestart;
    do {
      co_await Sleep(kSupervisorsPoll);
      if (!self->supervises_ || node->Running()) co_return;
    } while (std::chrono::steady_clock::now() < due || board.fault_at_work ||
             board.servers_claimed);
    if (!self->IsWanted(*node)) co_return;
    const auto claim =
        std::make_shared<ActionBoard::ServerClaim>(board, std::vector<std::string>());
    self->claim_ = claim;
    co_await self->run_.nemesis.context().holds.Start(self->run_.setup.target, *node);
  }

  const LiveRun& run_;
  std::weak_ptr<ActionBoard::ServerClaim> claim_;  // of the start that is under way
  bool supervises_ = false, over_ = false;
};

}  // namespace

void SetUpSupervisor(const LiveRun& run) {
  // A store that was running before has its own service manager.
  if (run.plan.options.running) return;
  run.setup.parts.push_back(std::make_shared<Supervisor>(run));
}

}  // namespace cleave
