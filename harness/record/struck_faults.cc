// See struck_faults.h.
#include "harness/record/struck_faults.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/record/history_clock.h"
#include "harness/record/run_effort.h"

namespace cleave {
namespace {

std::vector<std::string> NodesOfSide(const Json& list) {
  std::vector<std::string> strings;
  if (!list.is_array()) return strings;
  for (const Json& item : list)
    strings.push_back(item.is_string() ? item.get<std::string>() : DumpJson(item));
  return strings;
}

void AddFaultsOfAudit(const History& history, std::vector<FaultSpan>* faults) {
  std::map<std::string, FaultSpan> away;  // by node
  for (const RunMark& event : history.course().Marks({kHandoverMark, kHandoverEndedMark})) {
    const Json& value = event.value;
    FaultSpan& span = away[TextAt(value, "node")];
    if (event.name == kHandoverMark) {
      span.fault = TextAt(value, "fault");
      span.nodes = {TextAt(value, "node")};
      span.asked = span.begun = {event.position, event.time};
      span.parameters = {{kHandoverMark, true}};
      span.injected = value;
    } else if (span.begun) {
      span.stopped = span.healed = {event.position, event.time};
      span.removed = value;
      span.effective = At(At(value, "evidence"), "effective") == true;
      faults->push_back(span);
    }
  }
}

}  // namespace

std::string Describe(const FaultSpan& fault) {
  const Json& place = EvidenceOfPlace(fault);
  if (!place.is_null()) return TextAt(place, "place");
  std::string text = fault.fault + (IsOfAudit(fault) ? " by the audit" : "");
  if (fault.injected.contains("how") && fault.healed) {
    const std::string node = TextAt(At(fault.removed, "evidence"), "restarted");
    return text +
           (node.empty() ? ", which never struck" : Format(", which only restarted {}", node));
  }
  if (const std::string change = TextAt(fault.injected, "change"); !change.empty()) {
    const bool drifts = fault.injected.contains("ppm");
    return Format("{} {} by {} {} {}", text, change,
                  DumpJson(At(fault.injected, drifts ? "ppm" : "ms")),
                  drifts ? "ppm:" : "ms:", NodesWithRoles(fault.nodes, fault.roles.get()));
  }
  const std::string shape = TextAt(fault.parameters, "shape", TextAt(fault.injected, "shape"));
  if (!shape.empty() && shape != "groups") text += " " + shape;  // the groups are added below
  const Json& groups = At(fault.injected, "groups").is_array() ? At(fault.injected, "groups")
                                                               : At(fault.parameters, "groups");
  if (groups.is_array() && !groups.empty()) {
    std::string sides;
    for (const Json& group : groups) {
      sides += (sides.empty() ? "" : " | ") + NodesWithRoles(NodesOfSide(group), fault.roles.get());
    }
    return Format("{}: {}", text, sides);
  }
  return fault.nodes.empty()
             ? text
             : Format("{}: {}", text, NodesWithRoles(fault.nodes, fault.roles.get()));
}

std::vector<FaultSpan> FaultsAsStruck(const History& history) {
  std::vector<FaultSpan> faults = history.course().faults;
  const auto times = history.times();
  for (FaultSpan& fault : faults) {
    const auto time_at = [](const Json& json, const char* name) {
      return static_cast<int64_t>(std::min<uint64_t>(CountAt(json, name), 1ULL << 40)) * 1'000'000;
    };
    const Json& place = EvidenceOfPlace(fault);
    const Json& losses = At(At(fault.injected, "evidence"), "destroyed");
    const bool trap = place.contains("after-ms") && fault.stopped;
    if (fault.begun.time == kNoTime || !(trap || (losses.is_object() && !losses.empty()))) continue;
    const FaultMoment latest = trap ? fault.stopped : fault.begun;
    int64_t time =
        trap ? fault.begun.time + time_at(place, "after-ms") : time_at(losses.front(), "at-ms");
    time = std::min(std::max(time, fault.asked.time), latest.time);
    const auto next = std::ranges::lower_bound(times, time, {}, &Times::call);
    const Position call =
        next == times.end() ? kNever : history.operations()[next - times.begin()].call;
    fault.asked = fault.begun = {std::min(call, latest.position), time};
  }
  AddFaultsOfAudit(history, &faults);
  return faults;
}

bool IsOfAudit(const FaultSpan& fault) { return fault.parameters.contains(kHandoverMark); }

bool NeverStruck(const FaultSpan& fault) {
  return fault.refused ||
         (fault.injected.contains("how") && fault.healed && EvidenceOfPlace(fault).is_null() &&
          !At(fault.removed, "evidence").contains("restarted"));
}

bool EndsServers(const FaultSpan& fault) {
  return At(At(fault.injected, "evidence"), "gone") == true ||
         At(EvidenceOfPlace(fault), "gone") == true;
}

}  // namespace cleave
