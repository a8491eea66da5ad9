// See first_write.h.
#include "nemesis/first_write.h"

#include <algorithm>
#include <utility>

#include "harness/run/clients/answers.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

constexpr int64_t kLongestWaitForWrite = 60 * kSecond;
/// After so many reads without any call of a write, the workload may be one that never writes.
constexpr int64_t kReadsOfPureReader = 50;
/// A workload may leave nodes without writes, and a node may never answer.
constexpr int kWritesOfEachNode = 3;
constexpr size_t kMostQuestionsPerNode = 12;
constexpr int64_t kLongestSurvey = 2 * kSecond;

}  // namespace

FirstWrite::FirstWrite(int64_t recovery_time, size_t nodes)
    : patience_(recovery_time > 0 ? std::min(recovery_time, kLongestWaitForWrite)
                                  : kLongestWaitForWrite),
      nodes_(nodes) {}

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
  if (ok && writes && written_ < 0) written_ = event.time;
  over_ = (written_ >= 0 && HasAskedEveryNode(event, writes)) ||
          only_reads_ >= kReadsOfPureReader || event.time - begin_ >= patience_;
}

bool FirstWrite::HasAskedEveryNode(const Event& event, bool writes) {
  if (writes) ++asked_[event.node];
  const auto enough = [](const auto& node) { return node.second >= kWritesOfEachNode; };
  return nodes_ < 2 || std::cmp_greater_equal(std::ranges::count_if(asked_, enough), nodes_) ||
         ++completions_ >= kMostQuestionsPerNode * nodes_ ||
         event.time - written_ >= kLongestSurvey;
}

}  // namespace cleave
