// Runs the commands of the file. The server runs on its node. All other commands run on the
// controller's side, as the clients of every target do, unless the node is another machine.
// Placeholders are computed once, before the first start. Those of "setup" are empty at first.
#include "targets/described/user_target.h"

#include <algorithm>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/faults/membership_rules.h"
#include "harness/run/nodes/command.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/run_until_done.h"
#include "targets/common/programs.h"
#include "targets/common/upload.h"
#include "targets/described/actions/described_actions.h"
#include "targets/described/borrowed/borrowed_clients.h"
#include "targets/described/client.h"
#include "targets/described/deploy.h"
#include "targets/described/described_commands.h"
#include "targets/described/described_environment.h"
#include "targets/described/described_traits.h"
#include "targets/described/description.h"
#include "targets/described/description_secrets.h"
#include "targets/described/facts/fact_leaders.h"
#include "targets/described/group_sources.h"
#include "targets/described/leader_probe.h"
#include "targets/described/node_values.h"
#include "targets/described/placeholders.h"
#include "targets/described/readiness.h"
#include "targets/described/requests/table_client.h"
#include "targets/described/running.h"
#include "targets/described/server_start.h"
#include "targets/releases/maven.h"
#include "targets/releases/releases.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto kStopPoll = 10ms;
/// Only the stop at the end of a run gives less, and nothing depends on how that one ends.
constexpr auto kUsualStopTime = 5s;
/// How long the others may take to serve before a node is replaced.
constexpr auto kOthersTime = 20s;

std::string FirstLine(const std::string& text) {
  return text.substr(0, text.find_first_of("\r\n"));
}

std::string OutputOfSuccess(const ProbeAnswer& result) {
  if (result.yes()) return result.output;
  throw std::runtime_error(result.ending + (result.output.empty() ? "" : ": ") + result.output);
}

class User : public DescribedStore, public MembershipRules, public ShardMover {
 public:
  User(std::shared_ptr<const UserDescription> description, const TargetOptions& options,
       std::vector<Placeholders> connected = {})
      : description_(std::move(description)),
        connected_(std::move(connected)),
        default_release_(BinFolder(options, description_->settings).empty()
                             ? ReadMaven(description_->file, description_->json)
                             : std::nullopt),
        bin_(default_release_
                 ? (ReleaseFolder(description_->name, default_release_->release) / "bin").string()
                 : BinFolder(options, description_->settings)),
        environment_(DescribedEnvironment(description_->environment, description_->name, bin_)),
        commands_(description_->file, environment_, description_->hint) {
    common_ = CommonValues(*description_, options);
    AddSecretSettings();
    if (const auto& files = description_->private_files) {
      commands_.UseViews(files->home, description_->clients_see_node_files);
    }
    if (description_->script) commands_.ExpectBuiltPrograms();
    commands_.SendRequests(description_->environment);
    const auto& client = description_->borrowed;
    if (client) borrowed_.emplace(*client, options, description_->offers);
  }

