// Starts cleave-node on the nodes, asks the nodes for their state, and opens clients.
#include "targets/embedded/client/embedded_target.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <stdexcept>

#include "harness/run/nodes/group_teller.h"
#include "harness/run/nodes/nodes.h"
#include "targets/common/access_by_url.h"
#include "targets/common/node_programs.h"
#include "targets/common/tuning/tuning.h"
#include "targets/common/upload.h"
#include "targets/embedded/client/blocked_keys.h"
#include "targets/embedded/client/embedded_client.h"
#include "targets/embedded/client/log_client.h"
#include "targets/embedded/protocols.h"
#include "targets/embedded/server/options.h"

namespace cleave {
namespace {

constexpr uint16_t kClientPort = 8080;
constexpr uint16_t kPeerPort = 8081;

/// Returns the path of cleave-node: $CLEAVE_NODE, or the file beside this program, or the one in
/// the installation.
std::filesystem::path FindServer() {
  if (const char* named = std::getenv("CLEAVE_NODE")) {
    if (access(named, X_OK) == 0) return std::filesystem::absolute(named);
    throw std::runtime_error(std::string("$CLEAVE_NODE is ") + named +
                             ", which is not a program that can be run");
  }
  const auto directory = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  const auto beside = directory / "cleave-node";
  if (access(beside.c_str(), X_OK) == 0) return beside;
  const auto installed = (directory / "../libexec/cleave/cleave-node").lexically_normal();
  if (access(installed.c_str(), X_OK) == 0) return installed;
  throw std::runtime_error("cleave-node is missing: it is neither " + beside.string() + " nor " +
                           installed.string() + "; build it, or say where it is with $CLEAVE_NODE");
}

/// Returns the JSON answer to a GET request, or nullopt when no JSON answer came in time.
asio::awaitable<std::optional<Json>> Get(std::string address, std::string path,
                                         std::chrono::milliseconds patience) {
  const std::string method = "GET";
  const std::string body;
  std::optional<Json> answer;
  try {
    HttpClient http(address, kClientPort, patience);
    const HttpReply reply = co_await http.Request(method, path, body);
    Json parsed = TryParseJson(reply.body);
    if (reply.status == 200 && parsed.is_object()) answer = std::move(parsed);
  } catch (const StoreError&) {
    answer.reset();  // the node is down, or went down before it answered
  }
  co_return answer;
}

class Embedded : public Target, public GroupTeller {
 public:
  Embedded(const embedded::ProtocolInfo& protocol, const TargetOptions& options)
      : protocol_(protocol), options_(options) {}

  std::string Version() const override { return embedded::ServerVersion(); }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    server_ = FindServer();
    for (const auto& node : cluster.nodes()) {
      addresses_.push_back(node->address());
      names_.insert(node->name());
      if (!members_.empty()) members_ += ',';
      members_ += node->name() + "=" + Endpoint(node->address(), kPeerPort);
    }
    const std::function<asio::awaitable<void>(Node&)> upload = [this](Node& node) {
      return Upload(node, server_);
    };
    co_await ForEachNode(cluster, upload);
  }

  asio::awaitable<void> Start(Node& node) override {
    Program program;
    program.log = protocol_.name + ".log";
    program.failures = {"ERROR: AddressSanitizer", "WARNING: ThreadSanitizer", ": runtime error: "};
    program.ports = {kClientPort, kPeerPort};
    program.argv = {UploadedPath(node, server_),
                    "--protocol",
                    protocol_.name,
                    "--node",
                    node.name(),
                    "--cluster",
                    members_,
                    "--client",
                    Endpoint(node.address(), kClientPort),
                    "--data",
                    node.data_directory().string(),
                    "--seed",
                    std::to_string(options_.seed)};
    if (options_.flags.contains("datagrams")) program.argv.push_back("--datagrams");
    for (const TargetFlag& flag : protocol_.flags) {
      const std::string value = options_.Flag(flag.name, "");
      if (value.empty()) continue;
      program.argv.push_back("--" + flag.name);
      program.argv.push_back(value);
    }
    if (const std::string entries = options_.Flag("snapshot-entries", ""); !entries.empty()) {
      program.argv.push_back("--snapshot-entries");
      program.argv.push_back(entries);
    }
    if (!options_.bug.empty()) {
      program.argv.push_back("--bug");
      program.argv.push_back(options_.bug);
    }
    co_await node.Start(program);
  }

  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    // Only the nodes know which keys they could not serve, and for how long.
    const std::string address = node.address();
    const std::string path = "/v1/status";
    const auto status = co_await Get(address, path, std::chrono::milliseconds(500));
    for (const char* list : {"was_blocked", "blocked"}) {
      if (!status || !status->contains(list)) continue;
      for (const Json& block : status->at(list)) blocks_.push_back(block);
    }
    co_await node.Stop(grace);
  }
  std::vector<std::string> Warnings() const override { return DescribeBlocks(blocks_); }

