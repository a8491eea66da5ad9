// The faults under which a correct server may end by itself. Under all others that is a crash.
#pragma once

#include <map>
#include <string>

#include "harness/run/fault.h"

namespace cleave {

class FatalFaults {
 public:
  /// `which` tells faults of one kind apart. `parameters` are complete.
  void Starts(const FaultInfo& fault, const std::string& which, const Json& parameters);
  void Heals(const std::string& fault, const std::string& which);
  /// The name of a fault that may end the server of this node now; "" if there is none.
  std::string On(const std::string& node) const;

 private:
  std::map<std::pair<std::string, std::string>, Json> active_;  // their nodes; null: all
  std::map<std::string, std::string> lasting_;                  // by node; "": on all nodes
};

}  // namespace cleave
