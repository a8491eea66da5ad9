// The role `redis` of a stack: one server without sentinels, with the settings of its image.
#include "targets/common/access_by_url.h"
#include "targets/common/node_programs.h"
#include "targets/common/programs.h"
#include "targets/redis/clients.h"
#include "targets/redis/redis_target.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

class LoneRedis : public Target {
 public:
  explicit LoneRedis(const TargetOptions& options) : options_(options) {}

  std::string Version() const override { return version_; }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    co_await server_.Find(cluster, "redis-server", "redis-sentinel", BinFolder(options_));
    version_ = co_await server_.Version(cluster, " v=");
  }

  asio::awaitable<void> Start(Node& node) override {
    Program program;
    program.argv = {server_.On(node),
                    "--bind",
                    node.address(),
                    "--protected-mode",
                    "no",
                    "--dir",
                    std::filesystem::absolute(node.data_directory()),
                    "--appendonly",
                    options_.Flag("appendonly", "no"),
                    "--appendfsync",
                    options_.Flag("appendfsync", "everysec")};
    program.log = "redis.log";
    program.ports = {kRedisPort};
    program.failures = {"REDIS BUG REPORT START"};
    co_await node.Start(program);
  }

  asio::awaitable<bool> Ready(Node& node) override {
    try {
      const std::unique_ptr<RedisConnection> server = co_await Connect(node.address());
      const std::vector<RedisCommand> ping(1, RedisCommand{"PING"});
      const std::vector<RedisReply> pong = co_await server->Call(ping, kTimeout);
      co_return !pong.at(0).text.starts_with("LOADING");
    } catch (const std::exception&) {
      co_return false;
    }
  }

  asio::awaitable<std::optional<std::string>> Leader() override { co_return std::nullopt; }

  std::map<std::string, std::string> Access(const Node& node) const override {
    return AccessByUrl(node, "redis", kRedisPort);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    return MakeRedisClient({.interface = options_.interface,
                            .sentinel = {},
                            .connect = std::bind_front(Connect, node.address())});
  }

 private:
  static constexpr std::chrono::milliseconds kTimeout{500};

  static asio::awaitable<std::unique_ptr<RedisConnection>> Connect(std::string address) {
    auto server = std::make_unique<RedisConnection>(std::move(address), kRedisPort);
    co_await server->Open(kTimeout);
    co_return server;
  }

  const TargetOptions options_;
  ProgramOnNodes server_;
  std::string version_;
};

}  // namespace

TargetInfo LoneRedisTarget() {
  const TargetInfo replicated = RedisSentinelTarget();
  TargetInfo info;
  info.name = "redis";
  info.summary = "Redis: one server, as its image runs it";
  info.offers = replicated.offers;
  info.nodes = 1;
  info.single_node = true;
  info.traits.leader.none = true;
  info.flags = {{"appendonly", "whether the server logs each write", {"no", "yes"}},
                *std::ranges::find(replicated.flags, "appendfsync", &TargetFlag::name)};
  AddBinFlag(&info, true);
  AddReleaseFlag(&info, replicated.releases);
  info.console = replicated.console;
  info.packages = {"redis-server"};
  info.make = [](const TargetOptions& options) { return std::make_unique<LoneRedis>(options); };
  return info;
}

}  // namespace cleave