  asio::awaitable<bool> Ready(Node& node) override {
    // A linearizable read is the only proof: a node may still name a leader that has lost its
    // majority.
    const std::string address = node.address();
    const std::string path = "/v1/kv/cleave-ready";
    const auto answer = co_await Get(address, path, std::chrono::milliseconds(900));
    co_return answer && answer->contains("value");
  }

  asio::awaitable<std::optional<std::string>> Leader() override {
    std::optional<std::string> leader;
    uint64_t newest = 0;
    const std::vector<Json> statuses = co_await Statuses();
    for (const Json& status : statuses) {
      if (status.value("role", "") != "leader") continue;
      const auto term = status.value("term", uint64_t{0});
      if (leader && term <= newest) continue;
      newest = term;
      leader = status.value("node", "");
    }
    co_return leader;
  }

  GroupTeller* group_teller() override { return protocol_.sharded ? this : nullptr; }
  asio::awaitable<std::vector<ReplicaGroup>> Groups() override {
    std::vector<ReplicaGroup> groups;
    for (const std::string& node : names_) groups.push_back({node, {node}});
    co_return groups;
  }

  asio::awaitable<std::vector<std::string>> NeedSnapshot() override {
    const std::vector<Json> statuses = co_await Statuses();
    co_return NodesThatNeedASnapshot(statuses, addresses_.size());
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    return AccessByUrl(node, "http", kClientPort);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    EmbeddedClientOptions client;
    client.address = node.address();
    client.port = kClientPort;
    client.id = "p" + std::to_string(process) + "." + std::to_string(++opened_);
    client.interface = options_.interface;
    client.retry = !options_.flags.contains("no-retry");
    if (options_.interface == "log") return MakeEmbeddedLogClient(client, segments_);
    if (options_.interface == "bank" || options_.interface == "g2" ||
        options_.interface == "counter") {
      return std::make_unique<EmbeddedTransactionClient>(client);
    }
    return std::make_unique<EmbeddedClient>(client);
  }

 private:
  /// Of the nodes that answer.
  asio::awaitable<std::vector<Json>> Statuses() const {
    const std::string path = "/v1/status";
    std::vector<Json> statuses;
    for (size_t i = 0; i < addresses_.size(); ++i) {
      const std::string address = addresses_[i];
      auto status = co_await Get(address, path, std::chrono::milliseconds(200));
      if (status) statuses.push_back(std::move(*status));
    }
    co_return statuses;
  }

  static std::string Endpoint(const std::string& address, uint16_t port) {
    return BeforePort(address) + ":" + std::to_string(port);
  }

  const embedded::ProtocolInfo& protocol_;
  TargetOptions options_;
  std::filesystem::path server_;
  std::vector<std::string> addresses_;
  NodeSet names_;
  std::string members_;  // --cluster
  int opened_ = 0;
  std::shared_ptr<OpenSegments> segments_ = std::make_shared<OpenSegments>();
  std::vector<Json> blocks_;  // see blocked_keys.h
};

}  // namespace

std::vector<std::string> NodesThatNeedASnapshot(const std::vector<Json>& statuses, size_t nodes) {
  std::vector<std::string> names;
  for (const Json& status : statuses) {
    const auto last = status.at("last_index").get<int64_t>();
    const auto dropped = std::count_if(statuses.begin(), statuses.end(), [&](const Json& other) {
      return other.at("last_index").get<int64_t>() - other.at("log_entries").get<int64_t>() > last;
    });
    if (2 * static_cast<size_t>(dropped) > nodes)
      names.push_back(status.at("node").get<std::string>());
  }
  return names;
}

std::vector<TargetInfo> EmbeddedTargets() {
  std::vector<TargetInfo> targets;
  for (const embedded::ProtocolInfo& protocol : embedded::Protocols()) {
    TargetInfo info;
    info.name = protocol.name;
    info.summary = protocol.summary;
    info.offers = UsualOffers();
    info.offers.push_back({"log", {"send", "poll"}});
    info.workload = protocol.workload;
    for (const embedded::BugInfo& bug : protocol.bugs) {
      info.bugs.push_back({std::string(bug.name), std::string(bug.summary)});
    }
    info.flags = protocol.flags;
    info.flags.push_back(
        {"no-retry", "clients report an unknown outcome and do not repeat the request"});
    info.flags.push_back({"datagrams", "nodes send each other short messages over UDP, not TCP"});
    info.survives = {"corrupt:undetected"};  // messages have checksums
    info.variants = {"--datagrams"};
    AddTuning(&info, {{"snapshot-entries", "commands between two snapshots", {"50", "500"}}});
    if (protocol.sends_snapshots) info.paths = {{"snapshot-transfer", "installs a snapshot"}};
    info.single_node = true;
    info.storms.in_search = protocol.name == "raft" || protocol.name == "paxos";
    info.console = {"curl", "{url}/v1/status"};
    info.knows_snapshots = protocol.sends_snapshots;
    info.make = [&protocol](const TargetOptions& options) {
      return std::make_unique<Embedded>(protocol, options);
    };
    targets.push_back(std::move(info));
  }
  return targets;
}

}  // namespace cleave
