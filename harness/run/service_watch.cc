// See service_watch.h.
#include "harness/run/service_watch.h"

#include <algorithm>

#include "harness/history/requested_fault.h"
#include "harness/run/answers.h"

namespace cleave {

bool SilencesNodes(const std::string& fault) {
  return fault == "partition" || fault == "hold" || fault == "pause";
}

bool EndsServers(const std::string& fault) {
  return fault == "kill" || fault == "power-loss" || fault == "shutdown" || fault == "oom-kill";
}

void ServiceWatch::Take(const Event& event) {
  if (event.process == kNemesis) return TakeFault(event);
  if (event.type == EventType::kInvoke) {
    open_[event.process] = {event.time, &nodes_[event.node]};
    return;
  }
  const auto open = open_.find(event.process);
  if (open == open_.end()) return;
  const Call call = open->second;
  if (event.type == EventType::kInfo) open_.erase(open);  // other processes call again
  if (StoreAnswered(event)) call.node->answered = std::max(call.node->answered, call.time);
  if (event.type != EventType::kOk || IsRead(event.f, event.value)) return;
  int64_t& wrote = nodes_[event.node].wrote;
  wrote = std::max(wrote, call.time);
}

void ServiceWatch::TakeFault(const Event& event) {
  const auto operation = FaultOperation::Parse(event.f);
  if (!operation || event.type == EventType::kInvoke) return;
  if (!SilencesNodes(operation->fault) && !EndsServers(operation->fault)) return;
  if (!operation->starts) {
    away_.erase({operation->fault, operation->which});
  } else if (event.value.contains("nodes")) {
    away_[{operation->fault, operation->which}] = event.value.at("nodes");
  }
}

bool ServiceWatch::Away(const std::string& node) const {
  for (const auto& fault : away_) {
    for (const Json& name : fault.second) {
      if (name.is_string() && name.get_ref<const std::string&>() == node) return true;
    }
  }
  return false;
}

bool ServiceWatch::Silence() const {
  return std::ranges::any_of(away_,
                             [](const auto& fault) { return SilencesNodes(fault.first.first); });
}

}  // namespace cleave
