// A running etcd, with the names that etcdctl has for certificates and passwords.
#include <cstdlib>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "targets/connect/login_words.h"
#include "targets/connect/running_store.h"
#include "targets/connect/url_parts.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/etcd_target.h"
#include "targets/etcd/gateway.h"
#include "targets/etcd/maintenance.h"

namespace cleave {
namespace {

/// The password of etcdctl's variables goes only with their user.
void CompleteEtcdLogin(StoreUrl& url) {
  const std::string login = EnvironmentVariable("ETCDCTL_USER");  // user[:password]
  const std::string user = login.substr(0, login.find(':'));
  const std::string inner = login.substr(std::min(login.size(), user.size() + 1));
  const std::string outer = EnvironmentVariable("ETCDCTL_PASSWORD");
  if (url.user.empty()) url.user = user;
  if (url.user.empty() && url.password != EnvironmentVariable("CLEAVE_PASSWORD")) {
    throw std::runtime_error("the password needs a user, as in USER@HOST");
  }
  if (!url.password.empty() || (inner + outer).empty()) return;
  if (!user.empty() && user != url.user) {
    throw std::runtime_error("the password of ETCDCTL_USER belongs to another user than the URL's");
  }
  if (!inner.empty() && !outer.empty() && inner != outer) {
    throw std::runtime_error("ETCDCTL_USER and ETCDCTL_PASSWORD have different passwords");
  }
  url.password = inner.empty() ? outer : inner;
}

/// Adds what to do to an error of the first request.
std::string WithEtcdAdvice(const StoreError& error, const StoreUrl& url) {
  std::string text = error.what();
  if (text.contains("CommonName")) {
    return "with authentication, etcd's JSON gateway refuses a client certificate that has a "
           "common name: use one without, and a password";
  }
  if (error.symbol == "login-needed" || (error.symbol == "not-allowed" && url.user.empty())) {
    return Format("{}; give a user and a password", text);
  }
  if (error.symbol == "not-allowed")
    return Format("{}; ?prefix=/KEYS/ names keys that you may use", text);
  if (text.contains("HTTP 404")) return Format("{}; is enable-grpc-gateway on?", text);
  if (error.definite || error.symbol == "timeout") return text;
  return text + (url.scheme == "http" ? "; does the server need TLS (https://)?"
                                      : "; does the server need another client certificate?");
}

/// The value of a gauge in Prometheus' text format; 0 if it is missing.
int64_t EtcdGauge(const std::string& metrics, const std::string& name) {
  const size_t line = metrics.find(Format("\n{} ", name));
  if (line == std::string::npos) return 0;
  return static_cast<int64_t>(std::strtod(metrics.c_str() + line + name.size() + 2, nullptr));
}

constexpr const char* kEtcdStatusRemedy = "etcdctl user grant-role USER root";

SafetyAnswer WhyNoEtcdStatus(const Json& status) {
  return SafetyAnswer::CannotTell(status.empty() ? "this user may not read etcd's status"
                                                 : "etcd's status was unexpected");
}

/// The port on which the member at `url` serves its peers; 0 unless that is certain. Behind a proxy
/// or a tunnel, the member's own addresses may lead to another etcd from here.
uint16_t PeerPortOf(const StoreUrl& url, const Json& status, const Json& list) {
  const auto port_among = [&](const Json& urls, uint16_t wanted) -> uint16_t {
    for (const Json& text : urls) {
      if (!text.is_string() || !text.get<std::string>().starts_with("http://")) continue;
      const StoreUrl own = ParseStoreUrls(text.get<std::string>()).front();
      if (own.host == url.host && (wanted == 0 || own.port == wanted)) return own.port;
    }
    return 0;
  };
  for (const Json& member : ListAt(list, "members")) {
    if (At(member, "ID") != At(At(status, "header"), "member_id")) continue;
    if (port_among(ListAt(member, "clientURLs"), url.port) == 0) break;
    return port_among(ListAt(member, "peerURLs"), 0);
  }
  return 0;
}

class RunningEtcd : public RunningStore {
 public:
  using RunningStore::RunningStore;

  /// A member syncs its log before it answers, and Raft brings an old leader back.
  std::string RiskOf(Upset) const override { return ""; }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    const size_t server = IndexOf(node);
    auto client = MakeEtcdClient({.interface = options_.interface,
                                  .address = urls_[server].host,
                                  .port = urls_[server].port,
                                  .serializable = options_.flags.contains("serializable"),
                                  .lease = std::stoi(options_.Flag("lease", "60")),
                                  .login = logins_[server],
                                  .prefix = prefix_,
                                  .watches = watches_});
    return UntilMoved(server, std::move(client));
  }

  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool) override {
    return MaintainEtcd(GatewayOf(IndexOf(node)), action.name);
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningStore::Access(node);
    const auto port = peer_ports_.find(IndexOf(node));
    if (port != peer_ports_.end()) access["PEER_PORT"] = std::to_string(port->second);
    return access;
  }

