// Reads every replica of a store in which only the leader serves, and which has no dump. It takes
// one leader after the other away, and repeats the final reads on each new one.
//
// - It writes nothing, and strikes only nodes that it has read, because both may repair damage.
// - A node returns only when the next one leaves. It has missed an election by then, so its log is
//   behind, and the nodes that have not led yet are likely to win.
// - The reads go into the history, where the workload's checker judges them. So no anomaly depends
//   on who really leads.
#pragma once

#include <map>

#include "harness/run/audit/audit_plan.h"
#include "harness/run/audit/audit_record.h"
#include "harness/run/final/last_phase.h"
#include "harness/run/test.h"

namespace cleave {

/// What the tour must know of the run before it. Times are nanoseconds.
class TourNotes {
 public:
  void Take(const Event& event, RunPhase phase);

  /// The final reads that were answered and that can show a loss, each once.
  const std::vector<Op>& reads() const { return reads_; }
  /// The node that has answered the last of them.
  const std::string& leader() const { return leader_; }
  std::vector<const Op*> UnreadOn(const std::string& node) const;
  int64_t slowest_read() const { return slowest_read_; }
  /// The median time without an answer before another node began to serve.
  int64_t UsualElection() const;

 private:
  struct Call {
    Op op;
    int64_t time = 0;
  };

  std::map<int64_t, Call> open_;  // by process
  std::vector<Op> reads_;
  std::map<std::string, size_t> places_;               // in `reads_`
  std::set<std::pair<std::string, size_t>> answered_;  // nodes, with such places
  std::set<std::string> stored_;  // keys whose only write was acknowledged or read
  std::vector<int64_t> elections_;
  std::string leader_;
  int64_t answered_at_ = -1, slowest_read_ = 0, sample_ends_ = 0;
};

struct LeaderTour {
  const TestSetup& setup;
  const LastPhase& phase;
  const TourNotes& notes;  // must keep getting the events
  AuditPlan::Handover how;
  std::function<bool()> stop;
};

/// Heals its faults on every way out. A node that never leads is recorded as not checked.
asio::awaitable<void> ReadEveryReplica(const LeaderTour& tour, AuditRecord* record);

}  // namespace cleave
