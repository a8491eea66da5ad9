// See connect_plan.h.
#include "harness/plan/running/connect_plan.h"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <iomanip>
#include <map>
#include <set>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/suggest.h"
#include "harness/cluster/remote/cluster_file.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/plan/plan_failovers.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"
#include "harness/record/request/run_place.h"
#include "harness/record/run_directory.h"
#include "harness/run/run_until_done.h"
#include "nemesis/actions/action.h"
#include "nemesis/registry.h"
#include "targets/connect/running_store.h"
#include "targets/connect/time_limits.h"
#include "targets/described/description_reader.h"
#include "targets/described/placeholders.h"
#include "targets/dialects.h"
#include "targets/registry.h"
#include "targets/s3/s3_run.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

/// It does not come from the seed, because two runs with one seed must not meet. The date tells the
/// age of what a crashed machine has left.
std::string NewScope() {
  uint64_t number = 0;
  Checked(getentropy(&number, sizeof number), "getentropy");
  std::string date = UtcText(std::chrono::system_clock::now()).substr(0, 10);
  std::erase(date, '-');
  std::ostringstream name;
  name << "cleave_" << date << "_" << std::hex << std::setfill('0') << std::setw(12)
       << (number >> 16);
  return name.str();
}

void RequireUrls(const TargetInfo& target, const TestOptions& options) {
  const std::vector<StoreUrl> urls = ParseStoreUrls(options.connect);
  const std::vector<std::string>& schemes = target.connect.schemes;
  for (const StoreUrl& url : urls) {
    AddSecretsOfUrl(url);
    if (url.scheme.empty() || schemes.empty()) continue;
    if (std::ranges::contains(schemes, InOwnDialect(url).scheme)) continue;
    throw UsageError(Format("--connect: a URL of {} begins with {}://, not with {}://", target.name,
                            Join(schemes, ":// or "), url.scheme));
  }
  if (std::ssize(urls) == options.nodes || (urls.size() == 1 && OnMachines(options))) return;
  throw UsageError(Format("--connect must name one server for each node, and names {} for {}",
                          urls.size(), options.nodes));
}

/// Cleave diverts only TCP.
void RequireTcpForWatchedClients(const TargetInfo& target, const TestOptions& options) {
  if (target.connect.schemes.empty()) return;  // A described client may make anything of a URL.
  std::string needs = options.run.empty() ? "" : "--run";
  for (const std::string& word : options.nemesis) {
    const FaultInfo* fault = ResolveFault(word);
    if (needs.empty() && fault != nullptr && StrikesClients(*fault))
      needs = Format("the fault {}", fault->name);
  }
  if (needs.empty()) return;
  for (StoreUrl url : ParseStoreUrls(options.connect)) {
    const std::string shown = url.PublicText();
    url = InOwnDialect(url);
    if (url.host.empty() && OnMachines(options)) url.host = "its machine";
    if (!LeadsToUnixSocket(url)) continue;
    throw UsageError(Format(
        "{} works only over TCP, and {} leads to a Unix socket: name a host, such as 127.0.0.1",
        needs, shown));
  }
}

void RequireClientSideFaults(const TestOptions& options) {
  std::vector<std::string> possible;
  for (const FaultInfo& fault : Faults()) {
    if (WorksOnController(fault) && fault.Has(kSparesRunningStore)) possible.push_back(fault.name);
  }
  for (const std::string& word : options.nemesis) {
    const FaultInfo* fault = ResolveFault(word);
    if (fault == nullptr || IsAction(*fault)) continue;
    if (std::ranges::contains(possible, fault->name)) continue;
    throw UsageError(
        Format("the fault {} is impossible with --connect, because it needs the store's machines "
               "(--cluster)\n"
               "  possible: {}",
               fault->name, Join(possible)));
  }
  if (options.capture) {
    throw UsageError("--capture is impossible with --connect, because it needs the nodes' network");
  }
}

std::string ServersOf(const TestOptions& options) {
  if (options.connect.empty()) return "the store on these machines";
  std::vector<std::string> servers;
  for (StoreUrl url : ParseStoreUrls(options.connect)) {
    // These parameters lead to another server than the host.
    std::erase_if(url.parameters, [](const auto& parameter) {
      const std::string& name = parameter.first;
      return !name.starts_with("host") && name != "port" && name != "service" && name != "socket";
    });
    const bool unnamed =
        InOwnDialect(url).host.empty() && url.parameters.empty() && OnlyConnects(options);
    servers.push_back(url.PublicText() + (unnamed ? " (the default host of your driver)" : ""));
  }
  return Join(servers);
}

/// 0 unless the clients come through a load balancer.
int DirectPortOf(const Plan& plan) {
  return plan.machines ? plan.machines->machines[0].direct_port : 0;
}

/// The scopes of runs whose look before the question has failed. They must look again in full.
std::set<std::string>& ScopesWithoutLook() {
  static std::set<std::string> scopes;
  return scopes;
}

