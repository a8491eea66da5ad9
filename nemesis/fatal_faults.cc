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
    active_[{fault.name, which}] = {fault.excuses, nodes};
  }
}

void FatalFaults::Injected(const std::string& fault, const std::string& which) {
  const auto found = active_.find({fault, which});
  if (found != active_.end()) found->second.stopping_ends = Clock::now() + std::chrono::seconds(1);
}

void FatalFaults::Heals(const std::string& fault, const std::string& which) {
  active_.erase({fault, which});
}

std::vector<Excuse> FatalFaults::On(const std::string& node) const {
  std::vector<Excuse> excuses;
  for (const auto& [which, fault] : active_) {
    const bool struck = std::count(fault.nodes.begin(), fault.nodes.end(), node) > 0;
    if (fault.excuses == Excuses::kGivingUp) {
      if (struck) excuses.push_back({which.first, ExitKind::kAborted});
      continue;
    }
    // A user's command may choose its own node. Some servers that are told to stop exit with an
    // error, but only the time tells that from a crash.
    excuses.push_back({which.first, ExitKind::kStopped});
    if (struck && Clock::now() < fault.stopping_ends) {
      excuses.push_back({which.first, ExitKind::kError, false});
    }
  }
  for (const auto& [struck, fault] : lasting_) {
    if (struck.empty() || struck == node) excuses.push_back({fault, ExitKind::kMemoryError});
  }
  return excuses;
}

}  // namespace cleave
