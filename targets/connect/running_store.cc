// See running_store.h.
#include "targets/connect/running_store.h"

#include <algorithm>

#include "harness/base/consent.h"
#include "harness/base/format.h"
#include "harness/record/left_data.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "targets/common/store_socket.h"
#include "targets/connect/time_limits.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds kRetryTime{8};
constexpr std::chrono::minutes kFurnishTime{2};  // the workload "rows" begins with 20 MB
/// A load balancer may hand out the primary and its replicas in turn.
constexpr size_t kTriesOfOneAddress = 12;

/// It shows only the parameters that name a server, because a misspelt one may have a secret.
std::runtime_error CannotConnect(StoreUrl url, const std::string& why) {
  const std::set<std::string> places = {"host", "hostaddr", "port", "service", "socket"};
  std::erase_if(url.parameters, [&](const auto& given) { return !places.contains(given.first); });
  return std::runtime_error(Format("cannot connect to {}: {}", url.PublicText(), why));
}

/// Sends the operations that only read to another client.
class ReadsElsewhere : public Client {
 public:
  ReadsElsewhere(std::unique_ptr<Client> writer, std::unique_ptr<Client> reader)
      : writer_(std::move(writer)), reader_(std::move(reader)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    return (IsRead(invocation.f, invocation.value) ? reader_ : writer_)->Invoke(invocation);
  }

 private:
  const std::unique_ptr<Client> writer_, reader_;
};

}  // namespace

size_t RunningStore::IndexOf(const Node& node) const {
  const auto nodes = cluster_->nodes();
  return std::ranges::find(nodes, &node, &std::unique_ptr<Node>::get) - nodes.begin();
}

std::map<std::string, std::string> RunningStore::Access(const Node& node) const {
  StoreUrl url = urls_[IndexOf(node)];
  url.parameters.erase("prefix");
  std::map<std::string, std::string> access = {
      {"URL", url.Text()},
      {"HOST", url.host},
      {"USER", url.user},
      {"PASSWORD", url.password},
      {"PREFIX", Format("{}{}/", urls_[0].Parameter("prefix"), options_.scope)}};
  if (url.port != 0) access["PORT"] = std::to_string(url.port);
  return access;
}

bool RunningStore::HasOneUrlForAll() const {
  const auto same = [this](const StoreUrl& url) { return url.Text() == urls_[0].Text(); };
  return urls_.size() > 1 && std::ranges::all_of(urls_, same);
}

void RunningStore::ReadUrls() {
  const size_t servers = cluster_ != nullptr ? cluster_->nodes().size() : options_.urls.size();
  for (size_t i = 0; i < servers; ++i) {
    StoreUrl& url = urls_.emplace_back();
    if (!options_.urls.empty()) url = ParseStoreUrls(options_.urls.at(i)).front();
    if (url.host.empty() && cluster_ != nullptr) url.host = cluster_->nodes()[i]->address();
    if (url.password.empty()) url.password = url.Parameter("password", "CLEAVE_PASSWORD");
    try {
      if (url.parameters.contains("password") && url.Parameter("password") != url.password) {
        throw std::runtime_error("the URL has more than one password");
      }
      TakeOwnParameters(url);
      Configure(url);
    } catch (const std::runtime_error& error) {
      throw CannotConnect(url, error.what());
    }
    AddSecretsOfUrl(url);
    primaries_.push_back(i);
  }
  replicas_ = primaries_;
}

void RunningStore::TakeOwnParameters(StoreUrl& url) {
  for (const std::string& name : OwnParameters()) {
    const auto given = url.parameters.extract(name);
    if (given && !own_parameters_.emplace(name, given.mapped()).second &&
        own_parameters_[name] != given.mapped()) {
      throw std::runtime_error(Format("another URL has another ?{}=", name));
    }
  }
  findings_ = StoreFindings(OwnParameter("allow"));
  const std::string reads = OwnParameter("reads");
  if (reads.empty() || reads == "primary" || reads == "replica") return;
  throw std::runtime_error("?reads= must be primary or replica");
}

std::string RunningStore::OwnParameter(const std::string& name) const {
  const auto given = own_parameters_.find(name);
  return given == own_parameters_.end() ? "" : given->second;
}

std::string RunningStore::Explained(const StoreError& error) const {
  const bool full = error.symbol == "too-many-connections" || error.symbol == "too-many-clients";
  return error.what() + (full ? "; a lower --concurrency leaves more free" : AdviceFor(error));
}

