// See running.h. Cleave cannot know what the file's commands write. So it refuses a run unless the
// client gets {prefix}, or all keys pass through Cleave.
#include "targets/common/user/running.h"

#include <algorithm>
#include <memory>
#include <string>

#include "harness/run/client.h"
#include "targets/common/client_parts.h"
#include "targets/common/http_client.h"
#include "targets/common/running_store.h"
#include "targets/common/store_socket.h"
#include "targets/common/user/http/table_client.h"
#include "targets/common/user/readiness.h"
#include "targets/common/user/start_fields.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// Keeps a client that knows nothing of prefixes away from the user's keys. The history has the
/// keys without the prefix.
class PrefixedClient : public Client {
 public:
  PrefixedClient(std::string prefix, std::unique_ptr<Client> inner)
      : prefix_(std::move(prefix)), inner_(std::move(inner)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    Invocation prefixed = invocation;
    if (invocation.f != "txn") {
      prefixed.key = prefix_ + KeyText(invocation.key);
      co_return co_await inner_->Invoke(prefixed);
    }
    for (Json& op : prefixed.value) op.at(1) = prefix_ + KeyText(op.at(1));
    Completion done = co_await inner_->Invoke(prefixed);
    // The inner client has checked that the answer has the request's operations.
    for (size_t i = 0; done.outcome == Outcome::kOk && i < done.value.size(); ++i) {
      done.value[i].at(1) = invocation.value.at(i).at(1);
    }
    co_return done;
  }

 private:
  const std::string prefix_;
  const std::unique_ptr<Client> inner_;
};

/// Whether every request of this data type names its keys, and these may be any text.
bool CanPrefixKeys(const std::string& interface) { return DataTypeNamed(interface).takes_prefix; }

/// `inner` gets each key as a text that begins with the prefix, also the keys in a transaction.
std::unique_ptr<Client> WithPrefixedKeys(std::string prefix, std::unique_ptr<Client> inner) {
  return std::make_unique<PrefixedClient>(std::move(prefix), std::move(inner));
}

bool UsesPlaceholder(const Command& command, const std::string& name) {
  return std::ranges::any_of(command, [&](const std::string& word) {
    return std::ranges::count(PlaceholdersIn(word), name) > 0;
  });
}

/// Whether the command learns the run's prefix, by an argument or by a variable.
bool GetsPrefix(const UserDescription& description, Command command) {
  for (const auto& [name, value] : description.environment) {
    if (!IsRequest(command)) command.push_back(value);
  }
  return std::ranges::count(ConnectPlaceholders(description), "prefix") > 0 &&
         UsesPlaceholder(command, "prefix");
}

bool ClientGetsPrefix(const UserDescription& description, const std::string& interface) {
  if (IsRequest(description.client) && !TableGetsPrefix(description, interface)) return false;
  return GetsPrefix(description, description.client);
}

/// Leaves out what is meant for servers that Cleave starts.
UserDescription WithoutOwnServers(UserDescription description) {
  if (description.start.empty()) return description;
  // It may form the cluster.
  if (!UsesPlaceholder(description.setup, "prefix")) description.setup.clear();
  for (Command* command : {&description.start, &description.replace, &description.stop,
                           &description.check, &description.version, &description.up}) {
    command->clear();
  }
  description.after_start.clear();
  for (Command* probe : {&description.ready, &description.leader}) {
    if (UsesPlaceholder(*probe, "data") || UsesPlaceholder(*probe, "logs")) probe->clear();
    if (description.setup.empty() && !SetupValueIn(description, *probe).empty()) probe->clear();
  }
  return description;
}

