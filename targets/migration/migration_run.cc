// See migration_run.h.
#include "targets/migration/migration_run.h"

#include "harness/run/generator.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/target.h"
#include "targets/common/programs.h"
#include "targets/common/upload.h"
#include "targets/migration/migration_commands.h"
#include "targets/migration/procedure.h"
#include "targets/migration/shared_files.h"

namespace cleave {
namespace {

constexpr int64_t kServingTime = 30 * kSecond;

class MigrationRun : public Target {
 public:
  MigrationRun(std::shared_ptr<const Migration> migration, const TargetOptions& options)
      : migration_(std::move(migration)),
        description_(migration_, &migration_->description),
        source_(Make(migration_->source, options, false), Migration::NodesOf(migration_->source)),
        destination_(Make(migration_->destination, options, true),
                     Migration::NodesOf(migration_->destination)),
        commands_(description_, options, source_, destination_) {}

  std::string Version() const override {
    return migration_->source.name + " " + source_.target().Version() + " → " +
           migration_->destination.name + " " + destination_.target().Version();
  }
  TargetTraits Traits() const override { return {.users_client = !description_->client.empty()}; }
  Json Description() const override {
    Json json = description_->json;
    for (const TargetPart* side : {&source_, &destination_}) {
      const Json store = side->target().Description();
      if (store.contains("test_double_of")) json["test_double_of"] = store["test_double_of"];
    }
    return json;
  }

  std::vector<std::string> Warnings() const override {
    std::vector<std::string> warnings = commands_.Warnings();
    for (const TargetPart* side : {&source_, &destination_}) {
      for (std::string& warning : side->target().Warnings()) warnings.push_back(std::move(warning));
    }
    if (procedure_ && !procedure_->failure().empty()) warnings.push_back(procedure_->failure());
    return warnings;
  }

  asio::awaitable<void> Prepare(Cluster& cluster) override {
    executor_ = co_await asio::this_coro::executor;
    const auto roles = RolesOfNodes(migration_->Roles(), static_cast<int>(cluster.nodes().size()));
    Node* first_command = nullptr;
    std::string application_address;
    for (size_t i = 0; i < roles.size(); ++i) {
      Node& node = *cluster.nodes()[i];
      if (roles[i].name == kSource || roles[i].name == kDestination) continue;
      if (first_command == nullptr) first_command = &node;
      nodes_.emplace(roles[i].name, node);
      if (roles[i].name == kApplication) application_address = node.address();
    }
    commands_.SetPlaces(*first_command, application_address);
    if (TakesUploads(*first_command)) {
      co_await Deploy();
    } else {
      co_await commands_.Check();
    }
    source_.Place(cluster, 0);
    destination_.Place(cluster, source_.nodes().size());
    co_await source_.Prepare();
    co_await destination_.Prepare();
    if (description_->recovery) co_await RemoveOn(*destination_.nodes()[0], DataOf(destination_));
    CommandNode* const application = Find(kApplication);
    if (application == nullptr) co_return;
    application->WillServe([this, application] {
      return commands_.On(application->node(), kApplication, description_->application, {});
    });
  }

  asio::awaitable<void> Start(Node& node) override {
    for (auto& [role, command] : nodes_) {
      if (&command.node() == &node) co_return co_await command.Start();
    }
    const bool source = source_.Has(node);
    if (source ? traffic_->source_gone : description_->recovery && !restored_) {
      co_return co_await CommandNode(node).Start();  // it has no server now
    }
    co_await (source ? source_ : destination_).target().Start(node);
  }

  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    const TargetPart* const side = SideWithServer(node);
    return side != nullptr ? side->target().Stop(node, grace) : node.Stop(grace);
  }

  /// The procedure's node is ready when its work is done, and the application's when it says so.
  /// The final reads wait for both.
  asio::awaitable<bool> Ready(Node& node) override {
    if (const TargetPart* const side = SideWithServer(node)) {
      co_return co_await side->target().Ready(node);
    }
    if (!node.Running()) co_return false;
    if (node.name() == NameOf(kApplication)) {
      if (description_->ready.empty()) co_return true;
      const std::optional<std::string> said = co_await commands_.Ask("ready", description_->ready);
      co_return said.has_value();
    }
    co_return !procedure_ || !begun_ || procedure_->finished();
  }

  std::string WhyNotReady(const Node& node) const override {
    const TargetPart* const side = SideWithServer(node);
    return side != nullptr ? side->target().WhyNotReady(node) : "";
  }

  /// The user's commands stop servers and change them. What became of the data is judged instead.
  bool MustRecover(const Node&) const override { return false; }

  std::string Step() const override { return procedure_ ? procedure_->step() : ""; }

