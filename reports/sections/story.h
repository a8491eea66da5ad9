// The story of the write that a stale read has missed, as the judge has put it into an anomaly.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json_at.h"
#include "harness/history/history.h"
#include "harness/record/results.h"

namespace cleave {

/// Something that happened around a story, such as a fault.
struct StoryContext {
  int64_t time = 0;
  std::vector<std::string> nodes;
  std::string text;
  std::string state = {};   // how long a fault lasted; "" if this is no fault
  std::string damage = {};  // what it destroyed
};

/// A row for each step, with a lane for each node. The story has its own faults from the write on,
/// so `context` adds only their damage, and what came before. Earlier faults that spared the
/// story's nodes become one row.
std::string StoryOfWrite(const History& history, const Json& detail,
                         const std::vector<StoryContext>& context = {});

/// The same table for a proof that blames operations but has no story: when each of `operations`
/// was sent, and when which node answered it.
std::string StoryOfOperations(const History& history, const std::vector<uint32_t>& operations,
                              const Json& detail, const std::vector<StoryContext>& context = {});

}  // namespace cleave
