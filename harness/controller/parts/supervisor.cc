// Starts a server again that has exited as its target file declares, as a service manager would.
// Otherwise the rest of the run would test a cluster without it.
#include <algorithm>
#include <set>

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

  void Take(const Event& event, RunPhase phase) override {
    supervises_ = phase == RunPhase::kMain && !over_;
    if (event.process == kNemesis) nemesis_works_ = event.type == EventType::kInvoke;
  }

  void TakeMark(const Event& event) override {
    if (event.f != kServerExitMark || At(event.value, "cause") != "design") return;
    Node& node = FindNode(run_.setup.cluster, TextAt(event.value, "node"));
    if (supervises_ && waiting_.insert(&node).second)
      Spawn(run_.io.get_executor(), "the restart of a server", Restart(shared_from_this(), &node));
  }

  /// The recovery starts each server that is down, and must not meet a start that is under way.
  asio::awaitable<void> AfterFaults() override {
    over_ = true;
    supervises_ = false;
    while (starting_ > 0) co_await Sleep(kSupervisorsPoll);
  }

 private:
  /// Whether a fault decides when this node runs again.
  bool IsHeld(const Node& node) const {
    return nemesis_works_ || std::ranges::any_of(run_.nemesis.InForce(), [&](const auto& fault) {
             const FaultInfo& row = *fault.row;
             if (row.strikes != Strikes::kNodes && !row.Has(kHealsByRestart) && !IsAction(row))
               return row.Has(kForcesElections);
             const Json& nodes = At(*fault.parameters, "nodes");
             return nodes.is_null() || std::count(nodes.begin(), nodes.end(), node.name()) > 0;
           });
  }

  /// A node that has left the members stays down until it joins again.
  bool IsWanted(const Node& node) const {
    const Target& target = run_.setup.target;
    const MembershipRules* const rules = target.membership_rules();
    return target.MustRecover(node) && (rules == nullptr || rules->ExitsOfOutsider(node).empty());
  }

  static asio::awaitable<void> Restart(std::shared_ptr<Supervisor> self, Node* node) {
    co_await Sleep(kPauseBeforeRestart);
    while (self->supervises_ && !node->Running() && self->IsHeld(*node))
      co_await Sleep(kSupervisorsPoll);
    self->waiting_.erase(node);
    if (!self->supervises_ || node->Running() || !self->IsWanted(*node)) co_return;
    ++self->starting_;
    std::exception_ptr error;
    try {
      co_await self->run_.setup.target.Start(*node);
    } catch (const std::exception&) {
      error = std::current_exception();
    }
    --self->starting_;
    if (error) std::rethrow_exception(error);
  }

  const LiveRun& run_;
  std::set<const Node*> waiting_;
  int starting_ = 0;
  bool supervises_ = false, nemesis_works_ = false, over_ = false;
};

}  // namespace

void SetUpSupervisor(const LiveRun& run) {
  // A store that was running before has its own service manager.
  if (run.plan.options.running || run.setup.target.described_store() == nullptr) return;
  run.setup.parts.push_back(std::make_shared<Supervisor>(run));
}

}  // namespace cleave
