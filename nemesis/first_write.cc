// See first_write.h.
#include "nemesis/first_write.h"

#include <algorithm>

#include "harness/run/clients/answers.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

constexpr int64_t kLongestWaitForWrite = 60 * kSecond;
/// After so many reads without any call of a write, the workload may be one that never writes.
constexpr int64_t kReadsOfPureReader = 50;

}  // namespace

FirstWrite::FirstWrite(int64_t recovery_time)
    : patience_(recovery_time > 0 ? std::min(recovery_time, kLongestWaitForWrite)
                                  : kLongestWaitForWrite) {}

void FirstWrite::Take(const Event& event) {
  if (over_ || event.process == kNemesis) return;
  if (begin_ < 0) begin_ = event.time;
  if (event.type == EventType::kInvoke) {
    if (IsRead(event.f, event.value)) return;
    writing_.insert(event.process);
    only_reads_ = -1;
    return;
  }
  const bool writes = writing_.erase(event.process) > 0, ok = event.type == EventType::kOk;
  if (ok && only_reads_ >= 0) ++only_reads_;
  over_ = (ok && writes) || only_reads_ >= kReadsOfPureReader || event.time - begin_ >= patience_;
}

}  // namespace cleave
