// See configuration.h. Settings that are not named here keep Redis's defaults.
#include "targets/redis/configuration.h"

#include <sstream>
#include <stdexcept>

#include "harness/base/random.h"
#include "harness/run/nodes/on_node.h"
#include "targets/redis/sentinel.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

fs::path DataOf(const Node& node) { return fs::absolute(node.data_directory()); }

/// 40 hexadecimal digits.
std::string IdOf(const Node& node) {
  std::ostringstream id;
  id << std::hex << Random::For(0, node.address()).Next();
  return id.str() + std::string(40 - id.str().size(), '0');
}

std::string ServerText(const Node& node, const RedisNodeOptions& options) {
  std::ostringstream text;
  text << "bind " << node.address() << "\n"
       << "protected-mode no\n"
       << "port " << kRedisPort << "\n"
       << "dir " << DataOf(node) << "\n"
       << "replica-announce-ip " << node.address()
       << "\n"
       // Users who want to keep their data turn this on.
       << "appendonly yes\n"
       // The command line goes on to show the other settings.
       << "set-proc-title no\n"
       // By default a master waits 5 s for more replicas before it sends its data.
       << "repl-diskless-sync-delay 0\n";
  if (node.address() != options.master) {
    text << "replicaof " << options.master << " " << kRedisPort << "\n";
  }
  return text.str();
}

std::string SentinelText(const Node& node, const RedisNodeOptions& options) {
  const std::string master = kRedisMasterName;
  std::ostringstream text;
  text << "bind " << node.address() << "\n"
       << "protected-mode no\n"
       << "port " << kSentinelPort << "\n"
       << "dir " << DataOf(node) << "\n"
       << "logfile " << fs::absolute(node.site().logs / "sentinel.log") << "\n"
       << "sentinel announce-ip " << node.address()
       << "\n"
       // The others never forget a sentinel, so one that lost its disk must come back as the same.
       << "sentinel myid " << IdOf(node) << "\n"
       << "sentinel monitor " << master << " " << options.master << " " << kRedisPort << " "
       << options.quorum
       << "\n"
       // These are shorter than their defaults: see targets/common/tuning/timers.cc.
       << "sentinel down-after-milliseconds " << master << " " << options.down_after << "\n"
       << "sentinel failover-timeout " << master << " 5000\n";
  // A sentinel asks the master for its replicas only every 10 s. A replica that it does not know
  // yet when the master fails never learns who the next master is.
  for (const std::string& replica : options.servers) {
    if (replica == options.master) continue;
    text << "sentinel known-replica " << master << " " << replica << " " << kRedisPort << "\n";
  }
  return text.str();
}

asio::awaitable<void> WriteOnce(Node& node, fs::path path, std::string text) {
  const bool exists = co_await ExistsOn(node, path);
  if (!exists) co_await WriteOn(node, path, text);
}

}  // namespace

fs::path RedisConfiguration(const Node& node) { return DataOf(node) / "redis.conf"; }

fs::path SentinelConfiguration(const Node& node) { return DataOf(node) / "sentinel.conf"; }

asio::awaitable<void> WriteConfigurations(Node& node, const RedisNodeOptions& options) {
  co_await WriteOnce(node, RedisConfiguration(node), ServerText(node, options));
  co_await WriteOnce(node, SentinelConfiguration(node), SentinelText(node, options));
}

}  // namespace cleave
