// Runs the commands of the file. The server runs on its node. All other commands run on the
// controller's side, as the clients of every target do. Placeholders are computed once, before the
// first start.
#include "targets/user/user_target.h"

#include <algorithm>
#include <charconv>

#include "harness/base/words.h"
#include "harness/run/nodes.h"
#include "harness/run/run_until_done.h"
#include "targets/http_client.h"
#include "targets/programs.h"
#include "targets/user/client.h"
#include "targets/user/command.h"
#include "targets/user/described_commands.h"
#include "targets/user/description.h"
#include "targets/user/placeholders.h"
#include "targets/user/tcp_probe.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// The limit for connecting, and again for the reply. Together they must stay below the second
/// within which Ready must answer.
constexpr auto kProbeTime = 450ms;
constexpr auto kProbeCommandTime = 900ms;
constexpr auto kStopPoll = 10ms;
/// How long the others may take to serve before a node is replaced.
constexpr auto kOthersTime = 20s;

std::string FirstLine(const std::string& text) {
  return text.substr(0, text.find_first_of("\r\n"));
}

/// What placeholders tell of a node.
struct Place {
  std::string name, address;
  std::filesystem::path data, logs;
};

class User : public Target {
 public:
  User(std::shared_ptr<const UserDescription> description, const TargetOptions& options)
      : description_(std::move(description)),
        environment_(
            WithBinFolder(description_->environment, BinFolder(options, description_->settings))),
        commands_(description_->file, environment_, description_->hint) {
    common_ = {{"dir", description_->file.parent_path()}, {"interface", options.interface}};
    for (const auto& [name, port] : description_->ports) common_[name] = std::to_string(port);
    for (const TargetFlag& setting : description_->settings) {
      common_[setting.name] = options.Flag(setting.name, setting.values.front());
    }
  }

