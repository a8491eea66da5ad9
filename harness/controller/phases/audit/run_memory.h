// What the audit must know of the run before it: the final reads, the writes whose outcome is
// unknown, and whether the faults have already demanded that the store survive a restart.
#pragma once

#include <span>

#include "harness/controller/phases/audit/dump.h"
#include "harness/controller/phases/audit/late_writes.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/history/event.h"
#include "harness/run/audit_plan.h"
#include "harness/run/fault.h"

namespace cleave {

class RunMemory {
 public:
  /// `once`: the store promises that an element which was taken from it never comes back.
  RunMemory(Cluster& cluster, std::span<const FaultInfo> faults, bool once, bool own_functions)
      : cluster_(cluster), faults_(faults), once_(once), late_(own_functions) {}

  /// Takes every event of the history. `final`: it belongs to the final reads.
  void Take(const Event& event, bool final);

  /// How a fault has ended all servers at once, after the store had acknowledged a write.
  AuditPlan::Restart restart() const { return restart_; }
  bool has_reads() const { return !reads_.empty(); }
  /// Whether a final read takes away what it returns, so that its first answer must count.
  bool drains() const { return drains_; }

  /// Repeats the final reads through every node, outside the history. Each read that was answered
  /// is an object of the result. If the nodes disagree, its value has all their answers.
  asio::awaitable<Dump> ReadAgain(const LastPhase& phase) const;

  const LateWrites& late_writes() const { return late_; }

  /// Whether an empty dump would contradict the history. A queue or a lock may well end empty.
  bool MustHoldData() const;
  /// Whether an object has the name of a scope that the requests of the workload api have named.
  /// If they have named none, any object will do.
  bool ShowsRequests(const DumpedObjects& objects) const;

 private:
  void TakeCall(const Event& event);
  void TakeFault(const Event& event);

  Cluster& cluster_;
  const std::span<const FaultInfo> faults_;
  const bool once_;
  std::map<int32_t, Op> open_reads_;                         // by process
  std::map<std::string, Op> reads_;                          // by their names in a dump
  LateWrites late_;
  std::set<std::string> scopes_;
  AuditPlan::Restart restart_ = AuditPlan::kUnknown;
  bool written_ = false, all_down_ = false, drains_ = false;
  bool read_data_ = false;         // a final read has returned something
  bool may_have_removed_ = false;  // a write had no value, as a dequeue or a release
};

/// Keeps the answers of ReadAgain on which the nodes agree, and that an `earlier` call got too.
void KeepSettledAnswers(const DumpedObjects& earlier, DumpedObjects* answers);
/// A read that has failed shows no change. Nor does a list in another order.
std::vector<CopyDifference> ChangedAnswers(const DumpedObjects& before, const DumpedObjects& after);

}  // namespace cleave
