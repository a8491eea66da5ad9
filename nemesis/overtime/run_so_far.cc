// See run_so_far.h.
#include "nemesis/overtime/run_so_far.h"

#include <algorithm>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

// The limits of the checker, with a margin.
constexpr int64_t kEnoughOk = 12, kShortestSilence = kSecond, kHarmlessSilence = 4 * kSecond;
constexpr double kMostSilence = 0.85;

int64_t SilenceOf(int64_t gap) { return gap > kShortestSilence ? gap : 0; }

bool EvidenceSays(const Json& value, const char* member) {
  return value.contains("evidence") && value["evidence"].value(member, Json()) == true;
}

}  // namespace

void RunSoFar::Take(const Event& event) {
  if (event.process == kNemesis) return TakeFault(event);
  if (event.type == EventType::kInvoke) {
    if (began_ < 0) began_ = answer_ = event.time;
    calls_[event.process] = event.time;
    for (auto& [stop, active] : active_) active.met = true;
    return;
  }
  const auto call = calls_.extract(event.process);
  const bool answered = StoreAnswered(event);
  answered_[event.f] |= answered;
  if (!answered) return;
  down_ += SilenceOf(event.time - answer_);
  answer_ = event.time;
  if (event.type != EventType::kOk || call.empty()) return;
  ++ok_;
  last_ok_call_ = std::max(last_ok_call_, call.mapped());
}

void RunSoFar::TakeFault(const Event& event) {
  const auto operation = FaultOperation::Parse(event.f);
  if (!operation || event.type == EventType::kInvoke) return;
  struck_ = event.time;
  const std::string stop = FaultOperation{false, operation->fault, operation->which}.name();
  const bool effective = EvidenceSays(event.value, "effective");
  if (operation->starts) {
    started_.insert(operation->fault);
    if (!Proven(operation->fault)) first_struck_ = event.time;
    // An action may be over between two operations, and what it did to the data stays.
    const bool met = !calls_.empty() || EvidenceSays(event.value, "action");
    if (!event.value.contains("error")) active_[stop] = {operation->fault, effective, met};
  } else if (const auto active = active_.extract(stop)) {
    if (effective && active.mapped().met) proven_.insert(operation->fault);
  }
}

bool RunSoFar::Proven(const std::string& fault) const {
  return proven_.contains(fault) || std::ranges::any_of(active_, [&](const auto& one) {
           return one.second.fault == fault && one.second.effective && one.second.met;
         });
}

bool RunSoFar::Met(const std::string& fault) const {
  const auto active = active_.find(FaultOperation{false, fault}.name());
  return active == active_.end() || active->second.met;
}

bool RunSoFar::Starved(int64_t now) const {
  if (started_.empty()) return false;
  const int64_t down = down_ + SilenceOf(now - answer_);
  return ok_ < kEnoughOk ||
         std::ranges::any_of(answered_, [](const auto& function) { return !function.second; }) ||
         (down > kHarmlessSilence &&
          static_cast<double>(down) > kMostSilence * static_cast<double>(now - began_));
}

}  // namespace cleave
