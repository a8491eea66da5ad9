// A running Redis, with the names that redis-cli has for certificates and passwords. Clients use
// whichever of the servers is a master.
#include <cstdlib>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "targets/common/served_by.h"
#include "targets/connect/login_words.h"
#include "targets/connect/running_store.h"
#include "targets/connect/url_parts.h"
#include "targets/redis/clients.h"
#include "targets/redis/redis_target.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kRedisLoginTime{4000};  // for each of its steps

template <class... Words>
asio::awaitable<RedisReply> TellRedis(RedisConnection& connection, const Words&... words) {
  return AskRedis(connection, {std::string(words)...}, kRedisLoginTime);
}

/// What INFO, HELLO or CONFIG GET has said.
struct RedisFacts {
  std::string lines;  // "name:value"
  std::string why;    // for a fact that is missing
  bool refused = false;

  std::optional<std::string> Text(const std::string& name) const {
    const size_t line = lines.find(Format("\n{}:", name)), value = line + name.size() + 2;
    if (line == std::string::npos) return std::nullopt;
    return lines.substr(value, lines.find('\r', value) - value);
  }
  std::optional<int64_t> Number(const std::string& name) const {
    const std::string text = Text(name).value_or("");
    if (text.empty() || text.find_first_not_of("0123456789") < text.size()) return std::nullopt;
    return std::strtoll(text.c_str(), nullptr, 10);
  }
  SafetyAnswer CannotTell() const { return SafetyAnswer::CannotTell(why); }
};

/// An ACL may forbid INFO, managed servers have no CONFIG, and HELLO came with Redis 6. Every other
/// error is thrown.
template <class... Words>
asio::awaitable<RedisFacts> AskForFacts(RedisConnection& connection, const char* command,
                                        Words... words) {
  RedisFacts facts;
  try {
    const RedisReply reply = co_await TellRedis(connection, command, words...);
    facts.lines = reply.text;
    for (size_t i = 0; i + 1 < reply.elements.size(); i += 2) {
      facts.lines += Format("\r\n{}:{}", reply.elements[i].text, reply.elements[i + 1].text);
    }
    facts.why = Format("the answer to {} does not say it", command);
  } catch (const StoreError& error) {
    if (error.symbol != "not-allowed" && error.symbol != "redis-error") throw;
    facts.refused = true;
    facts.why = Format("{} is refused ({})", command, error.what());
  }
  co_return facts;
}

/// HELLO has the role and the mode. An older server has them in INFO.
asio::awaitable<RedisFacts> AskForIdentity(RedisConnection& connection, const char* section) {
  const RedisFacts hello = co_await AskForFacts(connection, "HELLO", "2");
  if (hello.Text("role") || hello.Text("mode")) co_return hello;
  co_return co_await AskForFacts(connection, "INFO", section);
}

/// For a server without a working append-only file. `persistence` is that section of INFO.
asio::awaitable<SafetyAnswer> LosesKeysAtShutdown(RedisConnection& connection,
                                                  RedisFacts persistence) {
  constexpr int64_t kSecondsUntilKill = 5;
  const RedisFacts points = co_await AskForFacts(connection, "CONFIG", "GET", "save");
  if (!points.Text("save")) co_return points.CannotTell();
  const RedisFacts signal =
      co_await AskForFacts(connection, "CONFIG", "GET", "shutdown-on-sigterm");
  const std::string flags = " " + signal.Text("shutdown-on-sigterm").value_or("");
  const bool saves = flags.contains(" save") ||
                     (points.Text("save") != "" && !flags.contains(" nosave"));
  if (!saves)
    co_return SafetyAnswer::Yes("Redis saves nothing when it stops, so it loses its keys");
  if (persistence.Text("rdb_last_bgsave_status") == "err" ||
      persistence.Number("rdb_last_bgsave_time_sec") >= kSecondsUntilKill) {
    co_return SafetyAnswer::Yes(
        "the last snapshot of Redis failed or was slow, so a shutdown loses the keys since then");
  }
  co_return SafetyAnswer::CannotTell(
      "Redis has only snapshots, and is killed if the last one takes more than a few seconds");
}

