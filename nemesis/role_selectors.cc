// See role_selectors.h.
#include "nemesis/role_selectors.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "nemesis/actions/action.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

std::vector<std::string> NodesOfRoleNamed(const std::string& name,
                                          const std::vector<NodeRole>& roles) {
  std::vector<std::string> nodes, names;
  for (size_t i = 0; i < roles.size(); ++i) {
    if (roles[i].name == name) nodes.push_back(Format("n{}", i + 1));
    if (!std::ranges::contains(names, roles[i].name)) names.push_back(roles[i].name);
  }
  if (nodes.empty()) throw UsageError(UnknownWord("role", name, names));
  return nodes;
}

}  // namespace

bool SelectsRole(const std::string& selector, const std::vector<NodeRole>& roles) {
  const std::string name = selector.substr(0, selector.find_first_of(":/"));
  return std::ranges::contains(roles, name, &NodeRole::name);
}

std::vector<Json> ParametersOnRole(const FaultInfo& fault, const std::string& selector,
                                   const std::vector<NodeRole>& roles) {
  const size_t colon = selector.find(':');
  const std::string names = selector.substr(0, colon), word = Format("{}:{}", fault.name, names);
  if (colon != std::string::npos && selector.substr(colon) != ":one") {
    throw UsageError(Format("there is no selector {}: give {} or {}:one", selector, word, word));
  }
  const size_t slash = names.find('/');
  const std::string name = names.substr(0, slash);
  const bool of_nodes = fault.strikes == Strikes::kNodes || fault.strikes == Strikes::kClocks ||
                        StrikesClients(fault) || IsAction(fault);
  if (slash != std::string::npos && (of_nodes || names.substr(slash + 1) == name)) {
    throw UsageError(
        Format("{} is impossible: only a fault of the network takes the link between two roles, as "
               "in partition:app/db",
               word));
  }
  const std::vector<std::string> all = NodesOfRoleNamed(name, roles);
  std::vector<std::vector<std::string>> choices = {all};
  if (colon != std::string::npos) {
    choices.clear();
    for (const std::string& node : all) choices.push_back({node});
  }
  std::vector<Json> parameters;
  for (const std::vector<std::string>& struck : choices) {
    std::vector<std::string> others;
    for (size_t i = 1; i <= roles.size(); ++i) others.push_back(Format("n{}", i));
    if (slash != std::string::npos) others = NodesOfRoleNamed(names.substr(slash + 1), roles);
    std::erase_if(others,
                  [&](const std::string& node) { return std::ranges::count(struck, node); });
    Json& one = parameters.emplace_back();
    one[of_nodes ? "nodes" : "groups"] = of_nodes ? Json(struck) : Json::array({struck, others});
  }
  return parameters;
}

}  // namespace cleave
