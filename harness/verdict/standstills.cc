// See standstills.h.
#include "harness/verdict/standstills.h"

#include <algorithm>

#include "checkers/run/write_times.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/standstill.h"
#include "harness/record/struck_faults.h"

namespace cleave {
namespace {

/// Follows the faults and the servers through a history.
class CalmOfRun {
 public:
  explicit CalmOfRun(const RunCourse& course) : course_(course) {}

  /// Takes the operations in their order. A server that has ended counts as down until it serves.
  bool At(Position call, const std::string& node, Service service) {
    bool struck = false;  // since the operation before
    for (; fault_ < course_.faults.size() && course_.faults[fault_].asked.position < call;
         ++fault_) {
      busy_until_ = std::max(busy_until_, course_.faults[fault_].last());
      struck = true;
    }
    for (; exit_ < course_.exits.size() && course_.exits[exit_].position < call; ++exit_) {
      if (!course_.exits[exit_].runs_on) down_.insert(course_.exits[exit_].node);
    }
    if (IsService(service)) down_.erase(node);
    return !struck && call >= busy_until_ && down_.empty();
  }

 private:
  const RunCourse& course_;
  size_t fault_ = 0, exit_ = 0;
  Position busy_until_ = 0;
  NodeSet down_;
};

Anomaly AnomalyOfStandstill(int64_t since, FaultMoment overdue) {
  return {
      .name = "did-not-recover",
      .explanation = Format("No node served for {} from {} on, although no fault was in force.\n"
                            "No server was seen to end, and the clients kept asking. If the store "
                            "is only slow, raise --recovery-time.",
                            Duration(overdue.time - since), Duration(since)),
      .operations = {},
      .detail = {{"event", overdue.position}, {"time", overdue.time}}};
}

}  // namespace

std::optional<Anomaly> FindStandstill(const RunFacts& facts) {
  const History& history = facts.run.history;
  const RunCourse& course = history.course();
  if (const auto marks = course.Marks({kStandstillMark}); !marks.empty()) {
    const RunMark& mark = marks.front();
    return AnomalyOfStandstill(static_cast<int64_t>(CountAt(mark.value, "since")), mark);
  }
  const int64_t limit = facts.test.options.recovery_time;
  const bool excused = !course.Marks({kMayStayDownMark, "clients"}).empty();
  if (limit <= 0 || course.phases.main.time < 0 || excused) return std::nullopt;
  Standstill standstill(limit, course.phases.main.time, facts.run.workload != nullptr);
  CalmOfRun calm(course);
  const auto ops = history.operations();
  for (size_t i = 0; i < ops.size() && ops[i].call < course.phases.heal.position; ++i) {
    const std::string& node = history.node_names()[history.nodes()[i]];
    const Service service = ServiceOf(history, i);
    const int64_t time = std::max<int64_t>(0, history.times()[i].call);
    standstill.Take(time, node, service, calm.At(ops[i].call, node, service));
    if (standstill.Overdue()) return AnomalyOfStandstill(standstill.since(), {ops[i].call, time});
  }
  return std::nullopt;
}

const FaultSpan* FaultThatEndedService(const History& history, const std::string& node,
                                       Position end) {
  const auto ops = history.operations();
  const std::vector<FaultSpan>& faults = history.course().faults;
  if (faults.empty()) return nullptr;
  const WriteFilter writes(history);
  NodeSet early;  // They took writes before the first fault.
  Position anywhere = 0, there = 0;
  for (size_t i = 0; i < ops.size() && ops[i].call < end; ++i) {
    if (!writes.Served(i)) continue;
    const std::string& server = history.node_names()[history.nodes()[i]];
    if (ops[i].ret < faults.front().asked.position) early.insert(server);
    anywhere = ops[i].call;
    if (server == node) there = ops[i].call;
  }
  const Position last = early.size() > 1 && early.contains(node) ? there : anywhere;
  const FaultSpan* in_force = nullptr;
  for (const FaultSpan& fault : faults) {
    if (NeverStruck(fault) || fault.effective == false || fault.last() < last) continue;
    if (fault.asked.position >= end ||
        (in_force != nullptr && in_force->last() < fault.asked.position))
      break;
    // Admin operations are frequent, so one of them is often the last thing before any anomaly.
    if (fault.action) continue;
    if (fault.begun.position > last) return &fault;
    in_force = &fault;
  }
  return in_force;
}

}  // namespace cleave