/// A Redis that starts with `appendonly yes` ignores its snapshot. So an edit of the configuration
/// alone erases the data at the next start.
constexpr char kTurnOnAppendOnlyFile[] =
    "run CONFIG SET appendonly yes, wait until INFO persistence shows no aof_rewrite in progress "
    "or scheduled, and then run CONFIG REWRITE (do not just edit the configuration: the next start "
    "would ERASE the data)";

/// For a server with `aof_enabled:1`, which Redis shows before the file has all keys.
StoreHarm HarmDespiteAppendOnlyFile(const RedisFacts& persistence) {
  if (persistence.Text("aof_last_write_status") == "err" ||
      persistence.Text("aof_last_bgrewrite_status") == "err") {
    return {SafetyAnswer::Yes("Redis has failed to write its append-only file, so it may lose "
                              "every key, and its replicas then drop those keys too"),
            "remove the cause that its log names, and let BGREWRITEAOF succeed"};
  }
  if (persistence.Number("aof_rewrite_in_progress") == 1 ||
      persistence.Number("aof_rewrite_scheduled") == 1) {
    return {SafetyAnswer::Yes("Redis is rewriting its append-only file, and restarts without its "
                              "keys if that is the first rewrite"),
            "wait until INFO persistence shows no aof_rewrite in progress or scheduled"};
  }
  return {};
}

class RunningRedis : public RunningStore {
 public:
  using RunningStore::RunningStore;