bool AsksForFacts(const TestOptions& options) { return options.facts && !options.no_facts; }

std::vector<std::string> OtherAddressesOf(const Target& target, const TestOptions& options) {
  const auto* const store = dynamic_cast<const RunningStore*>(&target);
  try {
    if (store != nullptr) return store->OtherAddresses(AsksForFacts(options));
  } catch (const std::runtime_error& error) {
    return {Format("refuse the run, because {}", Redact(error.what()))};
  }
  return {};
}

/// The values for ConnectInfo::writes.
Placeholders PlaceOfData(const TargetOptions& options) {
  std::string prefix, schema;
  for (const std::string& text : options.urls) {
    const StoreUrl url = ParseStoreUrls(text).front();
    if (&text == &options.urls.front()) prefix = url.Parameter("prefix");
    if (schema.empty()) schema = url.Parameter("schema");
  }
  return {{"scope", options.scope},
          {"prefix", prefix},
          {"schema", schema.empty() ? Format("(if permitted, in a new schema {})", options.scope)
                                    : Format("in the schema {}", schema)}};
}

}  // namespace

bool CanLookBeforeRun(const TestOptions& options) {
  if (!options.running || options.connect.empty()) return false;
  return OnlyConnects(options) ||
         std::ranges::none_of(ParseStoreUrls(options.connect),
                              [](const StoreUrl& url) { return url.host.empty(); });
}

void PlanRunningStore(Plan* plan) {
  const TargetInfo& target = *plan->target;
  TestOptions& options = plan->options;
  options.running = options.running || OnlyConnects(options);
  if (!options.running) {
    if (!target.connect.only) return;
    throw UsageError(Format("{}, so it needs --connect URL",
                            target.file.empty()
                                ? Format("target {} starts no server", target.name)
                                : Format("{}: \"start\" is missing", target.file.string())));
  }
  if (!target.connect.make) {
    throw UsageError(
        Format("target {} only tests servers that Cleave starts; docs/connect.md lists the others",
               target.name));
  }
  for (const auto& [flag, value] : options.target_flags) {
    if (std::ranges::contains(target.connect.flags, flag)) continue;
    if (plan->workload.file && plan->workload.file->values.contains(flag)) continue;
    throw UsageError(
        Format("{}{} configures a server that Cleave starts, and this store is running already",
               IsSetting(target, flag) ? "--set " : "--", flag));
  }
  if (!options.connect.empty()) RequireUrls(target, options);
  if (!options.connect.empty()) RequireTcpForWatchedClients(target, options);
  if (OnlyConnects(options)) RequireClientSideFaults(options);
  options.scope = NewScope();
  if (!target.connect.why_not) return;
  const std::string why = target.connect.why_not(RunningTargetOptions(*plan));
  if (!why.empty()) throw UsageError(why);
}

TargetOptions RunningTargetOptions(const Plan& plan) {
  TargetOptions options;
  options.flags = plan.options.target_flags;
  options.seed = plan.options.seed;
  options.interface = plan.workload.interface;
  options.empty = !plan.workload.client_file.empty();
  options.scope = plan.options.scope;
  options.clients = plan.options.concurrency;
  options.time_limit = plan.options.time_limit;
  options.looked = CanLookBeforeRun(plan.options) && !ScopesWithoutLook().contains(options.scope);
  if (plan.options.connect.empty()) return options;
  for (const StoreUrl& url : ParseStoreUrls(plan.options.connect)) {
    options.urls.push_back((plan.target->connect.schemes.empty() ? url : InOwnDialect(url)).Text());
  }
  const std::string for_all = options.urls.front();
  options.urls.resize(plan.options.nodes, for_all);
  return options;
}

std::shared_ptr<RunningStore> MakeStoreOfEachNode(const Plan& plan) {
  TargetOptions options = RunningTargetOptions(plan);
  if (const int port = DirectPortOf(plan); port != 0) {
    for (std::string& text : options.urls) {
      StoreUrl url = ParseStoreUrls(text).front();
      url.host.clear();
      url.port = static_cast<uint16_t>(port);
      for (const char* place : {"host", "hostaddr", "port"}) url.parameters.erase(place);
      text = url.Text();
    }
  }
  const std::shared_ptr<Target> target = plan.target->connect.make(options);
  return std::dynamic_pointer_cast<RunningStore>(target);
}

std::unique_ptr<Target> MakeRunningTarget(const Plan& plan) {
  std::unique_ptr<Target> target = plan.target->connect.make(RunningTargetOptions(plan));
  auto* const store = dynamic_cast<RunningStore*>(target.get());
  if (store != nullptr) store->CallTarget(plan.options.target);
  if (store != nullptr && DirectPortOf(plan) != 0)
    store->AskNodesThrough(MakeStoreOfEachNode(plan));
  return target;
}

bool SpeaksS3(const TargetInfo& target) { return !target.file.empty() && SpeaksS3(target.content); }

