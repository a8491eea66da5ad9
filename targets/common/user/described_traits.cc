// See described_traits.h.
#include "targets/common/user/described_traits.h"

#include <algorithm>

#include "harness/base/json_at.h"

namespace cleave {

TargetTraits DescribedTraits(const UserDescription& file) {
  TargetTraits traits;
  if (const Json& only = At(file.json, "leader_only"); only.is_boolean()) {
    traits.leader_only = only.get<bool>();
  }
  traits.has_leader = file.HasLeader() || !file.facts.empty() || traits.leader_only == true;
  traits.stops_by_kill = file.stop_signal == SIGKILL;
  traits.stop_timeout = file.stop_timeout;
  // Only the JSON has the ports in the user's order.
  for (const auto& port : At(file.json, "ports").items()) {
    traits.ports.push_back(static_cast<uint16_t>(file.PortOf(port.key(), 0)));
  }

  traits.users_client = file.json.contains("client");
  for (const TableFunction& function : file.table) {
    const auto commands =
        std::ranges::count(function.probe.requests(), Transport::kCommand, &RequestForm::transport);
    if (commands > 0) traits.process_per_operation = true;
    if (function.name == "write") traits.types_for_bursts.insert(function.type);
  }
  if (traits.process_per_operation) traits.types_for_bursts.clear();

  const Json& promises = At(file.json, "promises");
  for (const Offer& offer : file.offers) {
    if (promises.is_string() || promises.contains(offer.interface)) {
      traits.promised_types.insert(offer.interface);
    }
  }
  return traits;
}

}  // namespace cleave
