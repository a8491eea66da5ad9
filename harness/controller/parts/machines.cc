// Records the machines of --cluster, notices a lost one, and releases them at the end.
#include "harness/cluster/remote/remote_cluster.h"
#include "harness/controller/parts/parts.h"

namespace cleave {

void SetUpMachines(const LiveRun& run) {
  RemoteCluster* const cluster = run.remote;
  if (cluster == nullptr) return;
  run.setup.machines = cluster->machines().facts;
  PartCallbacks part;
  part.lost = [cluster] { return cluster->Lost(); };
  part.hurry = [cluster] {
    for (const auto& link : cluster->machines().links) link->Hurry();
  };
  part.release = [cluster](std::vector<std::string>* warnings) {
    return CloseMachines(cluster->machines(), warnings);
  };
  run.setup.parts.push_back(PartOf(std::move(part)));
}

}  // namespace cleave