double RequestsToBucket(const Plan& plan) {
  const TestOptions& options = plan.options;
  if (!options.running || !SpeaksS3(*plan.target)) return 0;
  double operations = options.ops > 0 ? static_cast<double>(options.ops) : INFINITY;
  if (options.rate > 0 && options.time_limit > 0) {
    operations = std::min(operations, options.rate * static_cast<double>(options.time_limit) / 1e9);
  }
  // The second request of an operation stands for its pages, its ETag and its clean-up. Each client
  // reads some keys at the end, and writes some again.
  constexpr double kOfOperation = 2, kOfClient = 50;
  const double parts = PartsOfS3Upload(options);
  return (operations * kOfOperation + options.concurrency * kOfClient) * (1 + parts);
}

std::vector<std::string> ConnectActions(const Plan& plan) {
  const TestOptions& options = plan.options;
  if (!options.running) return {};
  std::ostringstream load;
  load << "connect " << options.concurrency << " clients to " << ServersOf(options) << " for ";
  if (options.failovers > 0) load << "at most ";
  if (options.time_limit > 0) load << Duration(options.time_limit);
  if (options.time_limit == 0) load << options.ops << " operations";
  if (options.rate > 0) load << ", at up to " << options.rate << " operations a second";
  if (options.rate == 0) load << ", as fast as the store answers";
  const Placeholders place = PlaceOfData(RunningTargetOptions(plan));
  std::vector<std::string> actions = {load.str(), Fill(plan.target->connect.writes, place)};
  if (!options.run.empty()) {
    actions[0] = Format("let your commands work with {} for {}, and then until they end",
                        ServersOf(options), Duration(options.time_limit));
  }
  if (const double requests = RequestsToBucket(plan); requests > 0) {
    actions.push_back(Format("{} in a run, for which a cloud charges",
                             std::isfinite(requests) ? Format("send up to about {} requests",
                                                              Grouped(std::llround(requests)))
                                                     : "send any number of requests"));
  }
  if (!plan.workload.client_file.empty() && options.run.empty()) {
    actions.push_back(
        Format("run the client of {} with your login. Cleave tells it that place, and removes all "
               "that is there at the end, but CANNOT keep it from touching other data",
               plan.workload.client_file));
  }
  if (AsksForFacts(options)) {
    actions.emplace_back(
        "ask each node for its facts all through the run (--facts), which adds load");
  }
  if (options.failovers > 0) actions.push_back(FailoverAction(plan));
  if (!CanLookBeforeRun(options)) {
    actions.emplace_back("check the store only after this question, and print what stays unknown");
  }
  if (OnlyConnects(options) && options.nemesis.empty()) actions.emplace_back("inject no faults");
  return actions;
}

std::vector<std::string> LookAtStore(const Plan& plan) {
  if (!plan.options.running) return {};
  TargetOptions options = RunningTargetOptions(plan);
  options.looked = false;
  asio::io_context io;
  const std::unique_ptr<Target> target = plan.target->connect.make(options);
  if (!CanLookBeforeRun(plan.options)) return OtherAddressesOf(*target, plan.options);
  auto* const store = dynamic_cast<RunningStore*>(target.get());
  std::vector<std::string> noticed;
  try {
    if (store != nullptr) RunUntilDone(io, KeepResult(store->Look(), &noticed));
  } catch (const StoreRefused& refusal) {
    throw StoreRefused(Redact(refusal.what()));
  } catch (const std::runtime_error& error) {
    // Without a way to agree, the command only says what it would do. And the agents of a cluster
    // first heal what a killed run has done to the store.
    const bool may_run = plan.options.yes || isatty(STDIN_FILENO) != 0;
    if (may_run && OnlyConnects(plan.options)) throw std::runtime_error(Redact(error.what()));
    ScopesWithoutLook().insert(plan.options.scope);
    noticed = {Format("look at the store first, which has just failed: {}", error.what())};
  }
  std::ranges::move(OtherAddressesOf(*target, plan.options), std::back_inserter(noticed));
  for (std::string& action : noticed) action = Redact(action);
  return noticed;
}

std::vector<std::string> ForeseenInStore(const Plan& plan) {
  static std::map<std::string, std::vector<std::string>> foreseen;  // A suite has many like rows.
  const TestOptions& options = plan.options;
  if (!options.running) return {};
  const auto [known, is_new] = foreseen.try_emplace(Format(
      "{} {} {}{}{}{}", plan.target->name, options.concurrency, options.connect,
      plan.target->file.empty() ? "" : plan.workload.interface, options.facts ? " facts" : "",
      RunningTargetOptions(plan).empty ? " with its own client" : ""));
  try {
    if (is_new) known->second = LookAtStore(plan);
  } catch (const std::runtime_error& error) {
    known->second = {Format("refuse each run while this holds: {}", error.what())};
  }
  return known->second;
}

}  // namespace cleave