  asio::awaitable<std::optional<std::string>> Leader() override {
    return source_.target().Leader();
  }

  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    procedure_ = std::make_shared<Procedure>(description_, ContextOf(notes));
    co_await procedure_->Prepare();
    begun_ = true;
    SpawnStep(executor_, Work(procedure_), "procedure", notes);
    if (CommandNode* const application = Find(kApplication)) {
      SpawnStep(executor_, application->Supervise(), "restart of application", notes);
    }
  }

  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    Node& destination = *destination_.nodes()[source_.IndexOf(node) % destination_.nodes().size()];
    MovingClientOptions options;
    options.source = [this, &node, process] { return source_.target().Open(node, process); };
    options.destination = [this, &destination, process] {
      return destination_.target().Open(destination, process);
    };
    options.destination_node = destination.name();
    if (!description_->client.empty()) {
      options.application = [this, &node] { return commands_.OpenApplication(node); };
    }
    return MakeMovingClient(traffic_, std::move(options));
  }

 private:
  asio::awaitable<void> Deploy() {
    const std::string shares = WhyItNeedsSharedFiles(*description_, nodes_.size());
    if (!shares.empty()) {
      throw std::runtime_error(description_->name +
                               " cannot run on machines that share no files: " + shares +
                               ". Run it without --cluster");
    }
    std::set<std::filesystem::path> stores;
    for (const TargetInfo* store : {&migration_->source, &migration_->destination}) {
      if (!store->file.empty()) stores.insert(store->file.parent_path());
    }
    for (auto& [role, command] : nodes_) co_await commands_.Deploy(command.node(), stores);
  }

  std::unique_ptr<Target> Make(const TargetInfo& store, const TargetOptions& given,
                               bool empty) const {
    TargetOptions options;
    const std::string folder = BinFolder(given, description_->settings);
    if (!folder.empty()) options.flags["bin"] = folder;
    options.seed = given.seed;
    options.interface = kRows;
    options.empty = empty;
    return store.make(options);
  }

  /// A procedure that fails is a finding of the run, and no failure of Cleave.
  static asio::awaitable<void> Work(std::shared_ptr<Procedure> procedure) {
    co_await procedure->Move();
  }

  std::string NameOf(const char* role) {
    const CommandNode* const command = Find(role);
    return command == nullptr ? "" : command->node().name();
  }
  CommandNode* Find(const char* role) {
    const auto found = nodes_.find(role);
    return found == nodes_.end() ? nullptr : &found->second;
  }

  /// The side whose server runs on the node, or should run; nullptr if the node has no server now.
  const TargetPart* SideWithServer(const Node& node) const {
    if (source_.Has(node)) return traffic_->source_gone ? nullptr : &source_;
    if (!destination_.Has(node)) return nullptr;
    return description_->recovery && !restored_ ? nullptr : &destination_;
  }

  static std::filesystem::path DataOf(const TargetPart& side) {
    return side.target().Access(*side.nodes()[0]).at("DATA");
  }

  ProcedureContext ContextOf(RunNotes notes) {
    ProcedureContext context;
    context.notes = std::move(notes);
    context.traffic = traffic_;
    context.steps = Find(kSteps);
    context.sync = Find(kSync);
    context.program = [this](const CommandNode& on, const auto&... what) {
      return commands_.On(on.node(), what...);
    };
    if (!description_->status.empty()) {
      context.status = [this]() -> asio::awaitable<std::string> {
        const std::optional<std::string> said =
            co_await commands_.Ask("status", description_->status);
        co_return said ? said->substr(0, said->find('\n')) : "";
      };
    }
    context.stores_ready = [this]() -> asio::awaitable<void> {
      for (const TargetPart* side : {&source_, &destination_}) {
        if (SideWithServer(*side->nodes()[0]) != nullptr) co_await Serving(*side);
      }
    };
    context.lose_source = [this] { return LoseSource(); };
    context.start_destination = [this] { return StartDestination(); };
    return context;
  }

  asio::awaitable<void> LoseSource() {
    traffic_->source_gone = true;
    for (const auto& node : source_.nodes()) {
      co_await node->Kill();
      co_await Start(*node);
    }
  }

  asio::awaitable<bool> StartDestination() {
    restored_ = true;
    for (const auto& node : destination_.nodes()) {
      co_await node->Kill();
      co_await Start(*node);
    }
    co_return co_await Serving(destination_);
  }

  /// Waits until the store serves. Returns false if it does not in time.
  static asio::awaitable<bool> Serving(const TargetPart& side) {
    const bool never = false;
    const auto waiting =
        co_await WaitUntilReady(side.cluster(), side.target(), kServingTime, &never, true);
    co_return waiting.empty();
  }

  const std::shared_ptr<const Migration> migration_;
  const std::shared_ptr<const MigrationDescription> description_;
  const std::shared_ptr<Traffic> traffic_ = std::make_shared<Traffic>();
  TargetPart source_, destination_;
  MigrationCommands commands_;
  std::map<std::string, CommandNode, std::less<>> nodes_;  // by role
  std::shared_ptr<Procedure> procedure_;
  asio::any_io_executor executor_;
  bool begun_ = false;     // clients write, and the procedure runs
  bool restored_ = false;  // the destination has the data of the backup
};

}  // namespace

std::unique_ptr<Target> MakeMigrationRun(std::shared_ptr<const Migration> migration,
                                         const TargetOptions& options) {
  return std::make_unique<MigrationRun>(std::move(migration), options);
}

}  // namespace cleave
