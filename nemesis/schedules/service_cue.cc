// See service_cue.h.
#include "nemesis/schedules/service_cue.h"

#include <algorithm>
#include <utility>

#include "harness/history/faults/requested_fault.h"

namespace cleave {
namespace {

constexpr int64_t kLongestWaitForService = 60 * kSecond;
/// Under a fault, a store may be right not to serve.
constexpr int64_t kLongestWaitUnderFaults = 5 * kSecond;

}  // namespace

void ServiceCue::Take(const Event& event) {
  watch_.Take(event);
  if (event.type == EventType::kInvoke) return;
  if (event.process == kNemesis) {
    const auto operation = FaultOperation::Parse(event.f);
    if (!operation) return;
    if (event.error.is_null()) faults_ += operation->starts ? 1 : -1;
    stepped_ = event.time;
    served_.reset();
    return;
  }
  const auto node = watch_.nodes().find(event.node);
  if (served_ || node == watch_.nodes().end() || node->second.wrote < stepped_) return;
  served_ = event.time;
  dead_ = false;
}

std::optional<int64_t> ServiceCue::Due(int64_t due, int64_t time, int64_t now) {
  if (served_) {
    late_ = std::max<int64_t>(0, *served_ + time - due);
    return due + late_;
  }
  if (dead_) return due + late_;
  const int64_t limit = faults_ > 0 ? kLongestWaitUnderFaults : kLongestWaitForService;
  late_ = std::clamp<int64_t>(now - due, 0, limit);
  if (late_ < limit) return std::nullopt;
  dead_ = faults_ <= 0;
  return due + late_;
}

int64_t ServiceCue::Invoked() {
  waited_ += late_;
  return std::exchange(late_, 0);
}

}  // namespace cleave
