// The invariants of terms: each has one leader, and they do not go back. The run checks each event
// of the nemesis as it comes, and the judge checks the same events again from the history. For the
// event "term", see targets/described/facts/term_recorder.h.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/verdict/run_checks.h"
#include "targets/described/facts/term_recorder.h"

namespace cleave {

class TermCheck {
 public:
  /// Returns the anomaly that this event completes.
  std::optional<Anomaly> Take(const std::string& name, EventType type, const Json& value,
                              int64_t time, Position position = 0);
  /// `must`: the probe "leader" owes the term of a leader.
  CheckResult Result(bool must) const;
  /// Whether the probe "leader" may be wrong instead of the store, as far as is known yet.
  bool DoubtsProbe() const { return !rivals_.empty() || !under_faults_; }
  /// Whether a fault may have damaged or replaced the node's disk by now.
  bool MayHaveLostDisk(const std::string& node) const {
    return all_disks_lost_ || losing_disks_ || lost_disks_.contains(node);
  }

 private:
  struct SeenTerm : ToldTerm {
    int64_t time = 0;
  };

  void TakeLossOfDisks(const std::string& name, EventType type, const Json& value, int64_t time);
  std::optional<Anomaly> TakeTerm(const SeenTerm& seen);
  static Anomaly Violation(const SeenTerm& first, const SeenTerm& second);

  std::map<std::pair<std::string, uint64_t>, SeenTerm> leaders_;  // by group and term
  std::map<TermStream, SeenTerm> last_, led_;  // the last term, and the last in which it has led
  std::vector<std::string> rivals_;            // on which the probe succeeded alike
  std::vector<std::string> roles_;             // of facts that have shown no leader
  std::set<std::string> lost_disks_, lost_terms_;  // the second includes the first
  bool all_disks_lost_ = false, losing_disks_ = false, under_faults_ = false;
  std::optional<int64_t> votes_lost_;  // since when a member may vote a second time in a term
  uint64_t delayed_ = 0;               // terms that came after a higher one, around a stall
  CheckResult result_;
};

std::optional<CheckResult> JudgeTerms(const RunFacts& facts);

}  // namespace cleave