/// "\"client\" gets {url}"; "" if no command has the password among its arguments.
std::string PasswordAsArgument(const UserDescription& description, const StoreUrl& url) {
  if (url.Text() == url.PublicText()) return "";
  std::vector<std::pair<std::string, const Command*>> commands = {{"client", &description.client},
                                                                  {"setup", &description.setup},
                                                                  {"cleanup", &description.cleanup},
                                                                  {"ready", &description.ready},
                                                                  {"leader", &description.leader}};
  for (const auto& [field, command] : description.action_commands) {
    commands.emplace_back(field, &command);
  }
  for (const auto& [field, command] : commands) {
    if (IsRequest(*command)) continue;
    for (const std::string name : {"url", "password"}) {
      if (UsesPlaceholder(*command, name)) return '"' + field + "\" gets {" + name + "}";
    }
  }
  return "";
}

class RunningDescribed : public RunningStore, public FactTeller {
 public:
  RunningDescribed(const UserDescription& description, const TargetOptions& options)
      : RunningStore(options),
        description_(WithoutOwnServers(description)),
        prefix_(options.scope + "_"),
        opened_(options.empty) {
    patience_ = 2 * kCheckTime;  // Each command has a shorter limit of its own.
  }

  bool ListsLeftovers() const override { return false; }
  Json Description() const override { return description_.json; }
  std::vector<std::string> Warnings() const override {
    if (!store_) return {};
    std::vector<std::string> warnings = store_->Warnings();
    if (const std::string shown = PasswordAsArgument(description_, urls_[0]); !shown.empty()) {
      warnings.push_back(shown + " as an argument, so `ps` shows the password to every user of " +
                         "this machine: pass it in \"environment\"");
    }
    if (opened_ && description_.cleanup.empty()) {
      warnings.push_back(ScopeWords() + " stay in the store: the target file has no \"cleanup\"");
    }
    return warnings;
  }
  asio::awaitable<bool> Ready(Node& node) override { return store_->Ready(node); }
  std::string WhyNotReady(const Node& node) const override { return store_->WhyNotReady(node); }
  asio::awaitable<std::optional<std::string>> Leader() override { return store_->Leader(); }
  asio::awaitable<bool> Follows(Node& node) override {
    const bool member = co_await RunningStore::Follows(node);
    if (!member) co_return false;
    co_return co_await store_->Follows(node);
  }
  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    co_await store_->BeforeClients(notes);
    co_await RunningStore::BeforeClients(std::move(notes));
  }
  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    return store_->Act(action, node, undo);
  }

  const std::vector<FactSource>& fact_sources() const override { return description_.facts; }
  asio::awaitable<CommandResult> AskForFacts(const Node& node,
                                             const FactSource& source) const override {
    return store_->AskForFacts(node, source);
  }

  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    opened_ = true;
    std::unique_ptr<Client> client = UntilMoved(IndexOf(node), store_->Open(node, process));
    if (ClientGetsPrefix(description_, options_.interface)) return client;
    return WithPrefixedKeys(prefix_, std::move(client));
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningStore::Access(node);
    access["PREFIX"] = prefix_;
    if (store_) access.merge(store_->Access(node));
    return access;
  }

 private:
  void Configure(StoreUrl& url) override {
    if (url.host.empty()) throw std::runtime_error("the host is missing");
    const Placeholders all = {{"url", url.Text()},        {"host", url.host},  {"user", url.user},
                              {"password", url.password}, {"prefix", prefix_}, {"port", ""}};
    Placeholders& values = values_.emplace_back();
    for (const std::string& name : ConnectPlaceholders(description_)) values[name] = all.at(name);
    const std::map<std::string, int>& ports = description_.ports;
    const std::string port = ClientPort();
    const int usual = ports.contains(port) ? description_.PortOf(port, values_.size() - 1) : 0;
    if (url.port == 0) url.port = usual;
    if (url.port != 0) values[port] = std::to_string(url.port);
    values[kUrlOfConnect] = url.Text();
    if (url.port == 0 && values.contains(port) && UsesPlaceholder(description_.client, port)) {
      throw std::runtime_error("the port is missing");
    }
    if (ports.contains(port) && url.port != usual && !ClientLearns(port)) {
      throw std::runtime_error("\"client\" gets no {" + port + "}, so it would use another server");
    }
    if (url.scheme == "https") {  // These probes speak no TLS.
      description_.ready_url.clear();
      description_.leader_url.clear();
    }
  }

  /// A host name stays, and only its port moves.
  void Moved(size_t server) override {
    const StoreUrl& url = urls_[server];
    Placeholders& values = values_[server];
    boost::system::error_code is_name;
    asio::ip::make_address(url.host, is_name);
    if (!is_name) values["ip"] = url.host;
    values[kUrlOfConnect] = url.Text();
    const std::vector<std::string> filled = ConnectPlaceholders(description_);
    if (std::ranges::count(filled, "url") > 0) values["url"] = url.Text();
    if (std::ranges::count(filled, "host") > 0) values["host"] = url.host;
    if (url.port != 0) values[ClientPort()] = std::to_string(url.port);
    if (store_) store_->Connect(values_);
  }

  bool ClientLearns(const std::string& port) const {
    Command words = description_.client;
    words.push_back(description_.peer);
    for (const auto& [name, value] : description_.environment) words.push_back(value);
    if (IsRequest(description_.client)) words = description_.client;
    return UsesPlaceholder(words, port) || UsesPlaceholder(words, "url");
  }

  /// The placeholder that gets the port of the URL.
  std::string ClientPort() const {
    const std::map<std::string, int>& ports = description_.ports;
    for (const auto& [name, number] : ports) {
      if (ports.contains("port") || UsesPlaceholder(description_.client, "port")) break;
      if (ports.size() == 1 || UsesPlaceholder(description_.client, name)) return name;
    }
    return "port";
  }

  asio::awaitable<void> Greet(size_t server) override {
    const StoreUrl& url = urls_[server];
    const std::vector<asio::ip::address> addresses = co_await LookUpHost(url.host);
    std::string& ip = values_[server]["ip"] = addresses.at(0).to_string();
    if (url.port == 0) co_return;
    StoreSocket socket(co_await asio::this_coro::executor);
    ip = co_await socket.Connect(url.host, url.port, nullptr, 2 * kConnectTimeout);
  }

  asio::awaitable<void> Claim() override {
    store_ = MakeDescribedStore(description_, options_, values_);
    co_await store_->Prepare(*cluster_);
    version_ = store_->Version();
    if (description_.cleanup.empty()) co_return;
    store_->CommandAbout(*cluster_->nodes()[0], "cleanup", description_.cleanup);  // it must exist
  }

  asio::awaitable<void> Furnish() override { return RunField("setup", description_.setup, 0); }

  asio::awaitable<bool> SeesScope(size_t server) override {
    Node& node = *cluster_->nodes()[server];
    const bool ready = co_await Ready(node);
    if (!ready) throw StoreError("not-ready", WhyNotReady(node));
    co_return true;
  }

  asio::awaitable<bool> Remove(size_t server) override {
    if (opened_ || !description_.setup.empty()) {
      co_await RunField("cleanup", description_.cleanup, server);
    }
    co_return true;
  }

  std::string ScopeWords() const override { return "the keys that begin with " + prefix_; }

  /// Runs a command about the first node with clients, from `server` on.
  asio::awaitable<void> RunField(std::string field, const Command& command, size_t server) {
    if (command.empty()) co_return;
    const auto roles = RolesOfNodes(description_.roles, urls_.size());
    while (server + 1 < roles.size() && !roles[server].clients) ++server;
    const Node& node = *cluster_->nodes()[server];
    const auto end = std::chrono::steady_clock::now() + kCheckTime;
    asio::steady_timer pause(co_await asio::this_coro::executor);
    CommandResult result;
    for (;;) {
      result = co_await store_->Ask(field, command, node, kCheckTime);
      const bool repeats = field == "setup" && IsRequest(command);
      if (result.succeeded || !repeats || std::chrono::steady_clock::now() > end) break;
      pause.expires_after(std::chrono::milliseconds(200));
      co_await pause.async_wait(asio::use_awaitable);
    }
    SetupValuesIn(description_, result.output);  // The message may show secrets.
    if (!result.succeeded) throw StoreError(field, "\"" + field + "\" " + ProbeFailure(result));
    if (field == "setup") store_->TakeSetupOutput(result.output);
  }

  UserDescription description_;
  const std::string prefix_;
  std::vector<Placeholders> values_;
  std::unique_ptr<DescribedStore> store_;
  bool opened_;  // a client may have written, if only that of a workload
};

