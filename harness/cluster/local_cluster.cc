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
#include "harness/cluster/network/local_network.h"
#include "harness/cluster/network/packet_capture.h"
#include "harness/cluster/processes/private_namespaces.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr int kMostNodes = 200;

std::string NodeName(int node) { return "n" + std::to_string(node + 1); }

/// Mounts a file with the names of all nodes over /etc/hosts, in the controller's mount namespace.
/// Every node gets a copy of that namespace.
class Hosts {
 public:
  Hosts(const fs::path& path, int nodes) {
    std::istringstream of_machine(ContentOfFile("/etc/hosts"));
    std::set<std::string> taken = {"localhost", "controller"};
    std::ofstream file(path);
    file << "127.0.0.1 localhost\n" << LocalNetwork::ControllerAddress() << " controller\n";
    for (int node = 0; node < nodes; ++node) {
      file << LocalNetwork::Address(node) << ' ' << NodeName(node) << '\n';
      taken.insert(NodeName(node));
    }
    // A start command may name loopback as the user does, for example by `$(hostname)`.
    for (std::string line; std::getline(of_machine, line);) {
      std::istringstream words(line.substr(0, line.find('#')));
      std::string address;
      words >> address;
      for (std::string name; address.starts_with("127.") && words >> name;) {
        if (taken.insert(name).second) file << address << ' ' << name << '\n';
      }
    }
    file.close();
    if (!file) ThrowErrno("writing " + path.string());
    Checked(mount(path.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr), "mounting /etc/hosts");
  }
  ~Hosts() { umount2("/etc/hosts", MNT_DETACH); }
  Hosts(const Hosts&) = delete;
  Hosts& operator=(const Hosts&) = delete;
};

class LocalCluster : public Cluster {
 public:
  LocalCluster(asio::io_context& io, const LocalClusterOptions& options,
               const fs::path& nodes_directory)
      : network_(options.nodes), hosts_(nodes_directory / "hosts", options.nodes) {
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
  Hosts hosts_;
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
