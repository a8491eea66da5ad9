// See waking_write.h.
#include "harness/controller/phases/audit/waking_write.h"

#include <algorithm>

namespace cleave {
namespace {

/// The write may have added an element to a set.
bool HasAllEarlierElements(const CopyDifference& change) {
  const Json earlier = change.usual_value.value_or(Json()),
             now = change.other_value.value_or(Json());
  if (!earlier.is_array() || !now.is_array()) return false;
  const std::set<Json> elements(now.begin(), now.end());
  return std::ranges::all_of(earlier, [&](const Json& one) { return elements.contains(one); });
}

/// It may also have raised a counter or a revision.
bool HasRisen(const CopyDifference& change) {
  const Json earlier = change.usual_value.value_or(Json()),
             now = change.other_value.value_or(Json());
  return earlier.is_number() && now.is_number() && now > earlier;
}

}  // namespace

asio::awaitable<bool> SendWakingWrite(const LastPhase& phase, int64_t* sent) {
  constexpr int64_t kUnusedNumber = 2'000'000'000;
  for (Node* node : phase.nodes) {
    const Op write = phase.workload.write_again(kUnusedNumber + (*sent)++).front();
    const Completion done = co_await phase.clients.Ask(*node, write);
    if (done.outcome == Outcome::kOk) co_return true;
  }
  co_return false;
}

std::vector<CopyDifference> ChangesDespiteWrite(std::vector<CopyDifference> before,
                                                const std::vector<CopyDifference>& after) {
  if (after.empty()) return before;  // The write must show, or it has only filled a gap.
  std::map<std::pair<std::vector<std::string>, std::string>, const CopyDifference*> later;
  for (const CopyDifference& change : after) later[{change.others, change.path}] = &change;
  std::erase_if(before, [&](const CopyDifference& change) {
    // An object that was missing may have come back with other fields.
    const auto next = later.lower_bound({change.others, change.object});
    const bool differs = next != later.end() && next->second->others == change.others &&
                         next->second->object == change.object;
    const auto same = later.find({change.others, change.path});
    if (same == later.end()) return change.path != change.object || !differs;
    const CopyDifference& now = *same->second;
    if (now.other_value == change.other_value || HasRisen(change) || HasAllEarlierElements(change))
      return false;
    return HasAllEarlierElements(now) || HasRisen(now);
  });
  return before;
}

}  // namespace cleave