  std::vector<std::string> OtherAddresses(bool facts) const override {
    if (!facts) return {};
    std::vector<std::string> peers;
    for (const auto& [server, port] : peer_ports_) {
      peers.push_back("http://" + HostAndPort(urls_[server].host, port));
    }
    if (version_.empty()) peers = {"its peer URL"};  // No member has told it yet.
    if (peers.empty()) return {};
    return {Format("ask each member for a hash of all its data at {}", Join(peers))};
  }

 private:
  void Configure(StoreUrl& url) override {
    url.RequireParameters({"cacert", "cert", "key", "password", "prefix"});
    if (url.host.empty()) throw std::runtime_error("the host is missing");
    if (!url.path.empty()) throw std::runtime_error("etcd's URLs have no path; is it a ?prefix=");
    const TlsFiles files = {url.Parameter("cacert", "ETCDCTL_CACERT"),
                            url.Parameter("cert", "ETCDCTL_CERT"),
                            url.Parameter("key", "ETCDCTL_KEY")};
    const bool has_files = !files.authorities.empty() || !files.certificate.empty();
    const bool guessed = url.scheme.empty() && !has_files;
    if (url.scheme.empty()) url.scheme = has_files ? "https" : "http";
    if (url.parameters.contains("key") && files.certificate.empty()) {
      throw std::runtime_error("a key needs its ?cert=FILE");
    }
    if (url.scheme == "http" && url.parameters.count("cacert") + url.parameters.count("cert") > 0) {
      throw std::runtime_error("certificates need https://");
    }
    if (url.port == 0) url.port = kEtcdClientPort;
    CompleteEtcdLogin(url);
    if (guessed && !url.user.empty()) throw std::runtime_error(WhySchemeIsNeeded("http"));
    const TlsContext tls = url.scheme == "https" ? MakeTlsContext(files) : nullptr;
    logins_.push_back(std::make_shared<EtcdLogin>(EtcdLogin{tls, url.user, url.password, ""}));
    prefix_ = Format("{}{}/", urls_[0].Parameter("prefix"), options_.scope);
  }

  asio::awaitable<void> Greet(size_t server) override {
    EtcdGateway etcd = GatewayOf(server);
    try {
      co_await etcd.Get(prefix_, true);
    } catch (const StoreError& error) {
      throw std::runtime_error(WithEtcdAdvice(error, urls_[server]));
    }
    const Json status = co_await StatusOf(server);
    version_ = status.value("version", "");
    try {
      // A proxy need not pass this on, and only the facts need it.
      EtcdGateway members(urls_[server].host, urls_[server].port, kConnectTimeout, logins_[server]);
      const Json list = co_await members.Call("/v3/cluster/member/list", "{}");
      if (const uint16_t port = PeerPortOf(urls_[server], status, list)) peer_ports_[server] = port;
    } catch (const std::runtime_error&) {
      peer_ports_.erase(server);
    }
  }

  std::vector<std::string> OwnParameters() const override { return {"allow"}; }

  std::string AdviceFor(const StoreError& error) const override {
    return error.symbol == "not-allowed" ? "; ?prefix=/KEYS/ names keys that you may use" : "";
  }

  asio::awaitable<void> Inspect(size_t server) override {
    const StoreUrl& url = urls_[server];
    const bool tls = url.scheme == "https";
    const bool by_certificate =
        tls && url.user.empty() && !url.Parameter("cert", "ETCDCTL_CERT").empty();
    findings_.Notice(LoginWords(by_certificate ? "the owner of the certificate" : url.user,
                                tls ? TlsLevel::kVerified : TlsLevel::kNone));
    if (prefix_.starts_with("/registry/")) {
      findings_.Refuse(Hazard::kKubernetes,
                       "Kubernetes fails to list its objects if /registry/ has foreign keys",
                       "choose another ?prefix=");
    }
    const Json status = co_await StatusOf(server);
    if (!status.contains("dbSize")) {
      findings_.LeaveOpen(WhyNoEtcdStatus(status),
                          {"etcd has raised an alarm",
                           "the run would write to a damaged or full store", kEtcdStatusRemedy});
    }
    for (const Json& error : status.value("errors", Json::array())) {
      const std::string text = error.is_string() ? error.get<std::string>() : "";
      if (!text.contains("alarm:")) continue;
      throw StoreRefused(
          Format("it has raised an alarm ({})\n"
                 "  remove its cause, and run `etcdctl alarm disarm`",
                 text.substr(0, text.find_last_not_of(' ') + 1)));
    }
  }

