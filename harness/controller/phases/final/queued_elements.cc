// See queued_elements.h. An element counts from its call on, because it may come out before its
// enqueue returns.
#include "harness/controller/phases/final/queued_elements.h"

#include "workloads/types/value_views.h"

namespace cleave {

void QueuedElements::Take(const Event& event) {
  if (!active_) return;
  if (event.f != "enqueue") {
    if (event.type == EventType::kInfo) unknown_take_ = event.time;
    if (event.type != EventType::kOk || event.value.is_null()) return;
    if (event.f == "dequeue") return ComesOut(event.value);
    for (const Json& element : event.value) ComesOut(element);
  } else if (event.type == EventType::kInvoke) {
    open_[event.process] = event.value;
    ++copies_[TokenOf(JsonView(event.value))];
  } else if (const auto call = open_.extract(event.process)) {
    if (event.type == EventType::kFail) Remove(call.mapped());
    const bool inside = copies_.contains(TokenOf(JsonView(call.mapped())));
    if (event.type == EventType::kOk && inside && last_writes_) awaited_.push_back(call.mapped());
  }
}

void QueuedElements::BeginLastWrites() {
  last_writes_ = true;
  awaited_.clear();
}

bool QueuedElements::Remove(const Json& element) {
  const auto copies = copies_.find(TokenOf(JsonView(element)));
  if (copies == copies_.end()) return false;
  if (--copies->second == 0) copies_.erase(copies);
  return true;
}

void QueuedElements::ComesOut(const Json& element) {
  std::erase(awaited_, element);
  if (!Remove(element) && last_writes_) repeated_ = element;
}

}  // namespace cleave
