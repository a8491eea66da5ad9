// The story of the write that a stale read has missed, as the judge has put it into an anomaly.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json_at.h"
#include "harness/history/history.h"

namespace cleave {

/// What became of the write, after a space; "" if the anomaly with this detail has no story.
inline std::string HeadlineOfStory(const Json& detail) {
  const std::string headline = TextAt(At(detail, "story"), "headline");
  return headline.empty() ? "" : " " + headline;
}

/// A row for each step, with a lane for each node.
std::string StoryOfWrite(const History& history, const Json& detail);

/// The same table for a proof that blames operations but has no story: when each of `operations`
/// was sent, and when which node answered it.
std::string StoryOfOperations(const History& history, const std::vector<uint32_t>& operations,
                              const Json& detail);

}  // namespace cleave
