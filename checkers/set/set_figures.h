// What the checker of sets counts, over all keys.
#pragma once

#include <vector>

#include "checkers/findings.h"

namespace cleave {

struct SetFigures {
  uint64_t attempts = 0, acknowledged = 0, reads = 0, stable = 0, never_read = 0, recovered = 0;
  uint64_t final_reads = 0;    // called after the last add had returned
  uint64_t allowed_stale = 0;  // elements that were missing in a read, as the promise allows
  std::vector<int64_t> stable_latency;
  Json lost = Json::array(), stale = Json::array(), not_read = Json::array(),
       unexpected = Json::array(), duplicated = Json::object();
};

Shown ShownOfSets(const Findings& findings, SetFigures f);

}  // namespace cleave
