// See own_client.h.
#include "workloads/own/own_client.h"

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/nodes/command.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/workload_error.h"
#include "targets/described/client.h"
#include "targets/described/errors.h"
#include "workloads/own/leader_views.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kSetupTime{60};
/// A function that fails so often on a healthy store, and has never been answered, is wrong.
constexpr int kHopelessFailures = 20;

/// What the clients of a run share.
struct OwnClients {
  std::shared_ptr<const WorkloadFile> file;
  std::map<std::string, std::string> flags;
  bool own_functions;
  Target& target;
  Cluster& cluster;
  std::shared_ptr<LeaderViews> leaders = std::make_shared<LeaderViews>(target, cluster);
  UserClients programs = {};
  std::map<std::string, int> failures = {};  // by function; -1 once it has been answered
  bool answered = false, final = false;
  bool goes_on = false;  // see Workload::go_on, which must tell a refusal from an outage
  bool recovered = false;  // every node was ready before the final operations

  /// Whether only the client can be to blame for this error.
  bool StoreIsWell(const std::string& error) const {
    if (!FirstFault::HasBegun()) return true;
    return final && recovered && error == "crash" &&
           std::ranges::all_of(cluster.nodes(), [](const auto& node) { return node->Running(); });
  }

  ChildOptions CommandFor(const std::string& role, const Node& node) const {
    ChildOptions child = file->CommandFor(role);
    AddStoreVariables(target, cluster, node, flags, &child.environment);
    return child;
  }
};

/// The history repeats an operation's argument if its answer is null, and takes a failure for an
/// outage unless it has observed something. A user's check needs the null and the refusal.
void MarkAnswer(const OwnClients& clients, Completion* done) {
  const bool own_check = clients.file->HasOwnCheck();
  if (done->outcome == Outcome::kOk && done->value.is_null() && own_check) {
    done->value = Json::value_t::discarded;
  }
  if (done->outcome != Outcome::kFail || !clients.own_functions) return;
  const UserError* known = FindUserError(done->error);
  if (known != nullptr && (!known->answered || done->error == "conflict")) return;
  done->served = true;
  if (!own_check && !clients.goes_on) return;
  if (!done->observed && done->error != "mismatch") done->observed = done->error;
}

class OwnClient : public Client {
 public:
  OwnClient(std::shared_ptr<OwnClients> clients, Node& node, int32_t process)
      : clients_(std::move(clients)), home_(node), node_(&node) {
    if (!clients_->file->has_client) inner_ = clients_->target.Open(node, process);
  }

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const bool own = clients_->file->has_client;
    if (own && served_) {
      const auto executor = co_await asio::this_coro::executor;
      const Node* const leader = clients_->leaders->Recent(executor, home_);
      // The workload must see a failure, because it may be in the middle of a session.
      served_ = leader == nullptr || leader == node_;
      if (!served_)
        co_return Refused("unreachable", Format("the leader is now {}", leader->name()));
    }
    if (own && !served_) Connect(co_await clients_->leaders->Find(home_));
    Invocation sent = invocation;
    if (sent.key.is_string()) sent.key = prefix_ + sent.key.get<std::string>();
    Completion done;
    try {
      done = co_await inner_->Invoke(sent);
    } catch (const StoreError& error) {
      const bool ended = error.symbol == "client-ended" && !FirstFault::HasBegun();
      if (own && ended) Fail(Format("its client ended in {}. {}", sent.f, EndOfLog(Log())));
      if (own && error.symbol == "nonsense") Fail("its client's answer is wrong: ", error);
      throw;
    } catch (const EnvironmentError& error) {
      if (own) Fail("", error);
      throw;
    } catch (const boost::system::system_error&) {
      // Until some function has been answered, the programs may only be slow to start.
      if (own && clients_->answered) Count(sent.f, false, "timeout", "no answer in time");
      throw;
    } catch (const Json::exception& error) {
      Fail(Format("the target's client cannot send {} {}: ", sent.f, DumpJson(sent.value)), error);
    }
    if (own && done.error == "mistake") {
      if (done.text.starts_with('/')) throw WorkloadError(done.text);
      Fail(done.text);
    }
    MarkAnswer(*clients_, &done);
    served_ = done.served;
    if (own) Count(sent.f, done.served, done.error, done.text);
    if (own && done.node.empty()) done.node = node_->name();
    co_return done;
  }

 private:
  std::filesystem::path Log() const { return node_->log_directory() / "client.log"; }

  void Connect(Node* node) {
    ChildOptions child = clients_->CommandFor("client", *node);
    // A container may have come back at another address.
    if (inner_ && node == node_ && child.environment == environment_) return;
    GiveClientItsClock(node->log_directory(), &child);
    node_ = node;
    environment_ = child.environment;
    prefix_ = child.environment.at("STORE_PREFIX");
    std::map<std::string, std::string> hosts;
    for (const auto& other : clients_->cluster.nodes()) {
      hosts[other->name()] = hosts[other->address()] = other->name();
    }
    inner_ = clients_->programs.Open(
        {node->name(), child.argv, child.environment, child.directory, Log(), "", hosts});
  }

  /// Such a run would be vacuous, or would blame the store for its final reads.
  void Count(const std::string& f, bool served, const std::string& error, const std::string& text) {
    int& failures = clients_->failures[f];
    if (served) failures = -1;
    clients_->answered = clients_->answered || served;
    const bool healthy = clients_->StoreIsWell(error);
    if (failures < 0 || !healthy || ++failures < kHopelessFailures) return;
    Fail(
        Format("its client's {} has failed {} times without a fault, and has never worked. The "
               "last time:\n"
               "  {}",
               f, failures, text.empty() ? error : text));
  }

  [[noreturn]] void Fail(const std::string& words) const {
    throw WorkloadError(Format("{}: {}", clients_->file->path.string(), words));
  }
  [[noreturn]] void Fail(const std::string& words, const std::exception& cause) const {
    Fail(words + cause.what());
  }

  const std::shared_ptr<OwnClients> clients_;
  Node& home_;
  Node* node_;  // to which it is connected
  std::unique_ptr<Client> inner_;
  std::map<std::string, std::string> environment_;  // of inner_
  std::string prefix_;   // of the run's keys in a running store
  bool served_ = false;  // otherwise the leader may have changed
};

