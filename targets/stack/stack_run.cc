// See stack_run.h.
#include "targets/stack/stack_run.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/run/spawn.h"
#include "targets/described/running.h"
#include "targets/registry.h"
#include "targets/releases/releases.h"
#include "targets/stack/role_address.h"

namespace cleave {
namespace {

class StackRun : public Target, public ReplicaProbe {
 public:
  StackRun(std::shared_ptr<const StackFile> stack, const TargetOptions& options)
      : stack_(std::move(stack)) {
    for (size_t i = 0; i < stack_->roles.size(); ++i) {
      const StackRole& role = stack_->roles[i];
      if (role.store) {
        parts_.emplace_back(MakeStore(i, options), role.nodes);
        continue;
      }
      auto commands = MakeDescribedStore(*stack_->commands[i], options, {});
      commands_[i] = commands.get();
      parts_.emplace_back(std::move(commands), role.nodes);
    }
    if (commands_.contains(stack_->serving)) return;
    only_clients_ = MakeDescribedStore(stack_->front, options, {});
  }

  std::string Version() const override {
    std::vector<std::string> versions;
    for (size_t i = 0; i < parts_.size(); ++i) {
      const auto& store = stack_->roles[i].store;
      const std::string version = parts_[i].target().Version();
      if (store && !version.empty()) versions.push_back(Format("{} {}", store->name, version));
    }
    return versions.empty() ? "" : Format("with {}", Join(versions));
  }
  Json Description() const override { return stack_->json; }
  TargetTraits Traits() const override { return TraitsOfStack(*stack_, Front().Traits()); }
  std::vector<std::string> Warnings() const override {
    auto warnings = only_clients_ ? only_clients_->Warnings() : std::vector<std::string>();
    for (const Json& text : ListAt(stack_->json, "differences"))
      warnings.push_back(Format("unlike in Compose, {}", text.get<std::string>()));
    for (const TargetPart& part : parts_) {
      for (std::string& one : part.target().Warnings()) {
        if (!std::ranges::contains(warnings, one)) warnings.push_back(std::move(one));
      }
    }
    return warnings;
  }

  /// The stores come first, because the commands need their URLs.
  asio::awaitable<void> Prepare(Cluster& cluster) override {
    for (size_t i = 0; i < parts_.size(); ++i) {
      parts_[i].Place(cluster, stack_->roles[i].first);
      if (!commands_.contains(i)) co_await parts_[i].Prepare();
      values_.merge(addresses_.emplace_back(stack_->roles[i], parts_[i]).Values());
    }
    RequireValues();
    for (const auto& [i, commands] : commands_) {
      commands->Connect(ValuesOfNodes(i));
      co_await parts_[i].Prepare();
    }
    if (only_clients_) {
      only_clients_->Connect(ValuesOfNodes(stack_->serving));
      co_await only_clients_->Prepare(parts_[stack_->serving].cluster());
    }
    const auto executor = co_await asio::this_coro::executor;
    for (const RoleAddress& address : addresses_) {
      Spawn(executor, "the name of a role", RoleAddress::FollowLeader(address, follows_));
    }
  }

  asio::awaitable<void> Start(Node& node) override { return Of(node).Start(node); }
  asio::awaitable<void> Stop(Node& node, std::chrono::milliseconds grace) override {
    Target* const target = Find(node);
    return target != nullptr ? target->Stop(node, grace) : node.Stop(grace);
  }
  asio::awaitable<void> CleanUp() override {
    follows_ = nullptr;
    co_return;
  }
  asio::awaitable<bool> Ready(Node& node) override { return Of(node).Ready(node); }
  std::string WhyNotReady(const Node& node) const override { return Of(node).WhyNotReady(node); }
  bool MustRecover(const Node& node) const override { return Of(node).MustRecover(node); }

  asio::awaitable<void> BeforeClients(RunNotes notes) override {
    for (const TargetPart& part : parts_) co_await part.target().BeforeClients(notes);
    if (only_clients_) co_await only_clients_->BeforeClients(notes);
  }
  bool AfterClients() override {
    bool closes = false;
    for (const TargetPart& part : parts_) closes |= part.target().AfterClients();
    return closes;
  }

  bool ClientsFollowLeader() const override {
    return stack_->roles[stack_->serving].leads && Leading()->ClientsFollowLeader();
  }
  asio::awaitable<std::optional<std::string>> Leader() override {
    if (Leading() == nullptr) co_return std::nullopt;
    co_return co_await Leading()->Leader();
  }
  asio::awaitable<std::optional<std::string>> LeaderSeenFrom(const Node& node) override {
    return Of(node).LeaderSeenFrom(node);
  }
  asio::awaitable<bool> Leads(Node& node) override {
    if (&Of(node) != Leading()) co_return false;
    co_return co_await Leading()->Leads(node);
  }
  void ReportTermsTo(const std::shared_ptr<TermRecorder>& recorder) override {
    if (Leading() != nullptr) Leading()->ReportTermsTo(recorder);
  }
  ReplicaProbe* replica_probe() override { return this; }
  asio::awaitable<bool> Follows(Node& node) override {
    ReplicaProbe* const probe = Of(node).replica_probe();
    return probe != nullptr && &Of(node) == Leading() ? probe->Follows(node) : Ready(node);
  }
  bool Leaderless() const override {
    const ReplicaProbe* const probe = Leading() ? Leading()->replica_probe() : nullptr;
    return Leading() == nullptr || (probe != nullptr && probe->Leaderless());
  }

