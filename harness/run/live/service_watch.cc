// See service_watch.h.
#include "harness/run/live/service_watch.h"

#include <algorithm>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/clients/answers.h"

namespace cleave {

bool ServiceWatch::Has(const std::string& fault, unsigned any_trait) const {
  const auto row = std::ranges::find(faults_, fault, &FaultInfo::name);
  return row != faults_.end() && row->Has(any_trait);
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
  if (!Has(operation->fault, kSilencesNodes | kEndsServers)) return;
  if (!operation->starts) {
    away_.erase({operation->fault, operation->which});
  } else if (event.value.contains("nodes")) {
    away_[{operation->fault, operation->which}] = event.value.at("nodes");
  }
}

bool ServiceWatch::Away(const std::string& node) const {
  return std::ranges::any_of(away_, [&](const auto& fault) {
    return std::count(fault.second.begin(), fault.second.end(), node) > 0;
  });
}

bool ServiceWatch::Silence() const {
  return std::ranges::any_of(
      away_, [this](const auto& fault) { return Has(fault.first.first, kSilencesNodes); });
}

}  // namespace cleave