asio::awaitable<void> RunOwnSetup(std::shared_ptr<OwnClients> clients, Node* first) {
  const Node* node = co_await clients->leaders->Find(*first);
  ChildOptions child = clients->CommandFor("setup", *node);
  child.environment["CLEAVE_SETUP_SECONDS"] = std::to_string(kSetupTime.count() - 5);
  const CommandResult result = co_await RunCommand(child, kSetupTime);
  if (result.succeeded) co_return;
  const std::string said = result.output.substr(0, result.output.find_last_not_of('\n') + 1);
  throw WorkloadError(Format("{}: its setup {}{}", clients->file->path.string(), result.ending,
                             said.empty() ? "" : ":\n" + said));
}

class RecoveryOfOwnClients : public RunPart {
 public:
  explicit RecoveryOfOwnClients(std::shared_ptr<OwnClients> clients)
      : clients_(std::move(clients)) {}
  void AfterRecovery(bool all_ready) override { clients_->recovered = all_ready; }

 private:
  const std::shared_ptr<OwnClients> clients_;
};

}  // namespace

std::map<std::string, std::string> FlagsWithDefaults(const TargetInfo& target,
                                                     std::map<std::string, std::string> flags) {
  for (const TargetFlag& flag : target.flags) {
    flags.emplace(flag.name, flag.values.empty() ? "" : flag.values.front());
  }
  // What the target says itself is more exact, and differs only in case.
  for (const char* told : {"bin", "isolation"}) {
    if (target.file.empty()) flags.erase(told);
  }
  return flags;
}

void AddStoreVariables(const Target& target, const Cluster& cluster, const Node& node,
                       const std::map<std::string, std::string>& flags,
                       std::map<std::string, std::string>* variables) {
  std::map<std::string, std::string> values = target.Access(node);
  values.insert(flags.begin(), flags.end());
  std::vector<std::string> hosts;
  for (const auto& other : cluster.nodes()) hosts.push_back(target.Access(*other).at("HOST"));
  values.insert({{"PREFIX", ""}, {"NODE", node.name()}, {"HOSTS", Join(hosts, ",")}});
  for (const auto& [name, value] : values) {
    // Drivers of PostgreSQL read these themselves, and must not follow the caller's.
    const std::string prefix = name.starts_with("PG") ? "" : "STORE_";
    const std::string variable = prefix + WithReplaced(Uppercase(name), '-', '_');
    (*variables)[variable] = value;
    if (name.starts_with("PG") && value.empty()) variables->erase(variable);
  }
}

void SetUpOwnClients(std::shared_ptr<const WorkloadFile> file,
                     std::map<std::string, std::string> flags, bool own_functions,
                     TestSetup* setup) {
  const std::shared_ptr<OwnClients> clients(new OwnClients{
      std::move(file), std::move(flags), own_functions, setup->target, setup->cluster});
  PartCallbacks part;
  part.wrap_clients = [clients](const ClientOpener&) -> ClientOpener {
    return [clients](Node& node, int32_t process) {
      return std::make_unique<OwnClient>(clients, node, process);
    };
  };
  part.warnings = [clients] { return clients->programs.tally().Warnings(); };
  if (clients->file->has_setup) {
    part.before_clients = std::bind_front(RunOwnSetup, clients, NodesWithClients(*setup).front());
  }
  setup->parts.push_back(PartOf(std::move(part)));
  setup->parts.push_back(std::make_shared<RecoveryOfOwnClients>(clients));
  if (const GeneratorPtr last = setup->workload.final_generator) {
    setup->workload.final_generator = gen::Map(
        [clients](Op op) {
          clients->final = true;
          return op;
        },
        last);
  }
  setup->workload.go_on = [clients, go_on = setup->workload.go_on](int turn) {
    clients->goes_on = true;
    return go_on(turn);
  };
}

}  // namespace cleave
