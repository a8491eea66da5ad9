// Redis with sentinels as a target: starts a server and a sentinel on each node, and asks the
// sentinels for the master. It uses Redis's own ports on each node's address.
#include "targets/redis/redis_target.h"

#include <algorithm>
#include <map>
#include <optional>

#include "harness/run/nodes/on_node.h"
#include "harness/run/nodes/replica_probe.h"
#include "targets/common/access_by_url.h"
#include "targets/common/node_programs.h"
#include "targets/common/programs.h"
#include "targets/common/served_by.h"
#include "targets/common/transactions.h"
#include "targets/common/tuning/tuning.h"
#include "targets/redis/clients.h"
#include "targets/redis/configuration.h"
#include "targets/redis/redis_target.h"
#include "targets/redis/sentinel.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

/// A probe gives up a server or sentinel that takes longer than this to answer. A probe connects
/// twice and asks twice.
constexpr std::chrono::milliseconds kRedisProbeTimeout{220};

/// How long the sentinels may take to replace a master that is lost.
constexpr std::chrono::seconds kFailoverTime{20};

/// A node runs one program, so this starts both. The sentinel is killed when the server ends for
/// any reason. A sentinel that was killed alone, as by `oom-kill`, is started again, as a service
/// manager would do.
constexpr const char* kStartBoth =
    R"(setpriv --pdeathsig KILL sh -c 'while setpriv --pdeathsig KILL "$@"; [ $? = 137 ]; do )"
    R"(sleep 0.2; done' sh "$1" "$2" & shift 2; exec "$@")";

const std::vector<Tuning> kRedisTuning = {
    {"auto-aof-rewrite-min-size", "a smaller log is not rewritten", {"16kb", "256kb"}},
    {"repl-backlog-size", "what a replica may miss without a full copy", {"16kb"}},
    {"repl-diskless-sync", "with no, a full copy goes through a file of the master", {"no"}},
    {"repl-diskless-load", "with swapdb, a replica loads a full copy beside its data", {"swapdb"}}};

class RedisSentinel : public Target, public ReplicaProbe {
 public:
  RedisSentinel(const TargetOptions& options, bool valkey)
      : valkey_(valkey),
        interface_(options.interface),
        folder_(BinFolder(options)),
        wait_(std::stoi(options.Flag("wait", "0"))) {
    node_options_.down_after = std::stoi(options.Flag("down-after", "2000"));
    // Not in the file, because a server may start again with other values.
    for (const auto& [name, otherwise] :
         {std::pair("appendfsync", "everysec"), std::pair("min-replicas-to-write", "0")}) {
      arguments_.push_back(std::string("--") + name);
      arguments_.push_back(options.Flag(name, otherwise));
    }
    for (const auto& [name, value] : GivenTuning(options, kRedisTuning)) {
      arguments_.push_back("--" + name);
      arguments_.push_back(value);
    }
  }

