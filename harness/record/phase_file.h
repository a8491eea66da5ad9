// phase.json says what a run is doing, for the suite that has started it. The file exists only
// until the servers have stopped.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json_at.h"

namespace cleave {

inline constexpr char kPhaseFile[] = "phase.json";

struct PhaseRecord {
  std::string phase;                         // see PhaseName; "": unknown
  std::vector<std::string> late_nodes = {};  // for which the phase has waited unusually long

  Json ToJson() const { return {{"phase", phase}, {"late-nodes", late_nodes}}; }
  static PhaseRecord FromJson(const Json& json) {
    PhaseRecord record{TextAt(json, "phase")};
    for (const Json& node : ListAt(json, "late-nodes")) {
      if (node.is_string()) record.late_nodes.push_back(node.get<std::string>());
    }
    return record;
  }
};

}  // namespace cleave
