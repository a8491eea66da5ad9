// See connected_cluster.h.
#include "harness/remote/connected_cluster.h"

#include <sys/prctl.h>
#include <unistd.h>

#include "harness/run/logins/store_url.h"

namespace cleave {
namespace {

[[noreturn]] void ThrowOutOfReach() {
  throw std::logic_error("with --connect, Cleave has no access to the store's machines");
}

class ConnectedNode : public Node {
 public:
  ConnectedNode(std::string name, std::string host, const std::filesystem::path& run)
      : name_(std::move(name)), host_(std::move(host)), folder_(absolute(run) / "nodes" / name_) {
    std::filesystem::create_directories(folder_);
  }

  const std::string& name() const override { return name_; }
  const std::string& address() const override { return host_; }
  const std::filesystem::path& data_directory() const override { return folder_; }
  const std::filesystem::path& log_directory() const override { return folder_; }
  asio::awaitable<void> Start(const Program&) override { ThrowOutOfReach(); }
  asio::awaitable<void> Kill() override { ThrowOutOfReach(); }
  asio::awaitable<void> Stop(std::chrono::milliseconds) override { ThrowOutOfReach(); }
  void Pause() override { ThrowOutOfReach(); }
  void Resume() override { ThrowOutOfReach(); }
  bool Running() const override { return true; }
  std::string ExitDescription() const override { return ""; }
  std::vector<ProcessState> Processes() const override { return {}; }

 private:
  const std::string name_, host_;
  const std::filesystem::path folder_;
};

class ConnectedCluster : public Cluster, private Network {
 public:
  ConnectedCluster(const std::string& urls, const std::filesystem::path& run) {
    for (const StoreUrl& url : ParseStoreUrls(urls)) {
      const std::string name = std::string("n").append(std::to_string(nodes_.size() + 1));
      nodes_.push_back(std::make_unique<ConnectedNode>(name, url.host, run));
    }
  }

  std::span<const std::unique_ptr<Node>> nodes() const override { return nodes_; }
  Network& network() override { return *this; }

 private:
  void Cut(std::span<const Link>) override { ThrowOutOfReach(); }
  std::vector<Link> CutLinks() const override { return {}; }
  uint64_t DroppedPackets() const override { return 0; }

  std::vector<std::unique_ptr<Node>> nodes_;
};

}  // namespace

std::unique_ptr<Cluster> MakeConnectedCluster(const std::string& urls,
                                              const std::filesystem::path& run) {
  return std::make_unique<ConnectedCluster>(urls, run);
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
