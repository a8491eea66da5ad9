// See service_gate.h.
#include "nemesis/service_gate.h"

#include <algorithm>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

constexpr int64_t kLongestGateWait = 60 * kSecond;
/// A shorter silence delays nothing, so faults still strike during elections.
constexpr int64_t kShortestOutage = kSecond;
/// After an outage the store may serve for a third of its length: a quarter of the time.
constexpr int64_t kOutagePerRest = 3;

}  // namespace

ServiceGate::ServiceGate(const std::vector<std::string>& faults, int64_t recovery_time)
    : patience_(std::min(recovery_time, kLongestGateWait)) {
  for (const std::string& word : faults) unstarted_.insert(RequestedFault(word).fault);
}

void ServiceGate::Take(const Event& event) {
  now_ = event.time;
  if (answered_ < 0) answered_ = now_;
  if (event.process == kNemesis) {
    const auto operation = FaultOperation::Parse(event.f);
    if (operation && operation->starts) unstarted_.erase(operation->fault);
    if (operation && !operation->starts) healed_ = now_;
  } else if (StoreAnswered(event)) {
    const int64_t outage = now_ - answered_;
    if (answered_ < healed_ && outage > kShortestOutage) {
      rested_ = std::max(rested_, now_) + outage / kOutagePerRest;
    }
    answered_ = now_;
  }
}

bool ServiceGate::Open() const {
  if (!unstarted_.empty() || now_ - healed_ >= patience_) return true;
  const bool down = answered_ < healed_ && now_ - answered_ > kShortestOutage;
  return !down && now_ >= rested_;
}

}  // namespace cleave
