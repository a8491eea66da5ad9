// Makes a local cluster of a network and its nodes.
#include "harness/cluster/local_cluster.h"

#include <sys/mount.h>

#include <fstream>
#include <set>
#include <sstream>
#include <stdexcept>

#include "harness/base/child_mounts.h"
#include "harness/base/folders.h"
#include "harness/base/read_file.h"
#include "harness/cluster/local_node.h"
#include "harness/cluster/network/hosts_file.h"
#include "harness/cluster/network/local_network.h"
#include "harness/cluster/network/packet_capture.h"
#include "harness/cluster/processes/private_namespaces.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int kMostNodes = 200;

std::string NodeName(int node) { return "n" + std::to_string(node + 1); }

std::vector<HostsFile::Host> HostsOfCluster(int nodes) {
  std::vector<HostsFile::Host> hosts = {{"localhost", {"127.0.0.1"}},
                                        {"controller", {LocalNetwork::ControllerAddress()}}};
  for (int node = 0; node < nodes; ++node) {
    hosts.push_back({NodeName(node), {LocalNetwork::Address(node)}});
  }
  return hosts;
}

class LocalCluster : public Cluster {
 public:
  LocalCluster(asio::io_context& io, const LocalClusterOptions& options,
               const fs::path& nodes_directory)
      : network_(options.nodes), hosts_(nodes_directory / "hosts", HostsOfCluster(options.nodes)) {
    for (int node = 0; node < options.nodes; ++node) {
      nodes_.push_back(std::make_unique<LocalNode>(io, NodeName(node), LocalNetwork::Address(node),
                                                   nodes_directory, network_.net_namespace(node),
                                                   options));
    }
    if (options.files) {
      const fs::path run = nodes_directory.parent_path();
      clients_.emplace(kClientsView, *options.files, run, run / "client-files", nullptr, true);
    }
    if (options.capture) Capture(nodes_directory);
  }

  std::span<const std::unique_ptr<Node>> nodes() const override { return nodes_; }
  Network& network() override { return network_; }
  void GiveName(const std::string& name, const std::vector<std::string>& addresses) override {
    hosts_.Set(name, addresses);
  }

 private:
  void Capture(const fs::path& nodes_directory) {
    std::vector<PacketCapture::Source> sources;
    for (size_t node = 0; node < nodes_.size(); ++node) {
      sources.push_back({network_.net_namespace(static_cast<int>(node)),
                         nodes_directory / nodes_[node]->name() / "packets.pcap"});
    }
    capture_.emplace(sources);
  }

  LocalNetwork network_;
  HostsFile hosts_;
  std::optional<PacketCapture> capture_;
  std::optional<FileView> clients_;
  std::vector<std::unique_ptr<Node>> nodes_;  // last, so that their processes end first
};

}  // namespace

std::unique_ptr<Cluster> MakeLocalCluster(asio::io_context& io,
                                          const LocalClusterOptions& options) {
  if (options.nodes < 1 || options.nodes > kMostNodes) {
    throw std::invalid_argument("a local cluster has 1 to " + std::to_string(kMostNodes) +
                                " nodes");
  }
  if (!InPrivateNamespaces()) throw std::logic_error("a local cluster needs private namespaces");
  const fs::path nodes_directory = fs::absolute(options.run_directory) / "nodes";
  fs::create_directories(nodes_directory);
  const std::string hidden = WhyHiddenFromNodes(fs::canonical(nodes_directory));
  if (!hidden.empty()) throw std::runtime_error("--store " + hidden);
  return std::make_unique<LocalCluster>(io, options, nodes_directory);
}

}  // namespace cleave
