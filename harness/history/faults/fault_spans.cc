// See fault_spans.h.
#include "harness/history/faults/fault_spans.h"

#include <algorithm>
#include <map>

#include "harness/history/faults/requested_fault.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// A member of an object; null if there is none.
Json PartOf(const Json& value, const char* name) {
  return value.is_object() ? value.value(name, Json()) : Json();
}

void Complete(const Json& value, FaultSpan* span) {
  const Json effective = PartOf(PartOf(value, "evidence"), "effective");
  // A fault that took effect once did so, even if it was not felt any more when it was healed.
  if (effective.is_boolean()) span->effective = span->effective == true || effective == true;
  if (!span->nodes.empty()) return;
  for (const Json& node : PartOf(value, "nodes")) {
    if (node.is_string()) span->nodes.push_back(node.get<std::string>());
  }
}

void CompleteStart(FaultMoment now, Json value, FaultSpan* span) {
  span->begun = now;
  span->failed = !PartOf(value, "error").is_null();
  span->refused = span->failed && PartOf(value, "evidence").is_null();
  span->action = PartOf(PartOf(value, "evidence"), "action") == true;
  Complete(value, span);
  span->injected = std::move(value);
}

void CompleteStop(FaultMoment now, Json value, FaultSpan* span) {
  if (PartOf(PartOf(value, "evidence"), "healed") == false) {
    span->stopped = {};  // the fault ends with the stop that heals it
  } else {
    span->healed = now;
    if (span->action) span->stopped = now;  // it goes on while its stop waits for it
  }
  Complete(value, span);
  span->removed = std::move(value);
}

/// Jepsen's names without "start-" and "stop-". There `start` heals a kill, if the nemesis kills at
/// all. Otherwise `start` and `stop` are a fault that the history does not name.
std::optional<FaultOperation> JepsenFault(std::string_view name, bool kills) {
  if (name == "kill" || name == "pause") return FaultOperation{true, std::string(name)};
  if (name == "resume") return FaultOperation{false, "pause"};
  if (name == "start") return FaultOperation{!kills, kills ? "kill" : "fault"};
  if (name == "stop") return FaultOperation{false, "fault"};
  return std::nullopt;
}

}  // namespace

std::string NodesWithRoles(const std::vector<std::string>& nodes, const NodeRoles* roles) {
  const auto role = [&](size_t i) {
    return roles != nullptr && i < nodes.size() && roles->contains(nodes[i]) ? roles->at(nodes[i])
                                                                             : "";
  };
  std::string text;
  for (size_t i = 0; i < nodes.size(); ++i) {
    text += (i == 0 ? "" : " ") + nodes[i];
    if (!role(i).empty() && role(i) != role(i + 1)) text += " (" + role(i) + ")";
  }
  return text;
}

std::vector<FaultSpan> SpansOfMarks(std::span<const RunMark> marks) {
  const bool kills = std::ranges::count(marks, "kill", &RunMark::name) > 0;
  std::vector<FaultSpan> spans;
  // By fault and by its word, the latest last.
  std::map<std::pair<std::string, std::string>, std::vector<size_t>> active;
  for (const RunMark& event : marks) {
    const std::string_view name = event.name;
    auto operation = FaultOperation::Parse(name);
    if (!operation) operation = JepsenFault(name, kills);
    if (!operation) continue;
    const bool start = operation->starts, invoked = event.type == EventType::kInvoke;
    const FaultMoment now{event.position, event.time};
    Json value = event.value;
    std::vector<size_t>& unhealed = active[{operation->fault, operation->which}];
    // Jepsen records invocations as info too, so a second info belongs to the same start. If it is
    // an error, a fault that is in force was started again.
    const bool again =
        !unhealed.empty() && spans[unhealed.back()].begun && !PartOf(value, "error").is_null();
    if (start && (invoked || unhealed.empty() || again)) {
      unhealed.push_back(spans.size());
      spans.emplace_back().fault = operation->fault;
      spans.back().asked = now;
    }
    if (unhealed.empty()) continue;  // a stop without a start
    FaultSpan& span = spans[unhealed.back()];
    if (!start && !span.stopped) span.stopped = now;
    if (!invoked) {
      (start ? CompleteStart : CompleteStop)(now, std::move(value), &span);
    } else if (start) {
      span.parameters = std::move(value);
    }
    if (span.refused || span.healed) unhealed.pop_back();
  }
  return spans;
}

std::vector<FaultSpan> FaultSpans(const History& history) { return history.course().faults; }

Position FinalPhase(const History& history) { return history.course().phases.final.position; }

}  // namespace cleave
