// A running Redis, with the names that redis-cli has for certificates and passwords. Clients use
// whichever of the servers is a master.
#include "targets/redis/running.h"

#include <cstdlib>

#include "harness/base/environment.h"
#include "targets/redis/clients.h"
#include "targets/running_store.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kRedisLoginTime{4000};  // for each of its steps
/// With less free memory than this, a run could push the user's keys out of a cache.
constexpr int64_t kRedisRoom = int64_t{256} << 20;

template <class... Words>
asio::awaitable<RedisReply> TellRedis(RedisConnection& connection, const Words&... words) {
  return AskRedis(connection, {std::string(words)...}, kRedisLoginTime);
}

/// The "name:value" lines of INFO, or the pairs of HELLO as such lines. "" if the server refuses
/// the command: an ACL may forbid INFO, and HELLO came with Redis 6.
asio::awaitable<std::string> RedisFacts(RedisConnection& connection, const char* command,
                                        const char* argument) {
  try {
    const RedisReply reply = co_await TellRedis(connection, command, argument);
    std::string lines = reply.text;
    for (size_t i = 0; i + 1 < reply.elements.size(); i += 2) {
      lines += "\r\n" + reply.elements[i].text + ":" + reply.elements[i + 1].text;
    }
    co_return lines;
  } catch (const StoreError& error) {
    if (error.symbol != "not-allowed" && error.symbol != "redis-error") throw;
    co_return "";
  }
}

std::string RedisFact(const std::string& lines, const std::string& name) {
  const size_t line = lines.find("\n" + name + ":"), value = line + name.size() + 2;
  return line == std::string::npos ? "" : lines.substr(value, lines.find('\r', value) - value);
}

class RunningRedis : public RunningStore {
 public:
  using RunningStore::RunningStore;

