// See worker.h.
#include "harness/cluster/remote/agent/worker.h"

#include <sys/mount.h>
#include <sys/prctl.h>

#include <algorithm>
#include <atomic>
#include <sstream>
#include <thread>

#include "harness/base/read_file.h"
#include "harness/base/write_file.h"
#include "harness/cluster/local_node.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/cluster/remote/agent/adopted_node.h"
#include "harness/cluster/remote/agent/agent.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/cluster/remote/agent/pod/serve_pod.h"
#include "harness/cluster/remote/agent/serve_node.h"
#include "harness/run/faults/call_traps.h"

namespace cleave {
namespace {

constexpr int kTeardownSeconds = 4;

/// Ends a worker whose event loop hangs, e.g. on a disk. The supervisor then heals.
class Watchdog {
 public:
  explicit Watchdog(asio::io_context& io) : timer_(io) {
    Feed();
    std::thread([] {
      while (seconds_left-- > 0) std::this_thread::sleep_for(std::chrono::seconds(1));
      _exit(255);
    }).detach();
  }

  static inline std::atomic<int> seconds_left = 0;

 private:
  void Feed() {
    seconds_left = kAgentPatience;
    timer_.expires_after(std::chrono::seconds(1));
    timer_.async_wait([this](boost::system::error_code error) {
      if (!error) Feed();
    });
  }

  asio::steady_timer timer_;
};

/// Keeps uploads apart from the logs, which go back to the controller.
class StartedNode : public LocalNode {
 public:
  using LocalNode::LocalNode;
  NodeSite site() const override {
    return {.logs = log_directory(), .scratch = log_directory().parent_path() / "scratch"};
  }
};

bool SessionNames(const Json& session, const char* mechanism) {
  const Json& named = session.at("mechanisms");
  return std::find(named.begin(), named.end(), mechanism) != named.end();
}

/// Only the worker's mount namespace sees the names.
void MountNodeNames(const Agent& agent) {
  std::ostringstream names;
  for (const Json& node : agent.session().at("nodes")) {
    names << node.value("address", "") << ' ' << node.value("name", "") << '\n';
  }
  names << agent.session().at("controller").at(0).get<std::string>() << " controller\n";
  names << ContentOfFile("/etc/hosts");
  const std::filesystem::path file = agent.folder() / "hosts";
  WriteFile(file, names.str());
  Checked(mount(file.c_str(), "/etc/hosts", nullptr, MS_BIND, nullptr), "mounting /etc/hosts");
}

void ServeStartedNode(Agent& agent, const Json& lacks) {
  const Json& session = agent.session();
  const auto has = [&](const char* mechanism) {
    return SessionNames(session, mechanism) && !lacks.contains(mechanism);
  };
  MountNodeNames(agent);
  const Json& self = session.at("nodes").at(session.at("node").get<size_t>());
  static const ScopedFd network(Checked(open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), "/proc"));
  const LocalClusterOptions options = {
      .clocks = has("clocks of nodes"), .disks = has("FUSE"), .calls = has(kCallsMechanism)};
  const auto node =
      std::make_shared<StartedNode>(agent.io(), self.value("name", ""), self.value("address", ""),
                                    agent.folder(), network.get(), options);
  create_directory(node->site().scratch);
  ServeNode(agent, node);
}

int ServeSession(const Json& session, const std::filesystem::path& folder, const Json& opened) try {
  asio::io_context io(1);
  asio::signal_set signals(io, SIGINT, SIGTERM, SIGHUP);
  signals.async_wait([&io](boost::system::error_code, int) { io.stop(); });
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  Watchdog watchdog(io);
  Agent agent(io, session, folder);
  ServeNetwork(agent);
  if (InPrivateNamespaces()) ServeStartedNode(agent, opened.at("result").at("lacks"));
  if (session.at("running").contains("pod")) {
    ServePod(agent);
  } else if (!session.at("running").is_null()) {
    ServeAdoptedNode(agent);
  }
  agent.Serve(opened);
  Watchdog::seconds_left = kTeardownSeconds;
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "%s\n", error.what());
  return 255;
}

}  // namespace

void RunWorker(const Json& session, const std::filesystem::path& folder, const Json& opened) try {
  const auto serve = [&] { return ServeSession(session, folder, opened); };
  if (SessionNames(session, kStartsServers)) {
    EnterNamespacesOnThisNetwork(serve);
    return;
  }
  const pid_t worker = Checked(fork(), "fork");
  if (worker == 0) {
    prctl(PR_SET_PDEATHSIG, SIGTERM);
    _exit(serve());
  }
  RelaySignals(worker);
} catch (const NamespaceError& error) {
  std::fprintf(stderr, "no server can be started here (\"running\" tests one that runs): %s\n",
               error.what());
}

}  // namespace cleave
