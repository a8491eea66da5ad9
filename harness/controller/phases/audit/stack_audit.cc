// See stack_audit.h.
#include "harness/controller/phases/audit/stack_audit.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/run/nodes/target_part.h"

namespace cleave {
namespace {

std::vector<Link> LinksToStores(std::span<const StackRole> roles) {
  std::vector<Link> links;
  for (const StackRole& role : roles) {
    for (const StackRole& store : roles) {
      for (int i = 0; !role.store && store.store && i < role.nodes * store.nodes; ++i)
        links.emplace_back(role.first + i / store.nodes, store.first + i % store.nodes);
    }
  }
  return links;
}

}  // namespace

asio::awaitable<void> StackAudit::AtRest(const LastPhase& phase, Rest rest, TestOutcome* outcome) {
  if (rest != kAfterLastWrites || HasFailedOtherwise(*outcome)) co_return;
  const std::vector<const TargetPart*> parts = setup_.target.parts();
  phase.clients.Close();
  for (size_t i = 0; i < parts.size(); ++i) {
    for (const auto& node : parts[i]->nodes()) {
      if (!roles_[i].store) co_await node->Kill();
    }
  }
  // The kernel of a killed program sends its last requests again, and they must not reach a store.
  setup_.cluster.network().Cut(LinksToStores(roles_));
  for (size_t i = 0; i < parts.size(); ++i) {
    if (!roles_[i].store) continue;
    Json record = co_await AuditStore(i, phase, *outcome);
    for (size_t step = 0; step < ListAt(record, "unchecked").size(); ++step) {
      Unchecked named = UncheckedFromJson(record["unchecked"][step]);
      named.subject += Format(" in {}", roles_[i].name);
      record["unchecked"][step] = ToJson(named);
    }
    for (const auto& [key, value] : record.items()) {
      if (!value.is_array()) outcome->audit[key] = value;
      for (const Json& item : ListAt(record, key.c_str())) outcome->audit[key].push_back(item);
    }
  }
  // The dumps say nothing about what the application has promised.
  if (!outcome->audit.is_null()) outcome->audit["judged_data"] = false;
}

asio::awaitable<Json> StackAudit::AuditStore(size_t index, const LastPhase& phase,
                                             TestOutcome outcome) {
  const TargetPart& part = *setup_.target.parts()[index];
  const StackRole& role = roles_[index];
  const TestSetup store = {.options = setup_.options,
                           .version = setup_.version,
                           .directory = setup_.directory,
                           .cluster = part.cluster(),
                           .target = part.target(),
                           .workload = {},
                           .nemesis = setup_.nemesis,
                           .roles = RolesOfNodes(role.store->roles, role.nodes),
                           .search_ends = setup_.search_ends};
  const RecoveryPhase& whole = phase.recovery;
  const RecoveryPhase recovery = {store.cluster, store.target,  store.roles, whole.unhealed,
                                  whole.limit,   whole.give_up, whole.warn,  whole.hopeless};
  const LastPhase last = {recovery,     store.workload, phase.runner, phase.clients,
                          phase.places, phase.calls,    phase.table};
  audit_ = std::make_unique<Audit>(plan_(store, role), store, std::span<const FaultInfo>());
  co_await audit_->BeforeClients();
  co_await audit_->AtRest(last, kBeforeLastWrites, &outcome);
  co_await audit_->AtRest(last, kAfterLastWrites, &outcome);
  audit_ = nullptr;
  co_return outcome.audit;
}

}  // namespace cleave