  /// One member over its quota makes the whole cluster refuse writes, until somebody compacts it.
  asio::awaitable<DataRoom> RoomOf(size_t server) override {
    constexpr int64_t kUsualQuota = int64_t{2} << 30;
    DataRoom room;
    const std::string metrics = co_await MetricsOf(server);
    room.used = EtcdGauge(metrics, "etcd_mvcc_db_total_size_in_bytes");
    room.limit = EtcdGauge(metrics, "etcd_server_quota_backend_bytes");
    room.name = "quota";
    room.harm = "make etcd refuse all writes";
    room.remedy =
        "raise --quota-backend-bytes, or compact it, which drops the old revisions for good, and "
        "defragment one member at a time";
    if (room.used == 0 || room.limit == 0) {
      const Json status = co_await StatusOf(server);
      room.used = std::strtoll(status.value("dbSize", "").c_str(), nullptr, 10);
      room.limit = std::strtoll(status.value("dbSizeQuota", "").c_str(), nullptr, 10);  // from 3.6
    }
    if (room.limit == 0) room.limit = quotas_[server];  // A fault may have struck /metrics.
    quotas_[server] = room.limit;
    const SafetyAnswer hidden =
        SafetyAnswer::CannotTell("neither /metrics nor the status tells it");
    const std::string remedy = "let this machine read etcd's /metrics";
    if (room.limit == 0 && room.used > 0 && room.used < kUsualQuota) {
      findings_.LeaveOpen(hidden, {"etcd has its usual quota of 2 GiB",
                                   Format("with a lower one, a run could {}", room.harm), remedy});
      room.limit = kUsualQuota;
    }
    const bool known = room.limit != 0 && room.used > 0;
    room.limited = known ? SafetyAnswer::Of(room.limit > 0) : hidden;
    if (!known) room.remedy = remedy;
    co_return room;
  }

  /// An empty object if only administrators may ask.
  asio::awaitable<Json> StatusOf(size_t server) {
    EtcdGateway etcd = GatewayOf(server);
    try {
      co_return co_await etcd.Status();
    } catch (const StoreError& error) {
      if (error.symbol != "not-allowed") throw;
      co_return Json::object();
    }
  }

  /// "" if a proxy hides them.
  asio::awaitable<std::string> MetricsOf(size_t server) {
    HttpClient http(urls_[server].host, urls_[server].port, std::nullopt, logins_[server]->tls);
    const std::string method = "GET", path = "/metrics", body;
    try {
      const HttpReply reply = co_await http.Request(method, path, body);
      co_return reply.status == 200 ? reply.body : std::string();
    } catch (const StoreError&) {
      co_return "";  // The caller asks for the status instead, which fails if etcd is away.
    }
  }

  asio::awaitable<bool> ListLeftovers(std::vector<Leftover>* found) override {
    EtcdGateway etcd = GatewayOf(0);
    const std::string prefix = urls_[0].Parameter("prefix"), start = prefix + "cleave_";
    const std::vector<std::string> keys = co_await etcd.Keys(start, false);
    AddLeftoverKeys(prefix, keys, found);
    for (Leftover& leftover : *found) {
      const std::string key = prefix + leftover.scope + "/" + kOwnerKey;
      const EtcdKeyValue owner = co_await etcd.Get(key, false);
      if (owner.mod_revision > 0) leftover.owner = DumpJson(owner.value);
    }
    co_return true;
  }

  std::string SearchedWords() const override {
    return Format("keys that begin with {}cleave_", urls_[0].Parameter("prefix"));
  }

  asio::awaitable<void> Furnish() override {
    EtcdGateway etcd = GatewayOf(0);
    const std::string key = prefix_ + kOwnerKey;
    const Json owner = ParseJson(OwnerRecord(options_.time_limit));
    co_await etcd.Put(key, owner);
  }

  asio::awaitable<void> Claim() override {
    EtcdGateway etcd = GatewayOf(0);
    const Json mark = true;
    co_await etcd.Put(prefix_, mark);
  }

  asio::awaitable<bool> SeesScope(size_t server) override {
    EtcdGateway etcd = GatewayOf(server);
    const EtcdKeyValue mark = co_await etcd.Get(prefix_, false);
    co_return mark.mod_revision > 0;
  }

  asio::awaitable<int64_t> LeadingTerm(size_t server) override {
    EtcdGateway etcd = GatewayOf(server);
    const std::optional<int64_t> term = co_await etcd.LeadsInTerm();
    co_return term.value_or(0);
  }

  /// The request of a client that gave up may still be on its way, so the last round finds nothing.
  asio::awaitable<bool> Remove(size_t server) override {
    EtcdGateway etcd = GatewayOf(server);
    const int64_t deleted = co_await etcd.DeleteKeys(prefix_);
    co_return deleted == 0;
  }

  std::string ScopeWords() const override { return Format("the keys that begin with {}", prefix_); }

  EtcdGateway GatewayOf(size_t server) const {
    return EtcdGateway(urls_[server].host, urls_[server].port, std::nullopt, logins_[server]);
  }

  std::vector<std::shared_ptr<EtcdLogin>> logins_;
  std::map<size_t, int64_t> quotas_;  // by server, as last seen
  std::map<size_t, uint16_t> peer_ports_;  // by server, if it is known
  std::string prefix_;
  const std::shared_ptr<EtcdWatches> watches_ = MakeEtcdWatches();
};

}  // namespace

ConnectInfo EtcdConnect() {
  return {
      .make = [](const TargetOptions& options) { return std::make_unique<RunningEtcd>(options); },
      .schemes = {"http", "https"},
      .flags = {"serializable", "lease"},
      .writes =
          "write keys under {prefix}{scope}/ and delete them at the end; their revisions count "
          "towards etcd's quota until you compact",
      .needs_bootstrap = SafetyAnswer::No()};
}

}  // namespace cleave