std::string WhyNotSafe(const UserDescription& description, const std::string& interface) {
  const UserDescription running = WithoutOwnServers(description);
  Command used = running.client;
  for (const auto& [name, value] : running.environment) used.push_back(value);
  if (const std::string name = SetupValueIn(running, used);
      !name.empty() && running.setup.empty()) {
    return description.name + " cannot test a running store: its client needs {" + name +
           "} from \"setup\", which runs there only if it gets {prefix}";
  }
  const std::string refused = description.name + " could touch your data in a running store: ";
  if (!description.cleanup.empty() && !GetsPrefix(description, description.cleanup)) {
    return refused + "\"cleanup\" does not get {prefix}";
  }
  if (ClientGetsPrefix(description, interface)) return "";
  if (!description.setup.empty() && WithoutOwnServers(description).setup.empty()) {
    return refused + "neither \"setup\" nor \"client\" gets {prefix}";
  }
  if (CanPrefixKeys(interface)) return "";
  return refused + "\"client\" chooses the keys of the data type " + interface +
         ", and does not get {prefix}";
}

}  // namespace

std::vector<std::string> ConnectPlaceholders(const UserDescription& description) {
  std::vector<std::string> names = {"url", "host", "user", "password", "prefix"};
  if (description.start.empty()) names.emplace_back("port");
  for (const auto& [name, port] : description.ports) std::erase(names, name);
  for (const TargetFlag& setting : description.settings) std::erase(names, setting.name);
  for (const NodeRole& role : description.roles) std::erase(names, role.name);
  for (const FileTemplate& file : description.files) std::erase(names, file.placeholder);
  for (const auto& [name, secret] : description.from_setup) std::erase(names, name);
  return names;
}