  std::string Version() const override { return version_; }
  Json Description() const override { return description_->json; }
  std::vector<std::string> Warnings() const override { return clients_.tally().Warnings(); }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    cluster_ = &cluster;
    std::vector<Place> places;
    for (const auto& node : cluster.nodes()) {
      places.push_back(
          {node->name(), node->address(), node->data_directory(), node->log_directory()});
    }
    co_await RequireInstallation(places);
    if (description_->version.empty()) co_return;
    const Placeholders& any = values_.begin()->second;
    const CommandResult said = co_await RunCommand(
        commands_.OnController("version", description_->version, any), kCheckTime);
    version_ = FirstLine(said.output);
  }

  /// Throws with the file's hint if a program is missing or "check" fails.
  asio::awaitable<void> RequireInstallation(std::vector<Place> places) {
    for (size_t i = 0; i < places.size(); ++i) values_[places[i].name] = ValuesOf(places, i);
    const Placeholders& any = values_.begin()->second;
    for (const auto& [field, command] :
         std::map<std::string, Command>{{"start", description_->start},
                                        {"replace", description_->replace},
                                        {"client", description_->client},
                                        {"ready", description_->ready},
                                        {"leader", description_->leader},
                                        {"stop", description_->stop}}) {
      if (!command.empty()) commands_.Argv(field, command, any);
    }
    for (const auto& [name, values] : values_) UrlOf(values);
    co_await commands_.RequireCheck(description_->check, any);
  }

  asio::awaitable<void> Start(Node& node) override {
    return Run(node, "start", description_->start);
  }

  /// An empty server must not have a say in what the data is. So all others must serve first.
  asio::awaitable<void> Replace(Node& node) override {
    const auto deadline = steady_clock::now() + kOthersTime;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    for (const auto& other : cluster_->nodes()) {
      if (other.get() == &node) continue;
      for (;;) {
        const bool ready = co_await Ready(*other);
        if (ready) break;
        if (steady_clock::now() > deadline) {
          throw std::runtime_error(node.name() + " is not replaced, because " + other->name() +
                                   " does not serve");
        }
        timer.expires_after(100ms);
        co_await timer.async_wait(asio::use_awaitable);
      }
    }
    co_await Run(node, "replace", description_->replace);
  }

  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    if (description_->stop.empty() || !node.Running()) co_return co_await node.Stop(grace);
    const auto end = steady_clock::now() + grace;
    node.ExpectExit();
    co_await Succeeds("stop", description_->stop, node, grace);
    asio::steady_timer pause(co_await asio::this_coro::executor);
    while (node.Running() && steady_clock::now() < end) {
      pause.expires_after(kStopPoll);
      co_await pause.async_wait(asio::use_awaitable);
    }
    co_await node.Kill();
  }

  asio::awaitable<bool> Ready(Node& node) override {
    if (!description_->ready.empty()) {
      const auto said = co_await Succeeds("ready", description_->ready, node, kProbeCommandTime);
      co_return said.has_value();
    }
    const Url url = UrlOf(values_.at(node.name()));
    try {
      if (url.path.empty())
        co_return co_await AcceptsConnections(node.address(), url.port, kProbeTime);
      static const std::string kGet = "GET", kNoBody;
      HttpClient http(node.address(), url.port, kProbeTime);
      const HttpReply reply = co_await http.Request(kGet, url.path, kNoBody);
      co_return reply.status / 100 == 2;
    } catch (const std::exception&) {
      co_return false;
    }
  }

  /// Asks all nodes. Among the nodes whose command exits with 0, the one that prints the highest
  /// number leads.
  asio::awaitable<std::optional<std::string>> Leader() override {
    std::map<std::string, int64_t> terms;  // by node
    if (description_->leader.empty()) co_return std::nullopt;
    std::function<asio::awaitable<void>(Node&)> ask = [&](Node& node) -> asio::awaitable<void> {
      const auto said = co_await Succeeds("leader", description_->leader, node, kProbeCommandTime);
      if (!said) co_return;
      int64_t& term = terms[node.name()];
      std::from_chars(said->data(), said->data() + said->size(), term);
    };
    co_await ForEachNode(*cluster_, ask);
    std::optional<std::string> leader;
    for (const auto& [name, term] : terms) {
      if (!leader || term > terms[*leader]) leader = name;
    }
    co_return leader;
  }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    const Placeholders& values = values_.at(node.name());
    const ChildOptions child = commands_.OnController("client", description_->client, values);
    std::map<std::string, std::string> hosts;
    for (const auto& other : cluster_->nodes()) {
      hosts[other->name()] = hosts[other->address()] = other->name();
    }
    return clients_.Open({node.name(), child.argv, child.environment, child.directory,
                          node.log_directory() / "client.log", values.at("interface"), hosts});
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = Target::Access(node);
    for (const auto& [name, port] : description_->ports) {
      std::string upper = name;
      for (char& c : upper) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
      access[upper] = std::to_string(port);
    }
    return access;
  }

 private:
  /// Runs the server by the command of this field.
  asio::awaitable<void> Run(Node& node, const char* field, const Command& command) const {
    const Placeholders& values = values_.at(node.name());
    Program program;
    program.argv = commands_.Argv(field, command, values);
    program.environment = Fill(environment_, values);
    program.log = description_->log;
    program.not_root = description_->not_root;
    program.stop_signal = description_->stop_signal;
    program.exits = description_->exits;
    program.failures = description_->failures;
    co_await node.Start(program);
  }

  struct Url {
    uint16_t port = 0;
    std::string path;  // "" for tcp://
  };

  /// The placeholders of the node at places[of].
  Placeholders ValuesOf(const std::vector<Place>& places, size_t of) const {
    Placeholders values = common_;
    std::vector<std::string> peers, others;
    std::map<std::string, std::vector<std::string>> by_role;
    const auto roles = RolesOfNodes(description_->roles, places.size());
    for (size_t i = 0; i < places.size(); ++i) {
      Placeholders peer = common_;
      peer["node"] = places[i].name;
      peer["role"] = roles.empty() ? "" : roles[i].name;
      peer["id"] = std::to_string(i + 1);
      peer["ip"] = places[i].address;
      peers.push_back(Fill(description_->peer, peer));
      by_role[peer["role"]].push_back(peers.back());
      if (i != of) {
        others.push_back(peers.back());
        continue;
      }
      values.insert(peer.begin(), peer.end());
      values["data"] = places[i].data;
      values["logs"] = places[i].logs;
    }
    values["peers"] = Join(peers, description_->separator);
    values["others"] = Join(others, description_->separator);
    for (const NodeRole& role : description_->roles) {
      values[role.name] = Join(by_role[role.name], description_->separator);
    }
    return values;
  }

  /// Runs a command. Returns its output when it exited with 0 in time, otherwise nullopt. Throws
  /// only when it is cancelled.
  asio::awaitable<std::optional<std::string>> Succeeds(const char* field, const Command& command,
                                                       Node& node,
                                                       std::chrono::milliseconds limit) const {
    const ChildOptions options = commands_.OnController(field, command, values_.at(node.name()));
    const CommandResult result = co_await RunCommand(options, limit);
    if (!result.succeeded) co_return std::nullopt;
    co_return result.output;
  }

  Url UrlOf(const Placeholders& values) const {
    Url url;
    if (description_->ready_url.empty()) return url;
    const std::string text = Fill(description_->ready_url, values);
    const size_t port = text.find("://") + 3 + values.at("ip").size() + 1;
    const size_t path = std::min(text.find('/', port), text.size());
    const auto [end, error] = std::from_chars(text.data() + port, text.data() + path, url.port);
    if (error != std::errc() || end != text.data() + path || url.port == 0) {
      commands_.Fail("\"ready\": there is no port in " + text);
    }
    url.path = text.substr(path);
    return url;
  }

  const std::shared_ptr<const UserDescription> description_;
  const std::map<std::string, std::string> environment_;
  const DescribedCommands commands_;
  UserClients clients_;
  Placeholders common_;                         // the same for all nodes
  std::map<std::string, Placeholders> values_;  // by node
  Cluster* cluster_ = nullptr;
  std::string version_;
};

