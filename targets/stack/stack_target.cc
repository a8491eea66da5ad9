// Makes the row of the registry for a stack. It is that of the role with the clients, with the
// nodes and the needs of all roles.
#include "targets/stack/stack_target.h"

#include <algorithm>

#include "targets/described/running.h"
#include "targets/described/user_target.h"
#include "targets/described_targets.h"
#include "targets/stack/stack_run.h"

namespace cleave {
namespace {

/// The inner roles of a store are dropped. They only decide which of its nodes have clients.
std::vector<NodeRole> NodeRolesOf(const StackFile& stack) {
  std::vector<NodeRole> all;
  for (const StackRole& role : stack.roles) {
    const bool serves = &role == &stack.roles[stack.serving];
    if (!serves || !role.store || role.store->roles.empty()) {
      all.push_back({role.name, role.nodes, serves});
      continue;
    }
    for (const NodeRole& inner : RolesOfNodes(role.store->roles, role.nodes)) {
      all.push_back({role.name, 1, inner.clients});
    }
  }
  return all;
}

void RequireStackInstalled(const StackFile& stack) {
  for (size_t i = 0; i < stack.roles.size(); ++i) {
    const auto& store = stack.roles[i].store;
    if (store && store->require_installed) store->require_installed();
    if (!store) RequireDescribedInstalled(std::make_shared<UserDescription>(*stack.commands[i]));
  }
}

}  // namespace

TargetInfo StackTarget(const std::filesystem::path& file, const Json& content,
                       const std::map<std::string, std::string>& settings) {
  const auto stack = std::make_shared<const StackFile>(ReadStackFile(file, content, settings));
  TargetInfo info = TargetOfDescription(stack->front);
  info.content = stack->json;
  info.stack = stack->roles;
  info.roles = NodeRolesOf(*stack);
  info.nodes = FewestNodes(info.roles);
  info.traits = TraitsOfStack(*stack, info.traits);
  info.connect = {};
  info.storms = {};
  for (TargetFlag& flag : info.flags) flag.may_differ = false;
  for (const StackRole& role : stack->roles) {
    if (!role.store) continue;
    AddInstallation(*role.store, &info);
    info.start_timeout = std::max(info.start_timeout, role.store->start_timeout);
  }
  if (stack->StoreHasClients()) {
    const TargetInfo& store = *stack->roles[stack->serving].store;
    const bool has_own = stack->json.contains("workloads") || stack->json.contains("effects");
    if (!has_own) info.workload = store.workload;
    if (!has_own) info.offers = store.offers;
    if (!has_own && !stack->json.contains("promises")) info.promises = store.promises;
  }
  info.with_flags = [=](const auto& flags) { return StackTarget(file, content, flags); };
  info.make = [stack](const TargetOptions& options) { return MakeStackRun(stack, options); };
  info.require_installed = [stack] { RequireStackInstalled(*stack); };
  return info;
}

}  // namespace cleave
