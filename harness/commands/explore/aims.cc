// See aims.h.
#include "harness/commands/explore/aims.h"

#include "harness/commands/explore/store_traits.h"
#include "harness/history/faults/requested_fault.h"

namespace cleave {

std::string NamedFaultDue(const SearchSpace& space, const ChoiceCounts& tonight) {
  constexpr int kRunsPerFurtherSelector = 3;
  if (space.Fixed("nemesis") || !space.Has("order", kRandomKind)) return "";
  const std::vector<std::string>& named = space.setup().survives;
  const bool has_room =
      tonight.all.begun >= kRunsPerFurtherSelector * tonight.Of(kAimAtNamedFault).begun;
  for (const auto& [word, weight] : space.Values("shape")) {
    if (tonight.Of("shape=" + word).begun > 0) continue;
    const std::string fault = RequestedFault(word).fault;
    const bool due = has_room || tonight.Of("fault=" + fault).begun == 0;
    if (std::ranges::contains(named, word) || (due && std::ranges::contains(named, fault))) {
      return word;
    }
  }
  return "";
}

std::vector<std::string> SequencesAfterLateSync(const SearchSpace& space,
                                                const ChoiceCounts& tonight) {
  if (tonight.late_syncs == 0 || tonight.Of(kAimAtLateSync).begun > 0) return {};
  std::vector<std::string> names = PreferencesOfSearch().sequences_of_late_sync;
  std::erase_if(names, [&](const std::string& name) { return !space.Has("sequence", name); });
  return names;
}

bool ShowsNoLeader(const SearchSpace& space, const ChoiceCounts& tonight) {
  const Leadership& leader = space.base().target->traits.leader;
  return leader.none ||
         (!leader.Declared() && tonight.leaderless_runs > 0 && tonight.led_runs == 0);
}

bool StrikesAreDue(const SearchSpace& space, const ChoiceCounts& tonight, double share) {
  const Plan& base = space.base();
  // These targets have their own kinds of run, so strikes get only their usual turn.
  if (OnlyConvergesWithoutLeader(base) || !base.options.run.empty() ||
      !base.target->roles.empty()) {
    return false;
  }
  // If the target gets no storm of leaders, strikes are also the quickest way to find its leader.
  const Leadership& leader = base.target->traits.leader;
  const bool unknown = leader.told_by == Leadership::kNobody && !leader.Declared() &&
                       !GetsStorms(base) && space.limits().nodes > 1 && tonight.led_runs == 0;
  return space.Has("order", kStrikesKind) && (unknown || ShowsNoLeader(space, tonight)) &&
         ShareOfKind(tonight, kStrikesKind) <= share;
}

}  // namespace cleave
