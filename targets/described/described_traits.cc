// See described_traits.h.
#include "targets/described/described_traits.h"

#include <algorithm>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

/// A source that does not name its values passes on all that the node says, so it may have a role.
bool MayTellRole(const FactSource& source) {
  if (!source.role.empty() || source.declared.contains("role")) return true;
  const auto names_values = [](const RequestForm& form) { return !form.values.empty(); };
  return source.log == nullptr && std::ranges::none_of(source.ask.requests(), names_values);
}

}  // namespace

Leadership DescribedLeadership(const UserDescription& file) {
  Leadership leader = {.told_by = Leadership::kNobody};
  if (std::ranges::any_of(file.facts, MayTellRole)) leader.told_by = Leadership::kFacts;
  if (file.HasLeader() || !file.groups.ask.empty()) leader.told_by = Leadership::kProbe;
  if (file.leaderless) return {.told_by = Leadership::kNobody, .serves_alone = false, .none = true};
  if (const Json& only = At(file.json, "leader_only"); only.is_boolean()) {
    leader.serves_alone = only.get<bool>();
  }
  leader.consensus_terms = file.consensus_terms;
  leader.elected = file.consensus_terms || file.json.contains("storm");
  return leader;
}

TargetTraits DescribedTraits(const UserDescription& file) {
  TargetTraits traits;
  traits.leader = DescribedLeadership(file);
  traits.stops_by_kill = file.stop_signal == SIGKILL;
  traits.stop_timeout = file.stop_timeout;
  // Only the JSON has the ports in the user's order.
  for (const auto& port : At(file.json, "ports").items()) {
    traits.ports.push_back(static_cast<uint16_t>(file.PortOf(port.key(), 0)));
  }

  traits.users_client = file.json.contains("client");
  traits.client_chooses_node = At(file.json, "client_chooses_node") == true;
  for (const TableFunction& function : file.table) {
    const auto commands =
        std::ranges::count(function.probe.requests(), Transport::kCommand, &RequestForm::transport);
    if (commands > 0) traits.process_per_operation = true;
    traits.writes_replace &= std::ranges::all_of(function.probe.requests(), &RequestForm::replaces);
    const auto sends_value = [](const RequestForm& form) { return form.needed.contains("value"); };
    if (function.type == "counter" && function.name == "add")
      traits.adds_one = std::ranges::none_of(function.probe.requests(), sends_value);
    if (function.name == "write") traits.types_for_bursts.insert(function.type);
  }
  if (traits.process_per_operation) traits.types_for_bursts.clear();

  traits.effects = file.effects;
  traits.lease = file.lease;
  traits.max_lag = file.max_lag;

  const Json& promises = At(file.json, "promises");
  for (const Offer& offer : file.offers) {
    if (promises.is_string() || promises.contains(offer.interface)) {
      traits.promised_types.insert(offer.interface);
    }
  }
  return traits;
}

}  // namespace cleave
