// See fatal_faults.h.
#include "nemesis/fatal_faults.h"

#include <algorithm>

namespace cleave {

void FatalFaults::Starts(const FaultInfo& fault, const std::string& which, const Json& parameters) {
  if (!parameters.is_object()) return;
  const Json nodes = parameters.value("nodes", Json::array());
  const auto has = [&](const char* flag) { return parameters.value(flag, Json()) == true; };
  if (fault.excuses == Excuses::kEveryNode || has("checksum-fits") || has("beyond-quorum")) {
    lasting_[""] = fault.name;
  } else if (fault.excuses == Excuses::kItsNodes) {
    for (const Json& node : nodes) lasting_[node.get<std::string>()] = fault.name;
  } else if (fault.excuses != Excuses::kNothing) {
    active_[{fault.name, which}] = fault.excuses == Excuses::kStopping ? Json() : nodes;
  }
}

void FatalFaults::Heals(const std::string& fault, const std::string& which) {
  active_.erase({fault, which});
}

std::string FatalFaults::On(const std::string& node) const {
  for (const auto& [fault, nodes] : active_) {
    if (nodes.is_null() || std::count(nodes.begin(), nodes.end(), node) > 0) return fault.first;
  }
  for (const auto& [struck, fault] : lasting_) {
    if (struck.empty() || struck == node) return fault;
  }
  return "";
}

}  // namespace cleave
