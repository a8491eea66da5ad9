// The faults under which a correct server may end by itself. Under all others that is a crash.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "harness/run/fault.h"
#include "harness/run/faults/nemesis_driver.h"

namespace cleave {

class FatalFaults {
 public:
  /// `which` tells faults of one kind apart. `parameters` are complete.
  void Starts(const FaultInfo& fault, const std::string& which, const Json& parameters);
  void Injected(const std::string& fault, const std::string& which);
  void Heals(const std::string& fault, const std::string& which);
  /// The faults that may end the server of this node now.
  std::vector<Excuse> On(const std::string& node) const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Active {
    Excuses excuses = Excuses::kNothing;
    Json nodes = {};
    Clock::time_point stopping_ends = Clock::time_point::max();
  };

  std::map<std::pair<std::string, std::string>, Active> active_;
  std::map<std::string, std::string> lasting_;                  // by node; "": on all nodes
};

}  // namespace cleave