std::vector<std::string> RunningStore::Warnings() const {
  std::vector<std::string> warnings = warnings_;
  for (const OpenQuestion& question : findings_.open()) {
    if (claimed_) warnings.push_back(Format("no check could tell whether {}", question.whether));
  }
  return warnings;
}

asio::awaitable<void> RunningStore::Prepare(Cluster& cluster) {
  cluster_ = &cluster;
  not_ready_.resize(cluster.nodes().size());
  ReadUrls();
  FollowNodes();
  using Work = std::function<asio::awaitable<void>(Node&)>;
  const Work reach = [this](Node& node) { return Reach(IndexOf(node)); };
  const Work await = [this](Node& node) { return AwaitScope(IndexOf(node)); };
  co_await ForEachNode(cluster, reach);
  co_await InspectAll();
  if (!options_.looked) {
    for (const std::string& action : findings_.noticed()) {
      warnings_.push_back(
          Format("a later look at the store showed that Cleave would also {}", action));
    }
    // The user has agreed to this late look, and must hear its doubts before the first write.
    if (!findings_.open().empty()) RequireConsent(OpenQuestions(), true);
  }
  co_await MakeScope();
  co_await ForEachNode(cluster, await);
  co_await PrepareDirect();
  prepared_ = true;
}

/// The drivers of databases would wait for a name server without a limit.
asio::awaitable<void> RunningStore::LookUp(size_t server) {
  const std::string& host = urls_[server].host;
  if (host.empty() || host.starts_with("/")) co_return;  // A path is a socket.
  std::vector<asio::ip::address> addresses;
  co_await FinishWithin(kRetryTime, KeepResult(LookUpHost(host), &addresses));
}

asio::awaitable<void> RunningStore::Reach(size_t server) {
  const auto begin = steady_clock::now();
  try {
    co_await LookUp(server);
    co_await FinishWithin(patience_, Greet(server));
  } catch (const StoreRefused& refusal) {
    throw StoreRefused(Format("cannot test {}: {}", urls_[server].PublicText(), refusal.what()));
  } catch (const std::exception& error) {
    if (cluster_ == nullptr || !cluster_->nodes()[server]->site().remote) {
      throw CannotConnect(urls_[server], error.what());
    }
    throw CannotConnect(urls_[server],
                        Format("{}\n  if {} is no server of the store, leave it out of the cluster "
                               "file, or name it among the \"coordinators\" or \"proxies\"",
                               error.what(), cluster_->nodes()[server]->name()));
  }
  // A login on another continent takes longer than probes usually may.
  probe_time_ = std::max(probe_time_, 2 * (steady_clock::now() - begin));
}

asio::awaitable<void> RunningStore::MakeScope() {
  try {
    co_await FinishWithin(patience_, Claim());
    claimed_ = true;
    co_await FinishWithin(kFurnishTime, Furnish());
  } catch (const StoreError& error) {
    claimed_ = claimed_ || !error.definite;
    // The clean-up cannot see a write that still waits in the server.
    const std::string late = Format("\n  the store may still do it; then run `{} --ended {}`",
                                    HealCommand(), options_.scope);
    throw std::runtime_error(Format("cannot create {}: {}{}", ScopeWords(), Explained(error),
                                    error.symbol == "timeout" && ListsLeftovers() ? late : ""));
  }
}

/// Two stores that know nothing of each other would look like one that loses writes.
asio::awaitable<void> RunningStore::AwaitScope(size_t server) {
  std::string why;
  for (const auto end = steady_clock::now() + kRetryTime; steady_clock::now() < end;) {
    try {
      bool sees = false;
      co_await FinishWithin(patience_, KeepResult(SeesScope(server), &sees));
      if (sees) co_return;
      why = "it does not show what was written to another node; all must belong to one store";
    } catch (const StoreError& error) {
      why = Explained(error);
    }
    co_await SpareTheStore();
  }
  throw std::runtime_error(Format("cannot test {}: {}", urls_[server].PublicText(), why));
}

asio::awaitable<void> RunningStore::Start(Node& node) {
  const Program as_before;
  co_await node.Start(as_before);
}

asio::awaitable<bool> RunningStore::Ready(Node& node) {
  const size_t server = IndexOf(node);
  if (server == urls_.size()) co_return node.Running();  // a coordinator or a proxy
  try {
    RequirePresent(server);
    bool sees = false;  // Lost data is a matter for the checkers.
    co_await FinishWithin(probe_time_, KeepResult(SeesScope(server), &sees));
    not_ready_[server].clear();
    co_return true;
  } catch (const StoreError& error) {
    not_ready_[server] = Explained(error);
  } catch (const std::exception& error) {
    not_ready_[server] = error.what();
  }
  co_await SpareTheStore();
  co_return false;
}

