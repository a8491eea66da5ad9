// See story_nodes.h.
#include "harness/verdict/story_nodes.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

std::vector<StoryStep> AllCrashes(const StorySources& run) {
  std::vector<StoryStep> crashes;
  for (const StormStep& step : run.storm) {
    if (step.Crashes()) crashes.push_back({step.time, step.nodes, "fault", step.Words()});
  }
  for (const FaultSpan& fault : run.faults) {
    if (!EndsServers(fault) || NeverStruck(fault) || IsOfAudit(fault)) continue;
    crashes.push_back({fault.asked.time, fault.nodes, "fault", Shorten(Describe(fault), 120)});
  }
  for (const RecordedExit& exit : run.history.course().exits) {
    if (exit.cause != RecordedExit::kCrash || exit.runs_on) continue;
    crashes.push_back({exit.time, {exit.node}, "fault", Format("{} crashed.", exit.node)});
  }
  std::ranges::stable_sort(crashes, {}, &StoryStep::time);
  return crashes;
}

}  // namespace

std::vector<StoryStep> LastCrashes(const StorySources& run, const NodeSet& nodes, int64_t time) {
  const std::vector<StoryStep> all = AllCrashes(run);
  std::vector<StoryStep> last;
  NodeSet open = nodes;
  for (auto crash = all.rbegin(); crash != all.rend(); ++crash) {
    if (crash->time > time) continue;
    const size_t before = open.size();
    for (const std::string& node : crash->nodes) open.erase(node);
    if (open.size() < before) last.push_back(*crash);
  }
  return last;
}

bool SparesNodes(const FaultSpan& fault, const NodeSet& nodes) {
  return !fault.action && !fault.nodes.empty() && !nodes.empty() &&
         std::ranges::find_first_of(fault.nodes, nodes) == fault.nodes.end();
}

StoryStep StepOfOtherNodes(const std::vector<const FaultSpan*>& faults) {
  std::map<std::string, NodeSet> struck;
  int64_t first = INT64_MAX;
  for (const FaultSpan* fault : faults) {
    struck[fault->fault].insert(fault->nodes.begin(), fault->nodes.end());
    first = std::min(first, fault->asked.time);
  }
  std::vector<std::string> kinds;
  kinds.reserve(struck.size());
  for (const auto& [kind, nodes] : struck)
    kinds.push_back(Format("{}: {}", kind, Join({nodes.begin(), nodes.end()}, " ")));
  const std::string text = Format("… {} on other nodes ({})", CountOf(faults.size(), "fault"),
                                  Shorten(Join(kinds, "; "), 120));
  return {first, {}, "gap", text, false, true};
}

}  // namespace cleave
