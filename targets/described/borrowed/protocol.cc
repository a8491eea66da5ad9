// The protocols of Redis and etcd. Each client talks to the server of its own node.
#include "targets/described/borrowed/protocol.h"

#include "harness/base/format.h"
#include "targets/common/client_parts.h"
#include "targets/common/http_client.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/gateway.h"
#include "targets/redis/clients.h"

namespace cleave {
namespace {

constexpr const char* kKeyOfGreeting = "cleave/ready";

asio::awaitable<void> AskBorrowedRedis(RedisConnection& connection, RedisCommand command) {
  std::vector<RedisCommand> commands;
  commands.push_back(std::move(command));
  const std::vector<RedisReply> replies = co_await connection.Call(std::move(commands));
  if (replies.at(0).kind == RedisReply::Kind::kError) throw RedisErrorOf(replies[0].text);
}

asio::awaitable<std::unique_ptr<RedisConnection>> LogInToBorrowedRedis(StoreUrl url) {
  auto connection = std::make_unique<RedisConnection>(url.host, url.port);
  co_await connection->Open(kConnectTimeout);
  RedisCommand login = {"AUTH", url.user, url.password}, select = {"SELECT", url.path};
  if (url.user.empty()) login.erase(login.begin() + 1);
  if (!url.password.empty()) co_await AskBorrowedRedis(*connection, login);
  if (!url.path.empty()) co_await AskBorrowedRedis(*connection, select);
  co_return connection;
}

class BorrowedRedis : public BorrowedProtocol {
 public:
  explicit BorrowedRedis(const TargetOptions& options) : options_(options) {}

  asio::awaitable<void> Greet(StoreUrl url) override {
    const auto connection = co_await LogInToBorrowedRedis(url);
    const RedisCommand read = {"GET", kKeyOfGreeting};
    try {
      co_await AskBorrowedRedis(*connection, read);
    } catch (const StoreError& error) {
      if (!HasCode(error, "MOVED")) throw;  // That is the answer of a working follower.
    }
  }
  /// A transaction's keys lie in different shards, where it would fail for ever.
  asio::awaitable<void> Prepare(StoreUrl url, Refusals*) override {
    if (!RedisClientSpansKeys(options_.interface)) co_return;
    const auto connection = co_await LogInToBorrowedRedis(url);
    const RedisCommand read = {"MGET", "cleave/a", "cleave/b"};
    try {
      co_await AskBorrowedRedis(*connection, read);
    } catch (const StoreError& error) {
      if (!HasCode(error, "CROSSSLOT") && !HasCode(error, "CLUSTERDOWN")) co_return;
      throw StoreError(kAcrossShards,
                       Format("transactions across shards are not supported ({})", error.what()));
    }
  }
  std::unique_ptr<Client> Open(const StoreUrl& url) override {
    RedisClientOptions client;
    client.interface = options_.interface;
    client.wait = std::stoi(options_.Flag("wait", "0"));
    client.connect = [url] { return WithoutEffect(LogInToBorrowedRedis(url)); };
    return MakeRedisClient(client);
  }
  /// An error inside a transaction has another symbol, because the other commands were executed.
  bool HasCode(const StoreError& error, const std::string& code) const override {
    return (error.symbol == "redis-error" || error.definite) &&
           (Format("{} ", error.what())).starts_with(code + " ");
  }

 private:
  const TargetOptions options_;
};

class BorrowedEtcd : public BorrowedProtocol {
 public:
  explicit BorrowedEtcd(const TargetOptions& options) : options_(options) {}

  asio::awaitable<void> Greet(StoreUrl url) override {
    EtcdGateway etcd(url.host, url.port, std::nullopt, LoginOf(url));
    const std::string key = kKeyOfGreeting;
    co_await etcd.Get(key, false);
  }
  std::unique_ptr<Client> Open(const StoreUrl& url) override {
    return MakeEtcdClient({.interface = options_.interface,
                           .address = url.host,
                           .port = url.port,
                           .serializable = options_.flags.contains("serializable"),
                           .lease = std::stoi(options_.Flag("lease", "60")),
                           .login = LoginOf(url),
                           .watches = watches_});
  }
  /// The client of locks repeats a failed release in the background, so that is never definite.
  bool HasCode(const StoreError& error, const std::string& code) const override {
    return error.symbol == "etcd-error" && options_.interface != "lock" &&
           std::string_view(error.what()).contains(code);
  }

 private:
  std::shared_ptr<EtcdLogin> LoginOf(const StoreUrl& url) {
    if (url.user.empty()) return nullptr;
    std::shared_ptr<EtcdLogin>& login = logins_[url.Server()];
    if (!login) login = std::make_shared<EtcdLogin>(EtcdLogin{nullptr, url.user, url.password, ""});
    return login;
  }

  const TargetOptions options_;
  const std::shared_ptr<EtcdWatches> watches_ = MakeEtcdWatches();
  std::map<std::string, std::shared_ptr<EtcdLogin>> logins_;  // by server
};

}  // namespace

std::shared_ptr<BorrowedProtocol> MakeBorrowedProtocol(const ClientUrl& client,
                                                       const TargetOptions& options) {
  if (client.protocol == ClientUrl::kRedis) return std::make_shared<BorrowedRedis>(options);
  if (client.protocol == ClientUrl::kEtcd) return std::make_shared<BorrowedEtcd>(options);
  return MakeBorrowedSql(client, options);
}

}  // namespace cleave