ConnectInfo DescribedConnect(const UserDescription& description) {
  ConnectInfo info;
  info.make = [description](const TargetOptions& options) {
    return std::make_unique<RunningDescribed>(description, options);
  };
  info.why_not = [description](const TargetOptions& options) {
    return WhyNotSafe(description, options.interface);
  };
  const UserDescription running = WithoutOwnServers(description);
  Command used = {running.ready_url, running.leader_url, running.peer};
  for (const Command* command :
       {&running.client, &running.setup, &running.cleanup, &running.ready, &running.leader}) {
    used.insert(used.end(), command->begin(), command->end());
  }
  for (const auto& [field, command] : running.action_commands) {
    used.insert(used.end(), command.begin(), command.end());
  }
  for (const auto& [name, value] : running.environment) used.push_back(value);
  for (const FileTemplate& file : running.files) {
    if (!UsesPlaceholder(used, file.placeholder)) continue;
    used.insert(used.end(), file.lines.begin(), file.lines.end());
  }
  info.only = description.start.empty();
  info.flags = {"bin"};
  for (const TargetFlag& setting : description.settings) {
    if (info.only || UsesPlaceholder(used, setting.name)) info.flags.push_back(setting.name);
  }
  info.writes = std::string("write keys that begin with {scope}_, and ") +
                (description.cleanup.empty() ? "LEAVE them: the target file has no \"cleanup\""
                                             : "run \"cleanup\" at the end");
  return info;
}

}  // namespace cleave