  std::string Version() const override { return version_; }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    co_await FindPrograms(cluster);
    for (const auto& node : cluster.nodes()) {
      node_options_.servers.push_back(node->address());
      names_[node->address()] = node->name();
    }
    node_options_.master = cluster.nodes().front()->address();
    node_options_.quorum = static_cast<int>(Majority());
  }

  asio::awaitable<void> Start(Node& node) override {
    co_await WriteConfigurations(node, node_options_);
    Program program;
    program.argv = {"/bin/sh",          "-c",
                    kStartBoth,         "sh",
                    sentinel_.On(node), SentinelConfiguration(node).string(),
                    server_.On(node),   RedisConfiguration(node).string()};
    program.argv.insert(program.argv.end(), arguments_.begin(), arguments_.end());
    program.log = "redis.log";
    program.ports = {kRedisPort, kSentinelPort};
    // Also of the sentinel, and of a child.
    program.failures = {"REDIS BUG REPORT START", "VALKEY BUG REPORT START"};
    co_await node.Start(program);
  }

  /// An empty master would empty all replicas. So the others must have another master first.
  asio::awaitable<void> Replace(Node& node) override {
    RedisNodeOptions options = node_options_;
    const auto deadline = std::chrono::steady_clock::now() + kFailoverTime;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    for (options.master.clear(); options.master.empty();) {
      const std::optional<std::string> master = co_await Leader();
      for (const auto& [address, name] : names_) {
        if (master == name && name != node.name()) options.master = address;
      }
      if (std::chrono::steady_clock::now() > deadline) {
        throw std::runtime_error("no other master takes the place of " + node.name());
      }
      timer.expires_after(std::chrono::milliseconds(200));
      co_await timer.async_wait(asio::use_awaitable);
    }
    co_await WriteConfigurations(node, options);
    co_await Start(node);
  }

  /// A node is ready when its sentinel knows all other sentinels and all replicas, and its server
  /// has the role that the sentinel names: it is the master of all other nodes, or it follows the
  /// master. The probe does not ask whether the sentinel considers the master healthy. After a
  /// pause a sentinel checks nothing for 30 s, while all clients are served.
  asio::awaitable<bool> Ready(Node& node) override {
    const std::string address = node.address();
    try {
      RedisConnection sentinel(address, kSentinelPort);
      co_await sentinel.Open(kRedisProbeTimeout);
      const SentinelView view = co_await AskForView(sentinel, kRedisProbeTimeout);
      const size_t others = names_.size() - 1;
      if (view.other_sentinels != others || view.replicas != others) co_return false;
      RedisConnection server(address, kRedisPort);
      co_await server.Open(kRedisProbeTimeout);
      const RedisRole role = co_await AskForRole(server, kRedisProbeTimeout);
      // ROLE is answered while the data still loads, and PING is not.
      const std::vector<RedisCommand> ping(1, RedisCommand{"PING"});
      const std::vector<RedisReply> pong = co_await server.Call(ping, kRedisProbeTimeout);
      if (pong.at(0).text.starts_with("LOADING")) co_return false;
      const bool leads = view.master.address == address;
      if (role.master) co_return (leads && role.replicas == others);
      co_return !leads && role.follows == view.master && role.connected;
    } catch (const std::exception&) {
      co_return false;
    }
  }

  /// A deposed master is ready until its own sentinel has heard of the failover.
  asio::awaitable<bool> Follows(Node& node) override {
    const std::string master = co_await MasterBy(node.address());
    if (master.empty() || master == node.address()) co_return false;
    co_return co_await Ready(node);
  }
  ReplicaProbe* replica_probe() override { return this; }
  bool Leaderless() const override { return false; }

  bool ClientsFollowLeader() const override { return true; }

  /// The master that a majority of the sentinels names.
  asio::awaitable<std::optional<std::string>> Leader() override {
    std::map<std::string, size_t> votes;  // votes for each address
    for (const auto& [address, name] : names_) {
      const std::string named = co_await MasterBy(address);
      if (++votes[named] < Majority()) continue;
      const auto found = names_.find(named);
      if (found == names_.end()) co_return std::nullopt;
      co_return found->second;
    }
    co_return std::nullopt;
  }

  asio::awaitable<std::optional<std::string>> LeaderSeenFrom(const Node& node) override {
    const std::string master = co_await MasterBy(node.address());
    if (!names_.contains(master)) co_return std::nullopt;
    co_return names_.at(master);
  }

  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool) override {
    return MaintainRedis(node.address(), action);
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    return AccessByUrl(node, "redis", kRedisPort);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    RedisClientOptions options = {interface_, {node.address(), kSentinelPort}, wait_};
    options.master = std::make_shared<std::string>();
    const auto master_name = [names = names_, at = options.master] {
      return names.contains(*at) ? names.at(*at) : "";
    };
    return std::make_unique<ServedByClient>(MakeRedisClient(options), master_name);
  }

 private:
  /// Valkey's programs have names of their own, and often Redis's names too.
  asio::awaitable<void> FindPrograms(Cluster& cluster) {
    bool valkey = valkey_;
    if (!valkey && !folder_.empty()) {
      const FileFacts folder = co_await LookOn(*cluster.nodes().front(), folder_);
      valkey = std::ranges::count(folder.entries, "redis-server") <
               std::ranges::count(folder.entries, "valkey-server");
    }
    const std::string prefix = valkey ? "valkey" : "redis";
    const std::string target = valkey ? "valkey" : "redis-sentinel";
    co_await server_.Find(cluster, prefix + "-server", target, folder_);
    co_await sentinel_.Find(cluster, prefix + "-sentinel", target, folder_);
    version_ = co_await server_.Version(cluster, "Redis server v=");
    if (!version_.empty()) co_return;
    version_ = co_await server_.Version(cluster, " v=");
    if (!version_.empty() && !valkey_) version_ += " (Valkey)";
  }

  /// The address of the master that a node's sentinel names, or "" when it names none.
  static asio::awaitable<std::string> MasterBy(const std::string& address) {
    std::string named;
    try {
      RedisConnection sentinel(address, kSentinelPort);
      co_await sentinel.Open(kRedisProbeTimeout);
      const RedisEndpoint master = co_await AskForMaster(sentinel, kRedisProbeTimeout);
      named = master.address;
    } catch (const std::exception&) {
      named.clear();  // the node is down or paused, or this is not a sentinel
    }
    co_return named;
  }

  size_t Majority() const { return names_.size() / 2 + 1; }

  const bool valkey_;
  const std::string interface_;
  const std::string folder_;  // of --bin
  const int wait_;
  std::vector<std::string> arguments_;  // of the server
  ProgramOnNodes server_, sentinel_;
  std::string version_;
  std::map<std::string, std::string> names_;  // the nodes' names by their addresses
  RedisNodeOptions node_options_;
};

}  // namespace

