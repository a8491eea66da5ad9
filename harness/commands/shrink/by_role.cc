// See by_role.h.
#include "harness/commands/shrink/by_role.h"

#include <set>

#include "harness/base/format.h"
#include "harness/commands/shrink/scenario.h"
#include "nemesis/choice.h"
#include "nemesis/points/log_stall_fault.h"
#include "reports/html.h"

namespace cleave {
namespace {

size_t JsonSize(const Json& json) { return json.size(); }

/// Whether the links are exactly those between the groups. Those of a bridge are not.
bool GroupsSayItAll(const Json& value) {
  const Json& groups = ListAt(value, "groups");
  std::set<Json> links;
  for (size_t a = 0; a < groups.size(); ++a) {
    for (size_t b = At(value, "one-way") == true ? a : 0; b < groups.size(); ++b) {
      if (a == b) continue;
      for (const Json& from : groups[a]) {
        for (const Json& to : groups[b]) {
          links.emplace(Format("{}>{}", from.get<std::string>(), to.get<std::string>()));
        }
      }
    }
  }
  return links == std::set<Json>(value["links"].begin(), value["links"].end());
}

size_t CountNodeWords(Json value) {
  size_t words = 0;
  ForEachWord(&value, [&words](std::string*) { ++words; });
  return words;
}

void CallTheLargestGroupOthers(size_t nodes, const std::string& leader, Json* value) {
  if (!value->contains("groups") || CountNodeWords(*value) != nodes) return;
  Json* largest = nullptr;
  for (Json& group : (*value)["groups"]) {
    if (group.size() == 1 && group[0] == Json(leader)) continue;
    if (largest == nullptr || group.size() > largest->size()) largest = &group;
  }
  if (largest != nullptr) *largest = Json::array({kOtherNodes});
}

}  // namespace

Json StruckNodes(const Json& parameters) {
  const Json& groups = ListAt(parameters, "groups");
  if (groups.empty()) return ListAt(parameters, "nodes");
  return *std::ranges::min_element(groups, {}, JsonSize);
}

void TidyRecordedFault(int nodes, ScheduledFault* fault) {
  Json& value = fault->value;
  if (CountNodeWords(value) == 0 || StallsAtLogs(value)) return;
  const std::string shape = TextAt(value, "shape");
  if (shape == kForGood) {
    value.erase("nodes");
    return;
  }
  if (shape == "leader" && StruckNodes(value).size() == 1) {
    fault->leader = StruckNodes(value)[0].get<std::string>();
  }
  for (const char* derived : {"shape", "instead-of"}) value.erase(derived);
  if (At(value, "one-way") == false) value.erase("one-way");
  bool all = std::cmp_equal(ListAt(value, "nodes").size(), nodes) &&
             std::ranges::contains(InfoOf(*fault).shapes, "all");
  if (value.contains("links")) {
    all = std::cmp_equal(value["links"].size(), nodes * (nodes - 1)) && !value.contains("one-way");
    value.erase("nodes");
    value.erase(GroupsSayItAll(value) ? "links" : "groups");
  }
  if (!all) return;
  for (const char* list : {"nodes", "groups", "links"}) value.erase(list);
  value["shape"] = "all";
}

std::optional<Schedule> WithRoleWords(Schedule schedule, int followers) {
  const Schedule original = schedule;
  AskForLeaders(&schedule);
  for (size_t i = 0; i < schedule.faults.size(); ++i) {
    Json& value = schedule.faults[i].value;
    const std::string& leader = original.faults[i].leader;
    if (CountNodeWords(value) == 0) continue;
    if (leader.empty() || value.erase(kAsLeader) == 0) return std::nullopt;
    CallTheLargestGroupOthers(schedule.nodes, leader, &value);
    std::set<std::string> singled_out;
    ForEachWord(&value, [&](std::string* word) {
      if (*word == kOtherNodes) return;
      if (*word != leader) singled_out.insert(*word);
      *word = *word == leader ? "leader" : "follower";
    });
    followers -= static_cast<int>(singled_out.size());
    if (followers < 0) return std::nullopt;
  }
  return schedule;
}

void AskForLeaders(Schedule* schedule) {
  constexpr int64_t kAtOnce = 200 * kMillisecond;
  std::string known;
  int64_t busy_until = 0;
  bool settled = false;  // from the first lasting fault on, each name must stay with its node
  for (const Episode& episode : Episodes(*schedule)) {
    ScheduledFault& fault = schedule->faults[episode.start];
    const std::string leader = std::exchange(fault.leader, "");
    // A store under a fault answers slowly, so it is asked again only if there is news.
    const bool news = leader != known || fault.at > busy_until;
    if (!settled && news && !leader.empty() && CountNodeWords(fault.value) > 0) {
      fault.value[kAsLeader] = leader;
      known = leader;
    }
    settled = settled || IsLasting(fault);
    if (episode.stop)
      busy_until = std::max(busy_until, schedule->faults[*episode.stop].at + kAtOnce);
  }
}

}  // namespace cleave
