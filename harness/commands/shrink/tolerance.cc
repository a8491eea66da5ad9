// See tolerance.h.
#include "harness/commands/shrink/tolerance.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "nemesis/choice.h"
#include "reports/html.h"

namespace cleave {
namespace {

/// The nodes of an anonymous shape get names that no other fault has.
std::set<std::string> NodesTakenAway(const Schedule& schedule, size_t start) {
  const Strikes strikes = InfoOf(schedule.faults[start]).strikes;
  if (strikes != Strikes::kNodes && strikes != Strikes::kLinks) return {};
  Json value = SupposeNodes(schedule.names, schedule.nodes, schedule.faults[start].value);
  const std::string own = value == schedule.faults[start].value ? "" : std::to_string(start);
  if (value.contains("links")) value.erase("links");
  if (!ListAt(value, "groups").empty()) {
    Json& groups = value["groups"];
    groups.erase(std::ranges::max_element(groups, {}, [](const Json& g) { return g.size(); }));
  }
  std::set<std::string> nodes;
  ForEachWord(&value, [&](std::string* word) { nodes.insert(own + *word); });
  if (!nodes.empty()) return nodes;
  const std::string shape = TextAt(value, "shape", strikes == Strikes::kNodes ? "one" : "");
  for (int i = NodesTaken(shape, schedule.nodes); i > 0; --i) {
    nodes.insert(Format("{}/{}", start, i));
  }
  return nodes;
}

int LevelOfHarm(int taken, int nodes) {
  return taken == 0 ? 0 : taken <= MinorityOf(nodes) ? 1 : taken < nodes ? 2 : 3;
}

/// By the name of the fault; "" stands for all faults at once. A further entry for each says what
/// it does to a group, if that is worse than the loss of a minority.
std::map<std::string, int> HarmOf(const Schedule& schedule, const StoreShape& shape,
                                  bool without_links) {
  constexpr int64_t kToRejoin = 500 * kMillisecond;
  std::map<std::string, int> harm;
  const auto note = [&](const std::string& fault, const NodeSet& taken) {
    const int count = static_cast<int>(taken.size());
    harm[fault] = std::max(harm[fault], LevelOfHarm(count, schedule.nodes));
    for (const ReplicaGroup& group : shape.groups) {
      if (group.Among(taken) <= LargestMinority(group.size())) continue;
      int& worst = harm[Format("{} in a group", fault)];
      worst = std::max(worst, LevelOfHarm(group.Among(taken), group.size()));
    }
  };
  std::map<std::string, int64_t> away_until;
  for (const Episode& episode : Episodes(schedule)) {
    const ScheduledFault& start = schedule.faults[episode.start];
    if (without_links && InfoOf(start).strikes == Strikes::kLinks) continue;
    const int64_t back = episode.stop ? schedule.faults[*episode.stop].at + kToRejoin : INT64_MAX;
    std::erase_if(away_until, [&](const auto& away) { return away.second <= start.at; });
    const std::set<std::string> nodes = NodesTakenAway(schedule, episode.start);
    for (const std::string& node : nodes) away_until[node] = std::max(away_until[node], back);
    note(InfoOf(start).name, nodes);
    NodeSet away;
    for (const auto& [node, until] : away_until) away.insert(node);
    note("", away);
  }
  return harm;
}

}  // namespace

void Tolerance::Include(const Scenario& original) {
  for (const auto& [fault, harm] : HarmOf(original.schedule, shape_, false)) {
    harm_[fault] = std::max(harm_[fault], harm);
  }
  // A storm cuts any links, and some storms kill single nodes.
  const auto allow_minority = [this](const char* fault) {
    harm_[fault] = std::max(harm_[fault], 1);
  };
  for (const ScheduledFault& fault : original.schedule.faults) {
    if (!InfoOf(fault).Has(kForcesElections)) continue;
    allow_minority("");
    cuts_all_links_ = true;
    const Json& without = ListAt(fault.value, "without");
    if (std::count(without.begin(), without.end(), "kill") > 0) continue;
    if (InfoOf(fault).Has(kKillsServers)) allow_minority("kill");
  }
}

bool Tolerance::Allows(const Scenario& scenario) const {
  const std::map<std::string, int> all = HarmOf(scenario.schedule, shape_, cuts_all_links_);
  return std::ranges::all_of(all, [this](const auto& harm) {
    return harm_.contains(harm.first) && harm.second <= harm_.at(harm.first);
  });
}

}  // namespace cleave
