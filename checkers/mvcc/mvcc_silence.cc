// Finds the watches of a run that delivered nothing. That is no anomaly, but it proves nothing.
#include <map>

#include "checkers/function_named.h"
#include "checkers/mvcc/mvcc.h"
#include "checkers/shapes/forms.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {

std::string SilentMvccWatches(const History& history) {
  // The few watches that a node may have in a short run can all be of keys that nobody changes.
  constexpr uint64_t kFewestPollsOfANode = 20;
  const FunctionId watch = FunctionNamed(history, "watch"), poll = FunctionNamed(history, "poll");
  const ValueTable& values = history.values();
  struct Node {
    uint64_t polls = 0;
    bool delivers = false;
  };
  std::map<std::string_view, Node> nodes;
  bool any_event = false;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if ((op.function != watch && op.function != poll) || op.outcome != Outcome::kOk) continue;
    const ValueId messages = FieldOf(values, op.output, "messages");
    if (!values.IsList(messages) || FieldOf(values, op.input, "id") == kNoValue) continue;
    Node& node = nodes[history.node_names()[i < history.nodes().size() ? history.nodes()[i] : 0]];
    ++node.polls;
    for (const ValueId message : values.Elements(messages)) {
      const ValueId events = FieldOf(values, message, "events");
      const bool has_events = values.IsList(events) && !values.Elements(events).empty();
      any_event = any_event || has_events;
      // A member that was cut off may get to no event before a compaction ends its watches.
      node.delivers |= has_events || FieldOf(values, message, "compacted") != kNoValue;
    }
  }
  if (!nodes.empty() && !any_event) return "no watch delivered an event, so none was tested";
  std::vector<std::string> silent;
  for (const auto& [name, node] : nodes) {
    if (!name.empty() && !node.delivers && node.polls >= kFewestPollsOfANode) {
      silent.emplace_back(name);
    }
  }
  if (silent.empty()) return "";
  return Format("no watch on {} delivered an event, so those were not tested",
                Alternatives(silent));
}

}  // namespace cleave