TargetInfo RedisSentinelTarget() {
  TargetInfo info;
  info.name = "redis-sentinel";
  info.summary = "Redis: a master, replicas, and sentinels that replace the master";
  info.offers = OffersWithDeletesAndIds();
  info.offers.front().functions.emplace_back("create");
  info.offers.push_back({"queue", {"enqueue", "dequeue", "drain"}});
  info.flags = {
      {"wait", "an operation is ok only when N replicas have acknowledged it", {}, "N"},
      {.name = "min-replicas-to-write",
       .summary = "a master with fewer connected replicas refuses writes",
       .number = "N",
       .may_differ = true},
      {.name = "appendfsync",
       .summary =
           "when a server syncs what it has written: each second, before each answer, or never",
       .values = {"everysec", "always", "no"},
       .may_differ = true}};
  info.flags.push_back(
      {"down-after", "a master that is silent for N ms is replaced (2000)", {}, "N"});
  AddBinFlag(&info, true);
  AddReleaseFlag(&info, {"redis", {"redis-server", "redis-sentinel"}, {"redis-server"}});
  AddTuning(&info, kRedisTuning);
  info.paths = {{"log-rewrite", "Starting automatic rewriting of AOF"},
                {"torn-log", "short read while loading the AOF|Revert incomplete MULTI"},
                {"partial-resync", "Successful partial resynchronization"},
                {"backlog-overrun", "Unable to partial resync .* lack of backlog"},
                {"copy-through-file", "Starting BGSAVE for SYNC with target: disk"}};
  info.single_node = true;
  info.console = {"redis-cli", "-u", "{url}"};
  // By default Redis answers before it has synced or replicated a write, and says so.
  info.avoid = {"defaults"};
  info.variants = {"--nodes 1 --appendfsync always", "--nodes 3 --appendfsync always --wait 2",
                   "--nodes 3 --appendfsync always --wait 2 --down-after 400",
                   "--nodes 3 --appendfsync always --wait 2 --down-after 600"};
  info.rare_variants = {"--value-size 20000 --rate 100"};
  info.api = "redis/api.py";
  // It syncs its directory, so it does not rely on the journal of one file system.
  info.survives = {"power-loss:all-strict", "crash-point:power-loss-strict"};
  info.make = [](const TargetOptions& options) {
    return std::make_unique<RedisSentinel>(options, false);
  };
  info.connect = RedisConnect();
  info.packages = {"redis-server", "redis-sentinel"};
  info.replaces_nodes = true;
  info.actions = RedisActions();
  return info;
}

TargetInfo ValkeyTarget() {
  TargetInfo info = RedisSentinelTarget();
  info.name = "valkey";
  info.summary = "Valkey: the target redis-sentinel with Valkey's programs";
  info.make = [](const TargetOptions& options) {
    return std::make_unique<RedisSentinel>(options, true);
  };
  info.packages = {"valkey-server", "valkey-sentinel"};
  info.releases = {"valkey", {"valkey-server", "valkey-sentinel"}, {"valkey-server"}};
  info.conda = {{"valkey", {"valkey-server"}}};
  info.require_installed = [] { FindProgram("valkey-sentinel", "valkey"); };
  return info;
}

TargetInfo RunningRedisTarget() {
  const TargetInfo started = RedisSentinelTarget();
  TargetInfo info;
  info.name = "redis";
  info.summary = "Redis or Valkey that is running: only with --connect";
  info.offers = started.offers;
  info.flags = {started.flags.front()};
  info.connect = RedisConnect();
  info.connect.only = true;
  info.make = info.connect.make;
  return info;
}

}  // namespace cleave