asio::awaitable<void> RunningStore::FindPrimary(size_t own, Fits is_primary) {
  return FindServer(&primaries_[own], std::move(is_primary),
                    StoreError("no-primary", "every server is a replica or read-only", true));
}

asio::awaitable<void> RunningStore::FindReplica(size_t own, Fits is_replica) {
  return FindServer(&replicas_[own], std::move(is_replica),
                    StoreError("no-replica", "?reads=replica needs the URL of a replica", true));
}

asio::awaitable<void> RunningStore::FindServer(size_t* last, Fits fits, StoreError none) {
  const bool one_address = std::ranges::all_of(
      urls_, [this](const StoreUrl& url) { return url.Server() == urls_[0].Server(); });
  size_t tries = one_address ? kTriesOfOneAddress : urls_.size();
  std::set<std::string> unfit;
  for (size_t first = *last, i = 0; i < tries; ++i) {
    const size_t server = (first + i) % urls_.size();
    try {
      RequirePresent(server);
      const bool found = co_await fits(server);
      if (!found) {
        unfit.insert(urls_[server].Text());
        continue;
      }
      if (unfit.contains(urls_[server].Text())) address_has_replicas_ = true;
      *last = server;
      co_return;
    } catch (const StoreError& error) {
      none = StoreError(error.symbol, error.what(), true);
      tries = urls_.size();
    } catch (const boost::system::system_error&) {
      *last = server + 1;  // A silent server must not use up the next deadline, too.
      throw;
    }
  }
  throw none;
}

std::unique_ptr<Client> RunningStore::WithReadsOnReplica(
    std::unique_ptr<Client> client, const std::function<std::unique_ptr<Client>()>& reader) const {
  // Final reads go to the primary, because a replica that lags has not lost anything.
  if (!ReadsOnReplica() || main_phase_ended_) return client;
  return std::make_unique<ReadsElsewhere>(std::move(client), reader());
}

bool RunningStore::AfterClients() {
  main_phase_ended_ = true;
  return !DataTypeNamed(options_.interface).clients_keep_state;
}

asio::awaitable<void> RunningStore::CleanUp() {
  if (!claimed_) co_return;
  std::string why;
  size_t failures = 0, most_failures = urls_.size();
  for (auto end = steady_clock::now() + kRetryTime;
       failures < most_failures || (prepared_ && steady_clock::now() < end);) {
    try {
      bool done = false;
      co_await FinishWithin(patience_, KeepResult(Remove(failures % urls_.size()), &done));
      if (done) co_return;
      // After progress, every server gets another chance, and this one gets two.
      end = steady_clock::now() + kRetryTime;
      most_failures = failures + urls_.size() + 1;
      continue;
    } catch (const StoreError& error) {
      why = Explained(error);
      ++failures;
    } catch (const std::exception& error) {
      why = error.what();
      ++failures;
    }
    co_await SpareTheStore();
  }
  throw std::runtime_error(Format("{}{} from {}, because Cleave could not: {}{}", kPleaseRemove,
                                  ScopeWords(), urls_[0].PublicText(), why, HealAdvice()));
}

std::string RunningStore::HealCommand() const {
  return Format("cleave heal {} --connect URL", target_word_);
}

std::string RunningStore::HealAdvice() const {
  return prepared_ && ListsLeftovers() ? Format("\n  `{}` removes it later", HealCommand()) : "";
}

asio::awaitable<std::vector<Leftover>> RunningStore::FindLeftovers() {
  co_await ReachAll();
  std::vector<Leftover> found;
  try {
    for (bool done = false; !done;) {
      co_await FinishWithin(patience_, KeepResult(ListLeftovers(&found), &done));
    }
  } catch (const StoreError& error) {
    throw std::runtime_error(
        Format("cannot look at {}: {}", urls_[0].PublicText(), Explained(error)));
  }
  std::ranges::sort(found, {}, &Leftover::scope);
  co_return found;
}

asio::awaitable<void> RunningStore::RemoveLeftover(Leftover leftover) {
  ReadUrls();
  Adopt(leftover);
  claimed_ = true;
  co_await CleanUp();
}

}  // namespace cleave