  std::string Version() const override { return version_; }
  TargetTraits Traits() const override {
    TargetTraits traits = DescribedTraits(*description_);
    if (!borrowed_) return traits;
    traits.refused_functions = borrowed_->refusals().functions;
    traits.weaker_promise = borrowed_->refusals().promise;
    return traits;
  }
  Json Description() const override {
    return borrowed_ ? borrowed_->WithRefusals(description_->json) : description_->json;
  }
  std::vector<std::string> Warnings() const override {
    auto warnings = borrowed_ ? borrowed_->notes() : clients_.tally().Warnings();
    for (const std::string& text : {leaders_.Warning(), groups_ ? groups_->Warning() : ""}) {
      if (!text.empty()) warnings.push_back(text);
    }
    std::ranges::copy(WarningsOfShellVariables(*description_), std::back_inserter(warnings));
    return warnings;
  }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    cluster_ = &cluster;
    groups_.emplace(*this, cluster, leaders_, told_leaders_).mover = this;
    servers_.PrepareNetwork(cluster);
    std::vector<NodePlace> places;
    for (const auto& node : cluster.nodes()) {
      // These are the folders that commands on the controller see.
      const auto& data = node->site().remote ? node->log_directory() : node->data_directory();
      places.push_back({node->name(), node->address(), data, node->log_directory()});
    }
    co_await RequireInstallation(places);
    co_await servers_.Prepare(cluster, FirstWithClients());
    if (description_->version.empty()) co_return;
    const ProbeAnswer said = co_await Ask(description_->version, *cluster.nodes()[0], kCheckTime);
    version_ =
        FirstLine(said.values.contains("value") ? PlainText(said.values["value"]) : said.output);
  }

  /// Throws with the file's hint if a program is missing or "check" fails.
  asio::awaitable<void> RequireInstallation(std::vector<NodePlace> places) {
    if (default_release_) default_release_->RequireBuilt(default_release_->release);
    places_ = places;
    for (size_t i = 0; i < places.size(); ++i) values_[places[i].name] = ValuesOf(i);
    if (cluster_ != nullptr && TakesUploads(*cluster_->nodes()[0])) {
      const std::function<asio::awaitable<void>(Node&)> deploy = [this](Node& node) {
        return DeployDescribed(node, *description_, servers_.IndexOf(node), bin_, commands_,
                               values_.at(node.name()));
      };
      readiness_.RequirePorts();
      co_return co_await ForEachNode(*cluster_, deploy);
    }
    const Placeholders& any = values_.begin()->second;
    RequirePrograms(*description_, commands_, any);
    if (!description_->start.empty() || !connected_.empty()) readiness_.RequirePorts();
    if (description_->private_files && cluster_ == nullptr) co_return;  // "check" needs a view.
    co_await commands_.RequireCheck(description_->check, any);
  }

  asio::awaitable<void> BeforeFirstStart() override {
    if (description_->setup_before_start) co_await readiness_.SetUpFirst(FirstWithClients());
  }

  asio::awaitable<void> Start(Node& node) override {
    readiness_.NeedsSetup(FirstWithClients());
    return servers_.Start(node);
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
    NoteWipe(node, false);
    co_await servers_.Run(node, "replace", description_->ReplaceOf(servers_.IndexOf(node)));
  }

  void ReportTermsTo(const std::shared_ptr<TermRecorder>& recorder) override {
    if (Traits().leader.consensus_terms) leaders_.ReportTo(recorder);
  }

  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    if (notes.record) {
      clients_.AfterSlowStart([notes] { notes.record("clients-started", Json::object()); });
    }
    notes_ = std::move(notes);
    co_return;
  }

  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    const bool matters = grace >= kUsualStopTime && node.Running() && notes_.record;
    if (matters && description_->stop_timeout > 0ms) grace = description_->stop_timeout;
    co_await StopWithin(node, grace);
    const bool killed = node.Exit().signal == SIGKILL && description_->stop_signal != SIGKILL;
    if (!matters || !killed) co_return;
    Json value;
    value["node"] = node.name();
    value["limit-ms"] = grace.count();
    notes_.record("unclean-stop", std::move(value));
  }

  bool AfterClients() override {
    clients_ended_ = true;
    return false;
  }

  asio::awaitable<bool> Ready(Node& node) override {
    const bool ready = co_await servers_.Ready(node);
    // A short run may have asked for the leader only before the first election.
    const bool unproven = clients_ended_ && description_->HasLeader() && !leaders_.led();
    if (ready && unproven) co_await leaders_.ClaimsToLead(node);
    const auto outsider = outsiders_.find(node.name());
    if (ready && outsider != outsiders_.end() && outsider->second) outsiders_.erase(outsider);
    if (!ready || !borrowed_) co_return ready;
    const auto roles = RolesOfNodes(description_->roles, values_.size());
    if (!roles.empty() && !roles[servers_.IndexOf(node)].clients) co_return true;
    co_return co_await borrowed_->Ready(values_.at(node.name()), description_->probe_timeout);
  }
  std::string WhyNotReady(const Node& node) const override {
    const std::string why = servers_.WhyNotReady(node);
    return why.empty() && borrowed_ ? borrowed_->WhyNotReady(node) : why;
  }

  void TakeSetupAnswer(const ProbeAnswer& answer) override {
    readiness_.TakeSetupAnswer(answer);
    servers_.ShareSetupValues();
  }

  asio::awaitable<std::optional<std::string>> Leader() override {
    if (description_->leaderless) co_return std::nullopt;
    const DescribedGroups& declared = description_->groups;
    const bool only_page = !declared.ask.empty() && !description_->HasLeader();
    if (groups_ && (only_page || !declared.fixed.empty())) {
      co_return co_await groups_->FirstLeader();
    }
    if (!description_->HasLeader()) co_return told_leaders_.Leader();
    co_return co_await leaders_.Leader(*cluster_);
  }

  GroupTeller* group_teller() override { return groups_ ? &*groups_ : nullptr; }
  /// A deposed leader is ready too, so the node itself must say that it no longer leads.
  asio::awaitable<bool> Follows(Node& node) override {
    const bool ready = co_await Ready(node);
    if (!ready || !description_->HasLeader()) co_return ready;
    co_return co_await leaders_.DeniesLeading(node);
  }
  bool Leaderless() const override { return description_->leaderless; }

  asio::awaitable<std::string> Act(const StoreAction& action, Node& node, bool undo) override {
    const std::string field = FieldOfAction(action, undo);
    const ProbeAnswer result =
        co_await Ask(description_->action_commands.at(field), node, action.timeout);
    co_return OutputOfSuccess(result);
  }

  std::set<std::string> LeftOpenBy(const StoreAction& action) const override {
    return OpenPartsOfMove(*description_, action);
  }
  asio::awaitable<std::string> Move(const StoreAction& action, Node& node, ShardMove move,
                                    bool undo) override {
    Placeholders values = values_.at(node.name());
    values.merge(ValuesOfMove(*description_, move, values_));
    const NodeProbe& probe = description_->action_commands.at(FieldOfAction(action, undo));
    const ProbeAnswer result = co_await commands_.Ask(node, probe, values, action.timeout);
    co_return OutputOfSuccess(result);
  }

  asio::awaitable<bool> Leads(Node& node) override {
    if (!description_->HasLeader()) co_return told_leaders_.Claims(node.name());
    co_return co_await leaders_.ClaimsToLead(node);
  }

  /// On other machines the command runs beside the leader, so that no partition is in its way.
  asio::awaitable<std::string> ChangeMembers(MemberChange change) override {
    const std::string field = change.step == MemberChange::kJoin ? "join" : "leave";
    const Placeholders values = ValuesOfChange(*description_, values_.at(change.node.name()),
                                               values_.at(change.leader.name()));
    const NodeProbe& probe = description_->action_commands.at(field);
    const auto limit =
        std::ranges::find_if(description_->actions, &StoreAction::changes_members)->timeout;
    outsiders_[change.node.name()] = false;
    const ProbeAnswer result = co_await commands_.Ask(change.leader, probe, values, limit);
    outsiders_[change.node.name()] = change.step == MemberChange::kJoin && result.yes();
    co_return OutputOfSuccess(result);
  }

  void PrepareToJoin(const Node& node, const std::vector<std::string>& members) override {
    NoteWipe(node, true);
    SetJoining(*description_, node.name(), members, &values_);
  }

  const MembershipRules* membership_rules() const override { return this; }
  std::vector<ExpectedExit> ExitsOfOutsider(const Node& node) const override {
    if (!outsiders_.contains(node.name())) return {};
    return description_->outsider_exits;
  }
  bool StopsBeforeLeave() const override { return description_->stop_before_leave; }

  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    return OpenFor(node, common_.at("interface"));
  }

  const TableClients* retrying_clients() const override {
    const auto retries = [](const auto& of_type) { return of_type.second.Retries(); };
    const auto found = std::ranges::find_if(tables_, retries);
    return found == tables_.end() ? nullptr : &found->second;
  }

  std::unique_ptr<Client> OpenFor(Node& node, const std::string& type) override {
    const Placeholders& values = values_.at(node.name());
    if (borrowed_) return borrowed_->Open(values);
    if (const ClientTable& table = description_->table; !table.empty()) {
      tables_.try_emplace(type, description_->file.filename(), table, type, commands_.sender());
      std::vector<Placeholders> nodes = {commands_.WithVariables(values)};
      const auto roles = RolesOfNodes(description_->roles, places_.size());
      for (size_t i = 1; i < places_.size() && tables_.at(type).Retries(); ++i) {
        const size_t next = (servers_.IndexOf(node) + i) % places_.size();
        if (!roles.empty() && !roles[next].clients) continue;
        nodes.push_back(commands_.WithVariables(values_.at(places_[next].name)));
      }
      return tables_.at(type).Open(std::move(nodes));
    }
    if (description_->client.empty()) {
      throw EnvironmentError(description_->file.string() + ": \"client\" is missing");
    }
    ChildOptions child = commands_.OnController("client", description_->client, values);
    GiveClientItsClock(node.log_directory(), &child);
    if (UserFunctions(values.at("interface")).empty()) child.environment["CLEAVE_OWN_FUNCTIONS"];
    std::map<std::string, std::string> hosts;
    for (const auto& other : cluster_->nodes()) {
      hosts[other->name()] = hosts[other->address()] = other->name();
    }
    UserClientOptions options = {node.name(),
                                 child.argv,
                                 child.environment,
                                 child.directory,
                                 node.log_directory() / "client.log",
                                 values.at("interface"),
                                 hosts};
    if (const auto& words = description_->shared_client) {
      const Node& first = FirstWithClients();
      options.shared = Fill(*words, values);
      options.log = first.log_directory() / "client.log";
      options.environment["HOME"] =
          CommandAbout(first, "client", description_->client).environment.at("HOME");
    }
    return clients_.Open(std::move(options));
  }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = Target::Access(node);
    for (const auto& [name, port] : description_->ports) {
      access[Uppercase(name)] = std::to_string(description_->PortOf(name, servers_.IndexOf(node)));
    }
    if (!description_->url.empty()) {
      access["URL"] = Fill(description_->url, commands_.WithVariables(values_.at(node.name())));
    }
    if (borrowed_ && !values_.empty()) borrowed_->AddAccess(values_.at(node.name()), &access);
    return access;
  }

  void Connect(std::vector<Placeholders> connected) override {
    connected_ = std::move(connected);
    for (size_t i = 0; i < places_.size(); ++i) {
      for (const auto& [name, value] : ValuesOf(i)) values_[places_[i].name][name] = value;
    }
  }

  ChildOptions CommandAbout(const Node& node, const std::string& field,
                            const Command& command) const override {
    return commands_.OnController(field, command, values_.at(node.name()));
  }

  asio::awaitable<ProbeAnswer> Ask(const NodeProbe& probe, const Node& node,
                                   std::chrono::milliseconds limit,
                                   const ProbeAnswer* earlier = nullptr) const override {
    return commands_.Ask(node, probe, values_.at(node.name()), limit,
                         earlier == nullptr ? ProbeAnswer() : *earlier);
  }
  bool RefusesProbe(const Node& node) const override { return readiness_.Forbidden(node); }
  const UserDescription& file() const override { return *description_; }
  ResponseAccount* responses() const override { return &commands_.sender().account(); }

  FactLeaders* leaders() const override { return &told_leaders_; }
  const std::vector<FactSource>& fact_sources() const override { return description_->facts; }
  asio::awaitable<ProbeAnswer> AskForFacts(const Node& node,
                                           const FactSource& source) const override {
    return Ask(source.ask, node, description_->probe_timeout);
  }

 private:
  asio::awaitable<void> StopWithin(Node& node, std::chrono::milliseconds grace) {
    servers_.Stops(node);
    commands_.sender().CloseConnections();
    if (description_->stop.empty() || !node.Running()) co_return co_await node.Stop(grace);
    const auto end = steady_clock::now() + grace;
    node.ExpectExit();
    co_await Ask(description_->stop, node, grace);
    asio::steady_timer pause(co_await asio::this_coro::executor);
    while (node.Running() && steady_clock::now() < end) {
      pause.expires_after(kStopPoll);
      co_await pause.async_wait(asio::use_awaitable);
    }
    co_await node.Kill();
  }

  Placeholders ValuesOf(size_t node) const {
    return ValuesOfNode(*description_, common_, connected_, places_, node);
  }

  void NoteWipe(const Node& node, bool removed) {
    leaders_.NoteNewDisk(node, removed);
    RenewMemberId(*description_, values_.size(), &values_.at(node.name()));
  }

  /// The file's own values are known as secrets already, but not those of --set.
  void AddSecretSettings() const {
    Json json = description_->json;
    for (const TargetFlag& setting : description_->settings) {
      if (setting.any == "TEXT") json["settings"][setting.name] = common_.at(setting.name);
    }
    for (const FileTemplate& file : description_->files) {
      json["templates"].push_back(file.lines);
    }
    AddSecretsOf(json);
  }

  const Node& FirstWithClients() const {
    const auto roles = RolesOfNodes(description_->roles, cluster_->nodes().size());
    size_t first = 0;
    while (first + 1 < roles.size() && !roles[first].clients) ++first;
    return *cluster_->nodes()[first];
  }

  const std::shared_ptr<const UserDescription> description_;
  std::vector<NodePlace> places_;
  std::vector<Placeholders> connected_;  // see MakeDescribedStore
  const std::optional<MavenRecipe> default_release_;  // without --release and --bin
  const std::string bin_;
  const std::map<std::string, std::string> environment_;
  DescribedCommands commands_;
  UserClients clients_;
  std::optional<BorrowedClients> borrowed_;
  std::map<std::string, TableClients> tables_;  // by data type
  Placeholders common_;                         // the same for all nodes
  std::map<std::string, Placeholders> values_;  // by node
  Cluster* cluster_ = nullptr;
  Readiness readiness_{*description_, commands_, values_};
  ServerStart servers_{*description_, commands_, values_, readiness_};
  LeaderProbe leaders_{[this](const Node& node) {
    return Ask(description_->leader, node, description_->probe_timeout);
  }};
  /// The nodes that were asked to leave, and whether each has joined again. A server may learn of
  /// its addition late, so it counts as a member only once it is ready.
  std::map<std::string, bool> outsiders_;
  mutable FactLeaders told_leaders_;  // the watch of the replicas fills it
  std::optional<GroupSources> groups_;  // once there is a cluster
  bool clients_ended_ = false;
  RunNotes notes_;
  std::string version_;
};

}  // namespace

void RequireDescribedInstalled(const std::shared_ptr<const UserDescription>& description) {
  TargetOptions options;
  options.interface = description->offers.front().interface;
  User target(description, options);
  // No node exists yet, so the commands see addresses and folders of this machine.
  const std::filesystem::path folder = std::filesystem::temp_directory_path();
  std::vector<NodePlace> places;
  for (int i = 1; i <= std::max({1, description->nodes, FewestNodes(description->roles)}); ++i) {
    places.push_back({"n" + std::to_string(i), "127.0.0.1", folder, folder});
  }
  asio::io_context io;
  RunUntilDone(io, target.RequireInstallation(places));
}

std::unique_ptr<DescribedStore> MakeDescribedStore(UserDescription description,
                                                   const TargetOptions& options,
                                                   std::vector<Placeholders> connected) {
  return std::make_unique<User>(std::make_shared<UserDescription>(std::move(description)), options,
                                std::move(connected));
}

}  // namespace cleave