  bool ClientsFollowLeader() const override { return true; }
  bool TellsHarm() const override { return true; }
  std::string RiskOf(Upset upset) const override {
    if (upset == Upset::kFailover) return "";
    return "without an append-only file, a master restarts with old keys or none, and its replicas "
           "then DROP YOUR KEYS too";
  }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    const size_t own = IndexOf(node);
    const auto found = std::make_shared<size_t>(own);
    RedisClientOptions client = {
        .interface = options_.interface,
        .sentinel = {},
        .wait = std::stoi(options_.Flag("wait", "0")),
        .connect = [this, own, found] { return ToMaster(own, found.get()); },
        .prefix = prefix_};
    auto writer = std::make_unique<ServedByClient>(MakeRedisClient(client),
                                                   [this, found] { return NodeBehind(*found); });
    return WithReadsOnReplica(std::move(writer), [&] {
      client.wait = 0;
      client.connect = [this, own] { return ToReplica(own); };
      return MakeRedisClient(client);
    });
  }

 private:
  using Connection = std::unique_ptr<RedisConnection>;

  void Configure(StoreUrl& url) override {
    url.RequireParameters({"cacert", "cert", "key", "password", "prefix", "ssl_ca_certs",
                           "ssl_certfile", "ssl_keyfile"});
    if (url.host.empty()) throw std::runtime_error("the host is missing");
    if (url.port == 0) url.port = kRedisPort;
    if (url.password.empty()) url.password = EnvironmentVariable("REDISCLI_AUTH");
    if (url.scheme.empty() && !url.password.empty()) {
      throw std::runtime_error(WhySchemeIsNeeded("redis"));
    }
    const auto either = [&url](const char* of_cli, const char* of_python) {
      if (url.parameters.contains(of_cli) && url.parameters.contains(of_python)) {
        throw std::runtime_error(Format("the URL has more than one {}", of_cli));
      }
      return url.Parameter(url.parameters.contains(of_cli) ? of_cli : of_python);
    };
    const TlsFiles files = {either("cacert", "ssl_ca_certs"), either("cert", "ssl_certfile"),
                            either("key", "ssl_keyfile")};
    const bool tls = url.scheme == "rediss" || url.scheme == "valkeys";
    if (!files.key.empty() && files.certificate.empty()) {
      throw std::runtime_error("a key needs its ?cert=FILE");
    }
    if (!tls && !(files.authorities + files.certificate).empty()) {
      throw std::runtime_error("certificates need rediss://");
    }
    tls_.push_back(tls ? MakeTlsContext(files) : nullptr);
    prefix_ = Format("{}{}/", urls_[0].Parameter("prefix"), options_.scope);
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

  /// "" if INFO was answered: other servers of this protocol, such as Kvrocks, say less in it.
  std::string AllowInfo(const RedisFacts& info) const {
    if (!info.refused) return "";
    return Format("ACL SETUSER {} +info", urls_[0].user.empty() ? "default" : urls_[0].user);
  }

  /// A proxy may tell no role. It then counts as a master, and the question stays open.
  asio::awaitable<bool> IsMaster(size_t server, Connection* connection) {
    connection->reset();
    *connection = co_await LogIn(server);
    const RedisFacts facts = co_await AskForIdentity(**connection, "replication");
    const std::optional<std::string> role = facts.Text("role");
    co_return !findings_.Holds(role ? SafetyAnswer::Of(*role != "master") : facts.CannotTell(),
                               {"the server is a replica",
                                "a replica that takes writes would lose them", AllowInfo(facts)});
  }

  asio::awaitable<Connection> ToMaster(size_t own, size_t* found = nullptr) {
    Connection connection;
    const std::function<asio::awaitable<bool>(size_t)> is_master = [&](size_t server) {
      if (found != nullptr) *found = server;
      return IsMaster(server, &connection);
    };
    co_await FindPrimary(own, is_master);
    co_return connection;
  }

  asio::awaitable<bool> IsReplica(size_t server, Connection* connection) {
    const bool master = co_await IsMaster(server, connection);
    co_return !master;
  }

  asio::awaitable<Connection> ToReplica(size_t own) {
    Connection connection;
    const Fits is_replica = [&](size_t server) { return IsReplica(server, &connection); };
    co_await FindReplica(own, is_replica);
    co_return connection;
  }

  asio::awaitable<void> Greet(size_t server) override {
    std::string hang_up;
    try {
      const Connection connection = co_await LogIn(server);
      co_return co_await RequireTestable(*connection);
    } catch (const StoreError& error) {
      const std::string text = error.what();
      if (text.starts_with("NOAUTH")) throw std::runtime_error(Format("{} Give a password.", text));
      const bool refused = text.starts_with("WRONGPASS") || text.starts_with("ERR AUTH");
      if (refused && urls_[server].user.empty()) {
        throw std::runtime_error(
            Format("{}\n"
                   "  in redis://WORD@host the word is the password; a user without one is "
                   "redis://USER:@host",
                   text));
      }
      if (error.symbol != "connection-closed" && error.symbol != "connection-reset") throw;
      hang_up = text;
    }
    const std::string advice = co_await AdviceForHangUp(server);
    throw std::runtime_error(hang_up + advice);
  }

  /// A server that wants TLS hangs up at any command, and a proxy only at those that it lacks.
  asio::awaitable<std::string> AdviceForHangUp(size_t server) {
    try {
      const Connection connection = co_await LogIn(server);
      co_await TellRedis(*connection, "PING");
    } catch (const StoreError&) {
      co_return tls_[server] ? "; does the server need another client certificate?"
                             : "; does the server need TLS (rediss://)?";
    }
    co_return " at HELLO, INFO or SCAN, as a proxy such as twemproxy does. Cleave needs SCAN to "
              "remove its keys, so connect to Redis itself";
  }

  asio::awaitable<void> RequireTestable(RedisConnection& connection) {
    const RedisFacts facts = co_await AskForIdentity(connection, "server");
    version_ = facts.Text("version").value_or(facts.Text("redis_version").value_or(""));
    const std::string mode = facts.Text("mode").value_or(facts.Text("redis_mode").value_or(""));
    if (mode.empty()) {
      findings_.LeaveOpen(facts.CannotTell(),
                          {"the server belongs to a Redis Cluster",
                           "keys on its other nodes would stay", AllowInfo(facts)});
    }
    if (mode == "cluster") throw std::runtime_error("Redis Cluster needs the target redis-cluster");
    if (mode == "sentinel") {
      throw std::runtime_error("it is a sentinel: name the master and its replicas");
    }
    // Nothing may be written that cannot be found and removed.
    co_await TellRedis(connection, "SCAN", "0", "MATCH", Pattern());
  }

  std::vector<std::string> OwnParameters() const override { return {"allow", "reads"}; }

  std::string AdviceFor(const StoreError& error) const override {
    // "NOPERM … to access one of the keys used as arguments", or "NOPERM No permissions to access a
    // key".
    const bool of_key = std::string(error.what()).contains("access");
    return error.symbol == "not-allowed" && of_key ? "\n  ?prefix=KEYS: names keys that you may use"
                                                   : "";
  }

  asio::awaitable<void> Inspect(size_t server) override {
    for (size_t each = 0; each < urls_.size(); ++each) {
      const StoreUrl& url = urls_[each];
      findings_.Notice(LoginWords(url.user.empty() && !url.password.empty() ? "default" : url.user,
                                  tls_[each] ? TlsLevel::kVerified : TlsLevel::kNone));
    }
    if (ReadsOnReplica()) {
      const Connection replica = co_await ToReplica(server);
      findings_.Notice("send reads to a replica, and the final reads to the master");
    }
    const Connection master = co_await ToMaster(server);
    co_await TellRedis(*master, "GET", prefix_);  // An ACL may forbid these keys.
    const RedisFacts clients = co_await AskForFacts(*master, "INFO", "clients");
    const std::optional<int64_t> taken = clients.Number("connected_clients");
    RedisFacts limit = clients;  // INFO has it from Redis 7.
    if (taken && !limit.Number("maxclients")) {
      limit = co_await AskForFacts(*master, "CONFIG", "GET", "maxclients");
    }
    const std::optional<int64_t> most = limit.Number("maxclients");
    RequireConnections({most.value_or(0) - taken.value_or(0), "maxclients",
                        most && taken ? SafetyAnswer::Yes() : limit.CannotTell()});
    const char* const setting = "notify-keyspace-events";
    const RedisFacts config = co_await AskForFacts(*master, "CONFIG", "GET", setting);
    const std::optional<std::string> events = config.Text(setting);
    if (findings_.Holds(
            events ? SafetyAnswer::Of(!events->empty()) : config.CannotTell(),
            {"keyspace notifications are on", "subscribers would hear of the run's keys"})) {
      findings_.Notice(Format("cause keyspace notifications ({})", events.value_or("")));
    }
  }

  /// Replicas count too, because any of them may be the master when the fault strikes.
  asio::awaitable<StoreHarm> HarmTo(size_t server, Upset upset) override {
    const Connection connection = co_await LogIn(server);
    const RedisFacts persistence = co_await AskForFacts(*connection, "INFO", "persistence");
    const std::optional<int64_t> logs = persistence.Number("aof_enabled");
    StoreHarm harm;
    if (!logs) {
      harm = {persistence.CannotTell(), AllowInfo(persistence)};
    } else if (logs == 1) {
      harm = HarmDespiteAppendOnlyFile(persistence);
    } else if (upset == Upset::kShutdown) {
      harm.answer = co_await LosesKeysAtShutdown(*connection, persistence);
    } else {
      harm.answer = SafetyAnswer::Yes(
          "Redis writes no append-only file, so it loses every key since its last snapshot, and "
          "its replicas then drop those keys too");
    }
    if (harm.answer.kind() == SafetyAnswer::Kind::kNo) co_return harm;
    if (logs == 0) harm.remedy = kTurnOnAppendOnlyFile;
    const RedisFacts config = co_await AskForFacts(*connection, "CONFIG", "GET", "dir");
    harm.folder = config.Text("dir").value_or("");
    co_return harm;
  }

  asio::awaitable<DataRoom> RoomOf(size_t server) override {
    const Connection master = co_await ToMaster(server);
    const RedisFacts memory = co_await AskForFacts(*master, "INFO", "memory");
    const auto limit = memory.Number("maxmemory"), used = memory.Number("used_memory");
    DataRoom room;
    room.limited = limit && used ? SafetyAnswer::Of(*limit > 0) : memory.CannotTell();
    room.limit = limit.value_or(0);
    room.used = used.value_or(0);
    room.name = "maxmemory";
    const bool evicts = memory.Text("maxmemory_policy") != "noeviction";
    room.harm = evicts ? "evict your keys" : "make Redis refuse your writes";
    room.remedy = limit && used
                      ? "raise maxmemory if the machine has that memory, or test another server"
                      : AllowInfo(memory);
    co_return room;
  }

  asio::awaitable<std::shared_ptr<void>> HoldConnection(size_t server) override {
    Connection master = co_await ToMaster(server);
    // A full server accepts a connection, and then answers its first command with an error.
    co_await TellRedis(*master, "GET", prefix_);
    co_return std::shared_ptr<void>(std::move(master));
  }

  asio::awaitable<void> Claim() override {
    const Connection master = co_await ToMaster(0);
    co_await TellRedis(*master, "DEL", prefix_);  // An ACL must allow this, too.
  }

  asio::awaitable<void> Furnish() override {
    const Connection master = co_await ToMaster(0);
    co_await TellRedis(*master, "SET", prefix_ + kOwnerKey, OwnerRecord(options_.time_limit));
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

  /// A cursor is good only for the process that gave it. A scan that always starts again would look
  /// like progress for ever.
  void ResumeScan(const std::string& process) {
    constexpr int kMostRestarts = 5;
    if (cursor_ != "0" && (process.empty() || process != scanned_process_)) {
      if (++restarts_ > kMostRestarts) {
        throw StoreError("scan", "the scan of the keys was interrupted too often", true);
      }
      cursor_ = "0";
    }
    scanned_process_ = process;
  }

  /// Takes one step through all keys, because KEYS would stop a large server. After the last step,
  /// cursor_ is "0". The connection is then in scanning_.
  asio::awaitable<std::vector<std::string>> Scan(size_t server, std::string pattern) {
    Connection master = std::move(scanning_);  // given back after success
    if (!master) {
      master = co_await ToMaster(server);
      const RedisFacts process = co_await AskForFacts(*master, "INFO", "server");
      ResumeScan(process.Text("run_id").value_or(""));
    }
    const RedisReply found =
        co_await TellRedis(*master, "SCAN", cursor_, "MATCH", pattern, "COUNT", "2000");
    std::vector<std::string> keys;
    for (const RedisReply& key : found.elements.at(1).elements) keys.push_back(key.text);
    cursor_ = found.elements[0].text;
    scanning_ = std::move(master);
    co_return keys;
  }

  asio::awaitable<bool> Remove(size_t server) override {
    const std::string before = cursor_, process = scanned_process_;
    const std::vector<std::string> keys = co_await Scan(server, Pattern());
    // If the removal fails, this step is taken again.
    const std::string after = std::exchange(cursor_, process == scanned_process_ ? before : "0");
    // The owner goes last, so that `cleave heal` can finish what is interrupted here.
    const std::string owner = prefix_ + kOwnerKey;
    RedisCommand remove = {"DEL"};
    for (const std::string& key : keys) {
      if (key.starts_with(prefix_) && key != owner) remove.push_back(key);
    }
    if (after == "0") remove.push_back(owner);
    Connection master = std::move(scanning_);
    if (remove.size() > 1) co_await AskRedis(*master, std::move(remove), kRedisLoginTime);
    scanning_ = std::move(master);
    cursor_ = after;
    co_return cursor_ == "0";
  }

  asio::awaitable<bool> ListLeftovers(std::vector<Leftover>* found) override {
    const std::vector<std::string> keys = co_await Scan(0, "*cleave_*/*");
    const std::string prefix = urls_[0].Parameter("prefix");
    AddLeftoverKeys(prefix, keys, found);
    if (cursor_ != "0") co_return false;
    for (Leftover& leftover : *found) {
      const RedisReply owner =
          co_await TellRedis(*scanning_, "GET", prefix + leftover.scope + "/" + kOwnerKey);
      leftover.owner = owner.text;
    }
    co_return true;
  }

  std::string SearchedWords() const override {
    return Format("keys that begin with {}cleave_", urls_[0].Parameter("prefix"));
  }
  std::string ScopeWords() const override { return Format("the keys that begin with {}", prefix_); }
  /// The user's part of the prefix may have special characters.
  std::string Pattern() const { return Format("*{}/*", options_.scope); }

  std::vector<TlsContext> tls_;
  std::string prefix_;
  Connection scanning_;
  std::string cursor_ = "0", scanned_process_;
  int restarts_ = 0;
};

}  // namespace

ConnectInfo RedisConnect() {
  return {
      .make = [](const TargetOptions& options) { return std::make_unique<RunningRedis>(options); },
      .schemes = {"redis", "rediss", "valkey", "valkeys"},
      .flags = {"wait"},
      .writes = "write keys under {prefix}{scope}/ and delete them at the end",
      .needs_bootstrap = SafetyAnswer::No()};
}

}  // namespace cleave
