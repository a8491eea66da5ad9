// Decides how long a source of facts is left alone after an answer, and when it is given up.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "targets/described/facts/fact_source.h"

namespace cleave {

class FactPace {
 public:
  using Clock = std::chrono::steady_clock;

  /// `running`: the store is the user's, and has other work. The source must outlive this.
  FactPace(const FactSource& source, bool running) : source_(source), running_(running) {}

  /// Takes the answer of a node that has come `now`, after `took`. Returns when to ask again.
  Clock::time_point Take(const std::string& node, ProbeAnswer::Kind kind, Clock::time_point now,
                         Clock::duration took);
  /// False once the node's answers can no longer be used.
  bool Asks(const std::string& node) const { return !gave_up_ && !spent_.contains(node); }
  /// Whether it has given up on all nodes, although the file does not foresee that.
  bool gave_up() const { return gave_up_; }

 private:
  Clock::duration CostOfQuestion(const std::string& node, Clock::duration took);

  const FactSource& source_;
  const bool running_;
  std::optional<Clock::time_point> useless_since_;  // on all nodes
  std::set<std::string> spent_;
  std::map<std::string, std::deque<Clock::duration>> times_;  // of each node's last answers
  bool gave_up_ = false;
};

}  // namespace cleave
