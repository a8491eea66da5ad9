// See client_places.h.
#include "harness/run/clients/client_places.h"

#include <algorithm>

#include "harness/history/convergence.h"
#include "harness/run/convergence_stages.h"
#include "harness/run/target.h"

namespace cleave {

ClientPlaces::ClientPlaces(const TestSetup& setup, const ServiceSurvey& survey)
    : setup_(setup),
      survey_(survey),
      nodes_(NodesWithClients(setup)),
      described_(setup.target.Traits().users_client) {}

Node& ClientPlaces::NodeOf(int32_t thread) const {
  if (const auto& reads = setup_.workload.convergence) {
    if (const int32_t visited = reads->NodeOf(thread); visited >= 0) return *nodes_[visited];
  }
  const auto away = away_.find(thread);
  return away != away_.end() ? *away->second : *nodes_[static_cast<size_t>(thread) % nodes_.size()];
}

Node& ClientPlaces::NodeOf(const Event& event) const {
  return NodeOf(event.process % setup_.options.concurrency);
}

std::vector<Node*> ClientPlaces::WithoutThread() const {
  return {std::ranges::next(nodes_.begin(), setup_.options.concurrency, nodes_.end()),
          nodes_.end()};
}

void ClientPlaces::Take(const Event& event, int32_t thread) {
  if (!described_ || OnlyConverges(setup_.options.consistency)) return;
  const bool answered = AnsweredWrite(event);
  if (answered) answered_ = &NodeOf(thread);
  if (!survey_.OnlyLeaderServes()) {
    away_.erase(thread);  // The other nodes may only have been slow to begin.
  } else if (!answered && answered_ != nullptr && MayMove(thread)) {
    away_[thread] = answered_;
  }
}

bool ClientPlaces::MayMove(int32_t thread) const {
  constexpr size_t kOneStaysOf = 3;
  // A move ends the client's connection. A lock or a user's workload may keep state in it.
  const Workload& workload = setup_.workload;
  const bool has_state = workload.file != nullptr || !workload.client_file.empty() ||
                         std::ranges::contains(workload.functions, "release");
  return !has_state && static_cast<size_t>(thread) / nodes_.size() % kOneStaysOf != 0;
}

}  // namespace cleave
