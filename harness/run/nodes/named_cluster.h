// Nodes that have only a name, an address and folders. The clusters of --connect, of a rehearsal
// and of tests are made of such nodes.
#pragma once

#include "harness/base/format.h"
#include "harness/run/cluster.h"

namespace cleave {

/// Throws at each request for a program, unless a derived class answers the request.
class NamedNode : public Node {
 public:
  explicit NamedNode(std::string name, std::string address = "", std::filesystem::path folder = {})
      : data(folder),
        logs(std::move(folder)),
        name_(std::move(name)),
        address_(address.empty() ? name_ : std::move(address)) {
    if (!logs.empty()) std::filesystem::create_directories(logs);
  }

  const std::string& name() const override { return name_; }
  const std::string& address() const override { return address_; }
  const std::filesystem::path& data_directory() const override { return data; }
  const std::filesystem::path& log_directory() const override { return logs; }
  asio::awaitable<void> Start(const Program&) override { throw OutOfReach(); }
  asio::awaitable<void> Kill() override { throw OutOfReach(); }
  asio::awaitable<void> Stop(std::chrono::milliseconds) override { throw OutOfReach(); }
  void Pause() override { throw OutOfReach(); }
  void Resume() override { throw OutOfReach(); }
  bool Running() const override { return false; }
  std::string ExitDescription() const override { return ""; }
  std::vector<ProcessState> Processes() const override { return {}; }

  std::filesystem::path data, logs;

 private:
  std::logic_error OutOfReach() const {
    return std::logic_error(Format("Cleave has no access to the machine of {}", name_));
  }

  std::string name_, address_;
};

class UnreachableNetwork : public Network {
 public:
  void Cut(std::span<const Link>) override {
    throw std::logic_error("Cleave has no access to the network between the nodes");
  }
  std::vector<Link> CutLinks() const override { return {}; }
  uint64_t DroppedPackets() const override { return 0; }
};

template <typename NodeType, typename NetworkType = UnreachableNetwork>
class NamedCluster : public Cluster {
 public:
  /// Makes the next node, whose constructor gets "n1", "n2", … before these arguments.
  template <typename... Arguments>
  NodeType& Add(const Arguments&... arguments) {
    nodes_.push_back(std::make_unique<NodeType>(NextName(), arguments...));
    return node(static_cast<int>(nodes_.size()) - 1);
  }
  std::string NextName() const {
    return std::string("n").append(std::to_string(nodes_.size() + 1));
  }

  std::span<const std::unique_ptr<Node>> nodes() const override { return nodes_; }
  NetworkType& network() override { return network_; }
  NodeType& node(int i) const { return static_cast<NodeType&>(*nodes_[i]); }

 private:
  std::vector<std::unique_ptr<Node>> nodes_;
  NetworkType network_;
};

}  // namespace cleave
