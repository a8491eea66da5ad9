// Asks whether the store takes writes again, through every node that took them before. The writes
// follow the final reads and stay out of the history, so no checker has to know them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/final/last_phase.h"
#include "harness/run/final/service_survey.h"

namespace cleave {

/// From the second attempt on, a write may take this long: a slow store is not a broken one.
inline constexpr int64_t kPatienceWithWrites = 10 * kSecond;

std::string CommonestOf(const std::vector<std::string>& errors);

class WriteCheck {
 public:
  WriteCheck(const Workload& workload, const ServiceSurvey& survey);

  /// Takes every event of a client in the main phase. `asked` is the node of its thread.
  void Take(const Event& event, const Node& asked);
  /// Repeats Workload::write_again or go_on, for the recovery time at most. Adds the nodes that
  /// still owe an answer to Recovery::missing.
  asio::awaitable<void> Run(const LastPhase& phase, Recovery* recovery);
  /// The nodes through which a write was ok in Run.
  const std::set<const Node*>& writable() const { return writable_; }
  /// The functions that have written in the main phase, and that Run does not call. Also the
  /// workload's optional reads.
  const std::set<std::string>& left_out() const { return left_out_; }
  bool creates_ = false;  // the cas among the calls is one from null

 private:
  using Nodes = std::set<const Node*>;
  /// One function of Workload::write_again. A node is asked for it once it has passed the one
  /// before. With Workload::go_on, it is any function that has written in the main phase.
  struct Call {
    std::string f;
    Nodes before = {};  // they have answered it in the main phase
    int64_t count = 0;  // of these answers
    bool worked = false;  // One was ok. Refusals alone may come from a function that never works.
    Nodes passed = {};
    std::map<const Node*, std::vector<std::string>> errors = {};
  };

  bool Passes(const Call& call, const Event& event) const;
  /// Whether the event belongs to a call that changes data. It must get every invocation.
  bool Writes(const Event& event);
  bool Note(Call& call, const Event& event, const Node* node);
  Nodes Owing(size_t call, const Target& target) const;
  bool Unsettled(const Target& target) const;
  asio::awaitable<void> GoOn(const LastPhase& phase, int64_t timeout);
  asio::awaitable<void> Round(const LastPhase& phase, Nodes nodes, int64_t timeout);
  void Blame(const LastPhase& phase, Recovery* recovery) const;

  const Workload& workload_;
  const ServiceSurvey& survey_;
  std::vector<Call> calls_;
  std::set<int64_t> writing_;  // processes
  std::set<std::string> left_out_;
  Nodes asked_, writable_;
  int turn_ = 0;  // the next one for Workload::go_on
  int64_t number_ = 0;  // the next one for Workload::write_again
  int64_t passes_ = 0;
};

}  // namespace cleave
