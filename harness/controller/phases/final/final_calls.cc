// See final_calls.h.
#include "harness/controller/phases/final/final_calls.h"

#include "harness/run/clients/answers.h"
#include "workloads/types/written_once.h"

namespace cleave {

void FinalCalls::Take(const Event& event, const Node& asked, RunPhase phase) {
  constexpr size_t kMostReads = 2000;
  const bool ok = event.type == EventType::kOk;
  if (const auto* key = event.key.get_ptr<const std::string*>(); key && IsKeyWrittenOnce(*key)) {
    if (ok && !event.value.is_null()) stored_.insert(*key);
    // Otherwise a follower has probably refused its write, so no replica needs to have it.
    if (!stored_.contains(*key)) return;
  }
  if (phase != RunPhase::kFinal && phase != RunPhase::kAudit) return;
  if (event.type != EventType::kInvoke) {
    const auto call = open_.extract(event.process);
    if (!call || !ok) return;
    slowest_read_ = std::max(slowest_read_, event.time - call.mapped().time);
    answered_.emplace(&asked, call.mapped().place);
  } else if (IsRead(event.f, event.value)) {
    const std::string name = event.f + DumpJson(event.key) + DumpJson(event.value);
    if (reads_.size() < kMostReads && places_.emplace(name, reads_.size()).second) {
      reads_.push_back(MakeOp(event.f, event.value, event.key));
    }
    if (places_.contains(name)) open_[event.process] = {places_.at(name), event.time};
  } else {
    only_reads_ = false;
  }
}

std::vector<Op> FinalCalls::UnreadOn(const Node& node) const {
  std::vector<Op> unread;
  for (size_t place = 0; place < reads_.size(); ++place) {
    if (!answered_.contains({&node, place})) unread.push_back(reads_[place]);
  }
  return unread;
}

}  // namespace cleave
