// Follows the events of a run, to tell what it has not tested yet. checkers/run/vacuous.cc decides
// that afterwards, so this class may be stricter than the checker, but never more lenient.
#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_map>

#include "harness/history/event.h"

namespace cleave {

/// Times are nanoseconds since the run began.
class RunSoFar {
 public:
  /// Takes every event of the run.
  void Take(const Event& event);

  /// Whether the fault has had an effect while clients were at work.
  bool Proven(const std::string& fault) const;
  bool Started(const std::string& fault) const { return started_.contains(fault); }
  /// Whether an operation was open at any time since the active fault began.
  bool Met(const std::string& fault) const;
  /// Whether an operation was ok that was called after the nemesis had last done something.
  bool Serves() const { return last_ok_call_ > struck_; }
  /// The same since the last start of a fault that was not proven before.
  bool ServedAfterEachFault() const { return last_ok_call_ > first_struck_; }
  /// Whether the faults may have kept the clients from doing enough: few operations were ok, one
  /// kind was never answered, or the store was hardly ever available.
  bool Starved(int64_t now) const;

 private:
  struct Active {
    std::string fault;
    bool effective = false, met = false;
  };
  void TakeFault(const Event& event);

  std::set<std::string> started_, proven_;
  std::map<std::string, Active> active_;        // by the name of their stop
  std::unordered_map<int64_t, int64_t> calls_;  // when each open one was made, by process
  std::map<std::string, bool> answered_;        // by function
  int64_t ok_ = 0, began_ = -1, answer_ = 0, down_ = 0;
  int64_t last_ok_call_ = -1, struck_ = -1, first_struck_ = -1;
};

}  // namespace cleave
