// A running etcd, with the names that etcdctl has for certificates and passwords.
#include "targets/etcd/running.h"

#include "harness/base/environment.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/gateway.h"
#include "targets/running_store.h"

namespace cleave {
namespace {

/// Adds what to do to an error of the first request.
std::string WithEtcdAdvice(const StoreError& error, const StoreUrl& url) {
  std::string text = error.what();
  if (text.find("CommonName") != std::string::npos) {
    return "with authentication, etcd's JSON gateway refuses a client certificate that has a "
           "common name: use one without, and a password";
  }
  if (error.symbol == "login-needed" || (error.symbol == "not-allowed" && url.user.empty())) {
    return text + "; give a user and a password";
  }
  if (error.symbol == "not-allowed") return text + "; ?prefix=/KEYS/ names keys that you may use";
  if (text.find("HTTP 404") != std::string::npos) return text + "; is enable-grpc-gateway on?";
  if (error.definite || error.symbol == "timeout") return text;
  return text + (url.scheme == "http" ? "; does the server need TLS (https://)?"
                                      : "; does the server need another client certificate?");
}

class RunningEtcd : public RunningStore {
 public:
  using RunningStore::RunningStore;

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    const size_t server = IndexOf(node);
    return MakeEtcdClient({.interface = options_.interface,
                           .address = urls_[server].host,
                           .port = urls_[server].port,
                           .serializable = options_.flags.contains("serializable"),
                           .lease = std::stoi(options_.Flag("lease", "60")),
                           .login = logins_[server],
                           .prefix = prefix_});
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
    if (url.scheme.empty()) url.scheme = has_files ? "https" : "http";
    if (url.scheme == "http" && url.parameters.count("cacert") + url.parameters.count("cert") > 0) {
      throw std::runtime_error("certificates need https://");
    }
    if (url.port == 0) url.port = kEtcdClientPort;
    const std::string login = EnvironmentVariable("ETCDCTL_USER");  // user[:password]
    if (url.user.empty()) url.user = login.substr(0, login.find(':'));
    if (url.password.empty()) url.password = EnvironmentVariable("ETCDCTL_PASSWORD");
    if (url.password.empty() && login.starts_with(url.user + ":")) {
      url.password = login.substr(url.user.size() + 1);
    }
    const TlsContext tls = url.scheme == "https" ? MakeTlsContext(files) : nullptr;
    logins_.push_back(std::make_shared<EtcdLogin>(EtcdLogin{tls, url.user, url.password, ""}));
    prefix_ = urls_[0].Parameter("prefix") + options_.scope + "/";
  }

  asio::awaitable<void> Greet(size_t server) override {
    EtcdGateway etcd = GatewayOf(server);
    try {
      co_await etcd.Get(prefix_, true);
    } catch (const StoreError& error) {
      throw std::runtime_error(WithEtcdAdvice(error, urls_[server]));
    }
    try {
      const Json status = co_await etcd.Status();
      version_ = status.value("version", "");
    } catch (const StoreError& error) {
      if (error.symbol != "not-allowed") throw;
    }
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

  std::string ScopeWords() const override { return "the keys that begin with " + prefix_; }

  EtcdGateway GatewayOf(size_t server) const {
    return EtcdGateway(urls_[server].host, urls_[server].port, std::nullopt, logins_[server]);
  }

  std::vector<std::shared_ptr<EtcdLogin>> logins_;
  std::string prefix_;
};

}  // namespace

ConnectInfo EtcdConnect() {
  return {
      .make = [](const TargetOptions& options) { return std::make_unique<RunningEtcd>(options); },
      .schemes = {"http", "https"},
      .flags = {"serializable", "lease"},
      .writes =
          "write keys under {scope}/ and delete them at the end; their revisions count "
          "towards etcd's quota until you compact"};
}

}  // namespace cleave
