// See fatal_faults.h.
#include "nemesis/fatal_faults.h"

#include <algorithm>

namespace cleave {

void FatalFaults::Starts(const std::string& fault, const std::string& which,
                         const Json& parameters) {
  if (!parameters.is_object()) return;
  const Json nodes = parameters.value("nodes", Json::array());
  const auto has = [&](const char* flag) { return parameters.value(flag, Json()) == true; };
  if (fault == "disk-lies" || has("checksum-fits") || has("beyond-quorum")) {
    lasting_[""] = fault;  // wrong data may spread, and a server that notices it should stop
  } else if (fault == "damage") {
    for (const Json& node : nodes) lasting_[node.get<std::string>()] = fault;
  } else if (fault == "oom-kill" || fault == "disk-full" || fault == "disk-errors" ||
             fault == "replace" || fault == "command") {
    active_[{fault, which}] = nodes;
  }
}

void FatalFaults::Heals(const std::string& fault, const std::string& which) {
  active_.erase({fault, which});
}

std::string FatalFaults::On(const std::string& node) const {
  for (const auto& [fault, nodes] : active_) {
    if (fault.first == "command") return fault.first;  // it may strike any node
    if (std::find(nodes.begin(), nodes.end(), Json(node)) != nodes.end()) return fault.first;
  }
  for (const auto& [struck, fault] : lasting_) {
    if (struck.empty() || struck == node) return fault;
  }
  return "";
}

}  // namespace cleave
