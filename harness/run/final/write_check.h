// Asks whether the store takes writes again, through every node that took them before. The writes
// follow the final reads and stay out of the history, so no checker has to know them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/final/last_phase.h"
#include "harness/run/final/turns.h"

namespace cleave {

class WriteCheck {
 public:
  explicit WriteCheck(const Workload& workload);

  /// Takes every completion of the main phase. `asked` is the node of its thread.
  void Take(const Event& event, const Node& asked, bool struck);
  /// Repeats Workload::write_again for the recovery time at most. Adds the nodes that still owe an
  /// answer to Recovery::missing. `threads` is the number of clients.
  asio::awaitable<void> Run(const LastPhase& phase, int threads, Recovery* recovery);

 private:
  using Nodes = std::set<const Node*>;
  /// One function of Workload::write_again. A node is asked for it once it has passed the one
  /// before.
  struct Call {
    std::string f;
    Turns before = {};
    Nodes passed = {};
    std::map<const Node*, std::vector<std::string>> errors = {};
  };

  bool Passes(const Call& call, const Event& event) const;
  Nodes Owing(size_t call, const Target& target) const;
  asio::awaitable<void> Round(const LastPhase& phase, Nodes nodes, int64_t timeout);
  void Blame(const LastPhase& phase, Recovery* recovery) const;

  std::vector<Call> calls_;
  Nodes asked_;
  int32_t threads_ = 1;
  int64_t number_ = 0;  // the next one for Workload::write_again
  int64_t passes_ = 0;
};

}  // namespace cleave