/// Checks on this machine what every run checks first. Starts no server.
void RequireInstalled(const std::shared_ptr<const UserDescription>& description) {
  TargetOptions options;
  options.interface = description->offers.front().interface;
  User target(description, options);
  // No node exists yet, so the commands see addresses and folders of this machine.
  const std::filesystem::path folder = std::filesystem::temp_directory_path();
  std::vector<Place> places;
  for (int i = 1; i <= std::max({1, description->nodes, FewestNodes(description->roles)}); ++i) {
    places.push_back({"n" + std::to_string(i), "127.0.0.1", folder, folder});
  }
  asio::io_context io;
  RunUntilDone(io, target.RequireInstallation(places));
}

}  // namespace

TargetInfo UserTarget(const std::filesystem::path& file) {
  const auto description = std::make_shared<const UserDescription>(ReadUserDescription(file));
  TargetInfo info;
  info.name = description->name;
  info.summary = description->summary;
  info.offers = description->offers;
  info.flags = description->settings;
  for (TargetFlag& setting : info.flags) setting.may_differ = true;
  AddBinFlag(&info, true);
  info.packages = description->packages;
  if (!description->install.empty())
    info.install = {{description->install, description->file.parent_path()}};
  info.nodes = description->nodes;
  info.replaces_nodes = !description->replace.empty();
  info.promises = description->promises;
  info.roles = description->roles;
  info.file = description->file;
  info.make = [description](const TargetOptions& options) {
    return std::make_unique<User>(description, options);
  };
  info.require_installed = [description] { RequireInstalled(description); };
  return info;
}

}  // namespace cleave