  std::unique_ptr<Client> Open(Node& node, int32_t process) override {
    return (stack_->StoreHasClients() ? Of(node) : Front()).Open(node, process);
  }
  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = Of(node).Access(node);
    for (const auto& [name, value] : values_) {
      if (!value.empty() && !stack_->json["roles"].contains(name)) access[Uppercase(name)] = value;
    }
    return access;
  }

  const ResponseKeeper* response_keeper() const override { return &Front(); }
  const DescribedStore* described_store() const override { return &Front(); }
  std::vector<const TargetPart*> parts() const override {
    std::vector<const TargetPart*> all(parts_.size());
    std::ranges::transform(parts_, all.begin(), [](const TargetPart& part) { return &part; });
    return all;
  }

 private:
  std::unique_ptr<Target> MakeStore(size_t index, const TargetOptions& of_test) const {
    const StackRole& role = stack_->roles[index];
    TargetOptions options = {role.bug, WithReleaseFolder(*role.store, role.flags), of_test.seed,
                             role.store->offers.front().interface, true};
    const bool offered =
        std::ranges::contains(role.store->offers, of_test.interface, &Offer::interface);
    if (index == stack_->serving && stack_->StoreHasClients() && offered) {
      options.interface = of_test.interface;
      options.empty = of_test.empty;
    }
    options.for_application = options.empty;
    return role.store->make(options);
  }

  /// An empty URL would only fail much later, in the words of some driver.
  void RequireValues() const {
    const std::string text = DumpJson(stack_->json);
    for (const StackRole& role : stack_->roles) {
      for (const std::string fact : {"url", "port", "addresses"}) {
        const std::string written = Join({"{", role.name, ".", fact, "}"}, "");
        if (!text.contains(written)) continue;
        if (!values_.at(PlaceholderOfRole(role.name, fact)).empty()) continue;
        throw std::runtime_error(Join({stack_->front.file.string() + ":", written,
                                       "has no value: use {" + role.name + ".host}"},
                                      " "));
      }
    }
  }

  std::vector<Placeholders> ValuesOfNodes(size_t role) const {
    Placeholders values = values_;
    values["cleave_images"] = TargetsFolder() / "stack/images";
    values["role"] = stack_->roles[role].name;
    return {static_cast<size_t>(stack_->roles[role].nodes), values};
  }

  /// nullptr before Prepare has placed the node's role.
  Target* Find(const Node& node) const {
    const auto has = [&node](const TargetPart& part) { return part.Has(node); };
    const auto part = std::ranges::find_if(parts_, has);
    return part == parts_.end() ? nullptr : &part->target();
  }
  Target& Of(const Node& node) const { return *Find(node); }
  Target* Leading() const {
    const auto role = std::ranges::find_if(stack_->roles, &StackRole::leads);
    return role == stack_->roles.end() ? nullptr : &parts_[role - stack_->roles.begin()].target();
  }
  DescribedStore& Front() const {
    return only_clients_ ? *only_clients_ : *commands_.at(stack_->serving);
  }

  const std::shared_ptr<const StackFile> stack_;
  std::vector<TargetPart> parts_;
  std::map<size_t, DescribedStore*> commands_;    // of the parts that are no stores
  std::unique_ptr<DescribedStore> only_clients_;  // if they talk to a store
  std::vector<RoleAddress> addresses_;
  Placeholders values_;
  std::shared_ptr<void> follows_ = std::make_shared<char>();  // see RoleAddress::FollowLeader
};

}  // namespace

std::unique_ptr<Target> MakeStackRun(std::shared_ptr<const StackFile> stack,
                                     const TargetOptions& options) {
  return std::make_unique<StackRun>(std::move(stack), options);
}

TargetTraits TraitsOfStack(const StackFile& stack, TargetTraits front) {
  const auto role = std::ranges::find_if(stack.roles, &StackRole::leads);
  if (role == stack.roles.end()) {
    front.leader = {.told_by = Leadership::kNobody, .serves_alone = false, .none = true};
    return front;
  }
  front.leader = role->store ? role->store->traits.leader : Leadership{Leadership::kProbe};
  // Nobody reads a role's facts, and the traffic of a stack would suggest a wrong leader.
  if (front.leader.told_by != Leadership::kProbe) front.leader.told_by = Leadership::kOwnCode;
  if (!stack.StoreHasClients() ||
      role != stack.roles.begin() + static_cast<ptrdiff_t>(stack.serving)) {
    front.leader.serves_alone = false;
  }
  return front;
}

}  // namespace cleave
