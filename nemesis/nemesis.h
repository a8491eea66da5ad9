// The nemesis executes the operations start-<fault> and stop-<fault>, collects their evidence, and
// writes the schedule. Invariant: a fault that is active several times strikes different nodes or
// links. A fault is active from just before Inject until its evidence says that it is healed.
#pragma once

#include <filesystem>
#include <list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/fault.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/faults/nemesis_driver.h"
#include "nemesis/fatal_faults.h"
#include "nemesis/leader_notes.h"
#include "nemesis/points/point_book.h"
#include "nemesis/registry.h"
#include "nemesis/schedules/named_nodes.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {

class Cues;

/// Completions have the outcome kInfo. The value of a start contains the fault's complete
/// parameters, "nodes" and "evidence"; that of a stop contains "nodes" and "evidence" (with
/// "effective" and "healed"). An error is one of "inject", "heal", "choose", "already-active",
/// "not-active" and "unknown-fault"; its text is also in the value.
class Nemesis : public NemesisDriver {
 public:
  /// `cluster` and `target` must outlive the nemesis. Writes an empty schedule to `schedule_file`
  /// at once, and later adds each operation before executing it. Throws std::system_error if the
  /// file cannot be created. "" means no file. Faults may use `names` for nodes.
  Nemesis(Cluster& cluster, Target& target, uint64_t seed,
          const std::filesystem::path& schedule_file, std::span<const FaultInfo> faults = Faults(),
          NodeNameRoles names = {});

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override;
  asio::awaitable<Json> InvokeForAudit(const Op& op) override;
  std::vector<Op> HealOps() const override;
  std::vector<std::string> Active() const override;
  std::vector<Excuse> ExcusesOf(const std::string& node) const override { return fatal_.On(node); }
  void MainPhaseBegan(int64_t time) override;
  void MainPhaseEnded() override;
  int64_t ExtraTime() const override;
  /// See Schedule::from_start.
  void RecordFromStart() { schedule_.from_start = true; }

  struct FaultInForce {
    const FaultInfo* row;
    const Json* parameters;
  };
  /// The pointers hold until the next operation.
  std::vector<FaultInForce> InForce() const;

  const Schedule& schedule() const { return schedule_; }
  FaultContext& context() { return context_; }
  PointBook& points() { return points_; }
  FatalFaults& fatal() { return fatal_; }
  NamedNodes& names() { return names_; }
  /// Tells `cues` when the main phase ends. If `planned`, operations take effect when `cues` has
  /// planned them. It must outlive the last operation.
  void Follow(Cues* cues, bool planned = true) {
    told_of_end_ = cues;
    cues_ = planned ? cues : nullptr;
  }
  /// The nodes after the first `store_nodes` are coordinators and proxies. `roles` has all nodes.
  void SetMembers(int store_nodes, const std::vector<NodeRole>& roles);
  /// A start of these faults fails with "choose" unless a majority of the nodes would still serve.
  void KeepMajority(std::vector<std::string> faults) { keep_majority_ = std::move(faults); }

 private:
  struct State {
    const FaultInfo* info;
    std::string which;  // see FaultOperation
    std::unique_ptr<Fault> fault;
    Json parameters;  // complete, of the last start
    bool active = false;
    bool effective = false;  // took effect at any time since the last start
    Json lasting = {};       // nodes on which it leaves something that nobody can heal
    std::map<Link, LinkTraffic> traffic = {};  // when it began, if it strikes the network
    const FaultInfo* row = info;               // of the last start's selector
    size_t entry = 0;                          // of the last start in the recorded schedule

    /// Takes the row for a start with these parameters, and the Fault that this row needs.
    void Select(const Json& requested);
  };
  /// An error symbol, with the text of the exception.
  struct Failure {
    std::string symbol, text;
  };

  /// Returns nullptr if there is no such fault.
  State* FindState(const FaultOperation& operation);
  /// Chooses what is open. Throws FaultError, also if another fault of this kind strikes a node.
  asio::awaitable<Json> Choose(State& state, Json parameters);
  asio::awaitable<Completion> Start(State& state, const Invocation& invocation);
  /// Writes on the ActionBoard which faults are active.
  void TellActions() const;
  /// Lets a fault at a point complete the entry of the schedule that was recorded last.
  void AttachPointFault(State& state);
  /// Adds to the entry of a DrawingFault's start what it has drawn.
  void RecordDrawn(State& state);
  asio::awaitable<Completion> Stop(State& state, const Invocation& invocation);
  asio::awaitable<Evidence> InjectAndObserve(State& state, std::optional<Failure>* failure);
  asio::awaitable<Evidence> HealAndObserve(State& state, std::optional<Failure>* failure);
  asio::awaitable<Evidence> TryObserve(State& state);
  /// Waits until the operation should take effect. Then records it, so that the schedule has it
  /// even if the controller crashes.
  asio::awaitable<void> Record(const Invocation& invocation, const Json& value);
  /// The work of the last operation is done.
  void TookEffect();
  /// How long a start may wait to learn who leads.
  std::chrono::nanoseconds TimeToAsk(const Invocation& invocation) const;
  void WriteSchedule() const;
  void TryWriteSchedule();
  Completion Complete(Json value, const std::optional<Failure>& failure);

  Cluster& cluster_;
  Target& target_;
  Random random_;
  FaultContext context_;
  std::filesystem::path schedule_file_;
  std::string schedule_error_;  // why the schedule could not be written, or ""
  Schedule schedule_;
  int64_t epoch_ = 0;
  bool for_audit_ = false;  // all faults of the run itself are over
  Cues *cues_ = nullptr, *told_of_end_ = nullptr;
  std::chrono::steady_clock::time_point invoked_;  // the last operation
  std::chrono::steady_clock::time_point began_;    // its work, after the wait for its time
  std::optional<FirstFault> first_fault_;
  NamedNodes names_;
  LeaderNotes leaders_;
  FatalFaults fatal_;
  PointBook points_;
  std::vector<std::string> keep_majority_;
  std::list<State> states_;  // in the order of healing
};

/// A short description of a fault: "partition n1|n2 n3", "partition n1>n2 n3" (one way), "kill n2".
std::string DescribeFault(const std::string& fault, const Json& parameters);

}  // namespace cleave