  bool ClientsFollowLeader() const override { return true; }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    return MakeRedisClient({.interface = options_.interface,
                            .sentinel = {},
                            .wait = std::stoi(options_.Flag("wait", "0")),
                            .connect = [this, own = IndexOf(node)] { return ToMaster(own); },
                            .prefix = prefix_});
  }

 private:
  using Connection = std::unique_ptr<RedisConnection>;

  void Configure(StoreUrl& url) override {
    url.RequireParameters({"cacert", "cert", "key", "password", "prefix", "ssl_ca_certs",
                           "ssl_certfile", "ssl_keyfile"});
    if (url.host.empty()) throw std::runtime_error("the host is missing");
    if (url.port == 0) url.port = kRedisPort;
    if (url.password.empty()) url.password = EnvironmentVariable("REDISCLI_AUTH");
    const auto either = [&url](const char* of_cli, const char* of_python) {
      return url.Parameter(url.parameters.contains(of_cli) ? of_cli : of_python);
    };
    const TlsFiles files = {either("cacert", "ssl_ca_certs"), either("cert", "ssl_certfile"),
                            either("key", "ssl_keyfile")};
    const bool tls = url.scheme == "rediss" || url.scheme == "valkeys";
    if (!tls && !(files.authorities + files.certificate).empty()) {
      throw std::runtime_error("certificates need rediss://");
    }
    tls_.push_back(tls ? MakeTlsContext(files) : nullptr);
    prefix_ = urls_[0].Parameter("prefix") + options_.scope + "/";
  }

  asio::awaitable<Connection> LogIn(size_t server) {
    const StoreUrl& url = urls_[server];
    auto connection = std::make_unique<RedisConnection>(url.host, url.port, tls_[server]);
    co_await connection->Open(kRedisLoginTime);
    if (!url.user.empty()) {
      co_await TellRedis(*connection, "AUTH", url.user, url.password);
    } else if (!url.password.empty()) {
      co_await TellRedis(*connection, "AUTH", url.password);
    }
    if (!url.path.empty() && url.path != "0") co_await TellRedis(*connection, "SELECT", url.path);
    co_return connection;
  }

  /// A proxy may tell no role.
  asio::awaitable<bool> IsMaster(size_t server, Connection* connection) {
    *connection = co_await LogIn(server);
    std::string facts = co_await RedisFacts(**connection, "HELLO", "2");
    if (facts.empty()) facts = co_await RedisFacts(**connection, "INFO", "replication");
    co_return facts.empty() || RedisFact(facts, "role") == "master";
  }

  asio::awaitable<Connection> ToMaster(size_t own) {
    Connection connection;
    const std::function<asio::awaitable<bool>(size_t)> is_master = [&](size_t server) {
      return IsMaster(server, &connection);
    };
    co_await FindPrimary(own, is_master);
    co_return connection;
  }

  asio::awaitable<void> Greet(size_t server) override {
    try {
      const Connection connection = co_await LogIn(server);
      co_await RequireTestable(*connection);
    } catch (const StoreError& error) {
      const std::string text = error.what();
      if (text.starts_with("NOAUTH")) throw std::runtime_error(text + " Give a password.");
      if (error.symbol != "connection-closed" && error.symbol != "connection-reset") throw;
      throw std::runtime_error(text + "; does the server need " +
                               (tls_[server] ? "another client certificate?" : "TLS (rediss://)?"));
    }
  }

  asio::awaitable<void> RequireTestable(RedisConnection& connection) {
    const std::string hello = co_await RedisFacts(connection, "HELLO", "2");
    version_ = RedisFact(hello, "version");
    const std::string mode = RedisFact(hello, "mode");
    if (mode == "cluster") throw std::runtime_error("Redis Cluster is not supported");
    if (mode == "sentinel") {
      throw std::runtime_error("it is a sentinel: name the master and its replicas");
    }
    // Nothing may be written that cannot be found and removed.
    co_await TellRedis(connection, "SCAN", "0", "MATCH", Pattern());
    const std::string memory = co_await RedisFacts(connection, "INFO", "memory");
    const int64_t most = std::strtoll(RedisFact(memory, "maxmemory").c_str(), nullptr, 10);
    const int64_t used = std::strtoll(RedisFact(memory, "used_memory").c_str(), nullptr, 10);
    const bool evicts = most > 0 && RedisFact(memory, "maxmemory_policy") != "noeviction";
    if (evicts && most - used < std::min(kRedisRoom, most / 2)) {
      throw std::runtime_error("it is near its maxmemory, so a run could evict your keys");
    }
  }

  asio::awaitable<void> Claim() override {
    const Connection master = co_await ToMaster(0);
    co_await TellRedis(*master, "DEL", prefix_);  // An ACL must allow this, too.
  }

  asio::awaitable<void> Furnish() override {
    const Connection master = co_await ToMaster(0);
    co_await TellRedis(*master, "SET", prefix_, "true");
  }

  asio::awaitable<bool> SeesScope(size_t server) override {
    const Connection connection = co_await LogIn(server);
    const RedisReply mark = co_await TellRedis(*connection, "GET", prefix_);
    co_return mark.kind == RedisReply::Kind::kText;
  }

  asio::awaitable<int64_t> LeadingTerm(size_t server) override {
    Connection connection;
    const bool master = co_await IsMaster(server, &connection);
    co_return master ? 1 : 0;
  }

  /// Takes one step through all keys, because KEYS would stop a large server.
  asio::awaitable<bool> Remove(size_t server) override {
    Connection master = std::move(scanning_);  // given back after success
    if (!master) {
      cursor_ = "0";
      master = co_await ToMaster(server);
    }
    const RedisReply found =
        co_await TellRedis(*master, "SCAN", cursor_, "MATCH", Pattern(), "COUNT", "2000");
    RedisCommand remove = {"DEL"};
    for (const RedisReply& key : found.elements.at(1).elements) {
      if (key.text.starts_with(prefix_)) remove.push_back(key.text);
    }
    if (remove.size() > 1) co_await AskRedis(*master, std::move(remove), kRedisLoginTime);
    cursor_ = found.elements[0].text;
    scanning_ = std::move(master);
    co_return cursor_ == "0";
  }

  std::string ScopeWords() const override { return "the keys that begin with " + prefix_; }
  /// The user's part of the prefix may have special characters.
  std::string Pattern() const { return "*" + options_.scope + "/*"; }

  std::vector<TlsContext> tls_;
  std::string prefix_;
  Connection scanning_;
  std::string cursor_;
};

}  // namespace

ConnectInfo RedisConnect() {
  return {
      .make = [](const TargetOptions& options) { return std::make_unique<RunningRedis>(options); },
      .schemes = {"redis", "rediss", "valkey", "valkeys"},
      .flags = {"wait"},
      .writes = "write keys under {scope}/ and delete them at the end"};
}

}  // namespace cleave
