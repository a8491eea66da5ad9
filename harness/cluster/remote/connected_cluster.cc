// See connected_cluster.h.
#include "harness/cluster/remote/connected_cluster.h"

#include <sys/prctl.h>
#include <unistd.h>

#include "harness/record/logins/store_url.h"
#include "harness/run/nodes/named_cluster.h"

namespace cleave {
namespace {

class ConnectedNode : public NamedNode {
 public:
  using NamedNode::NamedNode;
  bool Running() const override { return true; }
};

}  // namespace

std::unique_ptr<Cluster> MakeConnectedCluster(const std::string& urls,
                                              const std::filesystem::path& run) {
  auto cluster = std::make_unique<NamedCluster<ConnectedNode>>();
  for (const StoreUrl& url : ParseStoreUrls(urls)) {
    cluster->Add(url.host, absolute(run) / "nodes" / cluster->NextName());
  }
  return cluster;
}

OutliveCaller::OutliveCaller() : caller_(getppid()) {
  signal(SIGQUIT, SIG_DFL);  // a shell ignores it in background jobs
  prctl(PR_SET_PDEATHSIG, SIGQUIT);
}

OutliveCaller::~OutliveCaller() {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != caller_) raise(SIGKILL);
}

}  // namespace cleave
