// See serve_pod.h. Invariant: the journal knows of a freeze before it is done.
#include "harness/cluster/remote/agent/pod/serve_pod.h"

#include <set>

#include "harness/cluster/remote/agent/pod/container_cgroup.h"
#include "harness/cluster/remote/agent/pod/port_owners.h"
#include "harness/cluster/remote/agent/pod/tunnel.h"
#include "harness/cluster/remote/agent/store_identity.h"
#include "harness/run/nodes/socket_table.h"

namespace cleave {
namespace {

/// Connects to the pod's own address, as a client in the cluster would. The event "port" says
/// whether the store listens, so that the controller can refuse connections while it does not.
class TunnelExit {
 public:
  explicit TunnelExit(Agent& agent)
      : agent_(agent),
        address_(agent.session().at("nodes").at(agent.session().value("node", 0)).at("address")),
        tunnel_([&agent](Json message) { agent.Push("tunnel", std::move(message)); }),
        timer_(agent.io()) {}

  std::set<uint16_t> ListeningPorts() const {
    std::set<uint16_t> ports;
    const std::string table = ProcessFile(getpid(), "net/tcp") + ProcessFile(getpid(), "net/tcp6");
    for (const ListedSocket& socket : ParseSocketTable(table)) {
      if (socket.listens && (socket.address.empty() || socket.address == address_)) {
        ports.insert(socket.port);
      }
    }
    return ports;
  }

  void Await(uint16_t port) {
    if (!awaited_.insert(port).second) return;
    agent_.Push("port", {{"port", port}, {"listens", false}});
    if (awaited_.size() == 1) LookLater();
  }

  void Take(const Json& message) {
    if (!message.contains("port")) return tunnel_.Take(message);
    const auto port = message.at("port").get<uint16_t>();
    tunnel_.Dial(message.at("stream"), asio::ip::tcp::socket(agent_.io()),
                 {asio::ip::make_address(address_), port}, [this, port] { Await(port); });
  }

 private:
  void LookLater() {
    timer_.expires_after(std::chrono::milliseconds(200));
    timer_.async_wait([this](boost::system::error_code error) {
      if (error) return;
      for (const uint16_t port : ListeningPorts()) {
        if (awaited_.erase(port) > 0) agent_.Push("port", {{"port", port}, {"listens", true}});
      }
      if (!awaited_.empty()) LookLater();
    });
  }

  Agent& agent_;
  const std::string address_;
  Tunnel tunnel_;
  asio::steady_timer timer_;
  std::set<uint16_t> awaited_;
};

void ServeStoreContainer(Agent& agent) {
  struct Followed {
    std::string id;
    ContainerCgroup cgroup;
  };
  const auto store = std::make_shared<Followed>();
  agent.Add("follow-container", [store](const Json& id) {
    store->id = id.get<std::string>();
    store->cgroup = ContainerCgroup::Find("/sys/fs/cgroup", store->id);
    return Json{{"found", !store->cgroup.path().empty()}, {"thawed", store->cgroup.Thaw()}};
  });
  agent.Add("own-ports", [store](const Json&) { return PortsOfCgroup(store->cgroup.path()); });
  agent.Add("pause", [store, &agent](const Json&) {
    agent.journal().Record("freeze", store->cgroup.path());
    store->cgroup.Freeze();
    return Json();
  });
  agent.Add("resume", [store, &agent](const Json&) {
    store->cgroup.Thaw();
    agent.journal().Forget("freeze");
    return Json();
  });
  agent.Add("kill", [store](const Json&) {
    store->cgroup.Kill();
    return Json();
  });
  agent.AddState("container", [store] {
    Json state = store->cgroup.State();
    state["id"] = store->id;
    return state;
  });
}

}  // namespace

void ServePod(Agent& agent) {
  AgentHasComeToPod();
  ServeStoreContainer(agent);
  const auto exit = std::make_shared<TunnelExit>(agent);
  agent.Add("listening-ports", [exit](const Json&) { return Json(exit->ListeningPorts()); });
  agent.Add("await-port", [exit](const Json& port) {
    exit->Await(port.get<uint16_t>());
    return Json();
  });
  agent.Add("tunnel", [exit](const Json& message) {
    exit->Take(message);
    return Json();
  });
}

}  // namespace cleave
