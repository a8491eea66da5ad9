// See phase_clock.h.
#include "harness/controller/phases/phase_clock.h"

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/run/test.h"

namespace cleave {
namespace {

constexpr int64_t kFirstPhaseNotice = 10 * kSecond;
/// For a busy machine, and for the steps whose limits are constants.
constexpr int64_t kSlackOfPhase = 600 * kSecond;

int64_t AllowanceOf(RunPhase phase, const TestSetup& setup, int64_t recovery) {
  const TestOptions& options = setup.options;
  const int64_t slack = kSlackOfPhase + (4 * (options.op_timeout + options.fault_timeout));
  const int64_t nodes = std::ssize(setup.cluster.nodes());
  switch (phase) {
    case RunPhase::kSetup: return slack + (2 * setup.setup_time);
    case RunPhase::kMain: return slack + options.time_limit + options.failover_timeout + recovery;
    case RunPhase::kFinal: return slack + (2 * setup.workload.final_time) + (10 * recovery);
    // A rolling restart waits for each node.
    case RunPhase::kAudit: return slack + ((nodes + 3) * recovery);
    default: return slack + (2 * recovery);
  }
}

}  // namespace

void PhaseClock::Enter(RunPhase phase, int64_t now, int64_t recovery) {
  phase_ = phase;
  began_ = now;
  next_notice_ = kFirstPhaseNotice;
  allowance_ = AllowanceOf(phase, setup_, recovery);
  Progress(now);
}

std::string PhaseClock::WaitsFor(const RunParts& parts) const {
  for (const auto& part : parts) {
    if (std::string what = part->WaitsFor(); !what.empty()) return what;
  }
  if (phase_ == RunPhase::kHeal && setup_.nemesis != nullptr && !setup_.nemesis->Active().empty()) {
    return Format("the end of {}", Join(setup_.nemesis->Active()));
  }
  return phase_ == RunPhase::kFinal ? "answers to the final reads and writes" : "";
}

std::string PhaseClock::Notice(int64_t now, const RunParts& parts) {
  if (now - began_ < next_notice_) return "";
  const std::string what = WaitsFor(parts);
  if (what.empty()) return "";
  next_notice_ = 2 * (now - began_);
  return Format("phase {}: still waiting for {}, after {}", PhaseName(phase_), what,
                Duration(now - began_));
}

std::string PhaseClock::Overdue(int64_t now, const RunParts& parts) {
  if (now < deadline_) return "";
  deadline_ = INT64_MAX;
  const std::string what = WaitsFor(parts);
  return Format("the phase {} did not end within {}{}", PhaseName(phase_), Duration(now - began_),
                what.empty() ? "" : Format("; it waited for {}", what));
}

}  // namespace cleave
