// See untried_roles.h.
#include "harness/controller/results/untried_roles.h"

#include <map>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/record/request/run_place.h"
#include "harness/record/struck_faults.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/role_turns.h"

namespace cleave {
namespace {

using RoleOfNode = std::map<std::string, std::string>;

/// Adds "app/db" and "db/app" if the fault has separated a node of one from a node of the other.
void AddCutLinks(const FaultSpan& fault, RoleOfNode& role_of, std::set<std::string>* had_turn) {
  const Json& groups = ListAt(fault.injected, "groups");
  for (const Json& near : groups) {
    for (const Json& far : groups) {
      for (const Json& from : &near == &far ? Json::array() : near) {
        for (const Json& to : far)
          had_turn->insert(Format("{}/{}", role_of[PlainText(from)], role_of[PlainText(to)]));
      }
    }
  }
}

}  // namespace

std::vector<std::string> UntriedRoles(const TargetInfo& target, const TestOptions& options,
                                      const History& history) {
  if (target.roles.size() < 2 || OnlyConnects(options)) return {};
  const std::vector<NodeRole> roles = RolesOfNodes(target.roles, options.nodes);
  RoleOfNode role_of;
  for (size_t i = 0; i < roles.size(); ++i) role_of[Format("n{}", i + 1)] = roles[i].name;
  std::set<std::string> had_turn;
  for (const FaultSpan& fault : history.course().faults) {
    const FaultInfo* const row = FindFault(fault.fault);
    if (row == nullptr || NeverStruck(fault) || fault.effective == false) continue;
    if (row->strikes == Strikes::kLinks) AddCutLinks(fault, role_of, &had_turn);
    if (row->strikes != Strikes::kNodes) continue;
    // A fault on all nodes cannot show what one role does while the others work on.
    std::set<std::string> struck;
    for (const std::string& node : fault.nodes) struck.insert(role_of[node]);
    if (struck.size() == 1) had_turn.merge(struck);
  }
  for (const RunMark& mark : history.course().Marks({kLinksEvent})) {
    for (const Json& link : ListAt(mark.value, "unused")) had_turn.insert(PlainText(link));
  }
  std::vector<std::string> untried;
  for (const NodeRole& role : target.roles) {
    if (!had_turn.insert(role.name).second) continue;
    untried.push_back(Format("a failure of {} alone (--nemesis kill:{})", role.name, role.name));
  }
  for (const auto& [role, other] : LinksOfStack(target.stack)) {
    const std::string link = NameOfLink(*role, *other);
    if (had_turn.contains(link)) continue;
    untried.push_back(Format(
        "{} (--nemesis partition:{})",
        std::string("the link from ").append(role->name).append(" to ").append(other->name), link));
  }
  return untried;
}

}  // namespace cleave
