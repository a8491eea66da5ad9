// See own_plan.h.
#include "harness/controller/own_workload/own_plan.h"

#include "harness/base/suggest.h"
#include "harness/run/clients/answers.h"
#include "targets/user/data_types.h"
#include "targets/user/own_workloads.h"
#include "workloads/own/operations.h"
#include "workloads/own/own_client.h"

namespace cleave {
namespace {

const Offer* OfferOf(const TargetInfo& target, const std::string& interface) {
  const auto offer = std::ranges::find(target.offers, interface, &Offer::interface);
  return offer == target.offers.end() ? nullptr : &*offer;
}

/// Clients of the other data types have one object for the whole run.
bool DataTypeHasKeys(const std::string& interface) {
  for (const char* with_keys : {"register", "g2", "log", "lock", "rows"}) {
    if (interface == with_keys) return true;
  }
  return UserFunctions(interface).empty();
}

std::map<std::string, std::string> FlagsWithDefaults(const Plan& plan) {
  std::map<std::string, std::string> flags = plan.options.target_flags;
  for (const TargetFlag& flag : plan.target->flags) {
    flags.emplace(flag.name, flag.values.empty() ? "" : flag.values.front());
  }
  // What the target says itself is more exact, and differs only in case.
  for (const char* told : {"bin", "isolation"}) {
    if (plan.target->file.empty()) flags.erase(told);
  }
  return flags;
}

}  // namespace

std::shared_ptr<const WorkloadFile> FindOwnWorkload(const TargetInfo& target,
                                                    const std::string& word) {
  const auto listed = OwnWorkloadsOf(target);
  if (listed.contains(word)) return LoadWorkloadFile(listed.at(word), target.name);
  return IsWorkloadPath(word) ? LoadWorkloadFile(word, target.name) : nullptr;
}

std::vector<std::string> ListedWorkloads(const TargetInfo& target) {
  std::vector<std::string> names;
  for (const auto& [name, file] : OwnWorkloadsOf(target)) names.push_back(name);
  return names;
}

std::vector<std::string> CheckersOfOwnWorkload(const WorkloadFile& file) {
  return {file.HasOwnCheck() ? file.name() : file.check, "stats", "availability", "vacuous"};
}

Workload OutlineOfOwnWorkload(const WorkloadFile& file, const TargetInfo& target) {
  Workload workload;
  workload.checkers = CheckersOfOwnWorkload(file);
  if (file.has_client) {
    // It only decides how the servers are set up.
    const bool usual = OfferOf(target, "register") != nullptr || target.offers.empty();
    workload.interface = usual ? "register" : target.offers.front().interface;
  } else if (!file.data_type.empty()) {
    workload.interface = file.data_type;
  } else {
    const std::string name = file.path.stem();
    workload.interface = OwnWorkloadsOf(target).contains(name) ? name : "register";
  }
  return workload;
}

void RequireOwnWorkload(const Plan& plan) {
  const WorkloadFile& file = *plan.own;
  const TargetInfo& target = *plan.target;
  const std::string path = file.path;
  if (!file.has_ops) {
    throw UsageError(path + " has no `ops`, so it can only judge: cleave check --model " + path);
  }
  if (file.threads > plan.options.concurrency) {
    throw UsageError(path + " needs --concurrency " + std::to_string(file.threads) + " or more");
  }
  if (file.HasOwnCheck() && !plan.options.consistency.empty()) {
    throw UsageError(path + " has its own check, so --consistency would have no effect");
  }
  if (!target.steps.empty()) throw UsageError("a migration cannot run the workload " + path);
  if (file.has_client) return;
  const std::string interface = OutlineOfOwnWorkload(file, target).interface;
  const bool listed = OwnWorkloadsOf(target).contains(file.path.stem());
  if (listed && !HasDescribedClient(target)) {
    throw UsageError(path + " has no Client, and " + target.file.string() + " has no \"client\"");
  }
  if (OfferOf(target, interface) != nullptr || (listed && file.data_type.empty())) return;
  std::vector<std::string> offered;
  for (const Offer& offer : target.offers) offered.push_back(offer.interface);
  throw UsageError("target " + target.name + " has no data type " + interface + " for " + path +
                   ": give the file a Client, or one of these as data_type: " + Join(offered));
}

void SetUpOwnWorkload(const Plan& plan, TestSetup* setup) {
  const WorkloadFile& file = *plan.own;
  const std::string& interface = setup->workload.interface;
  StoreWorkloadFile(file, setup->directory.path());
  OwnOperationsOptions options{WorkloadOptionsOf(plan.options)};
  options.keyed = file.keyed && (file.has_client || DataTypeHasKeys(interface));
  // The client of a description is the user's too, and may have further functions.
  if (!file.has_client && plan.target->file.empty()) {
    options.functions = OfferOf(*plan.target, interface)->functions;
  }
  const bool own_functions = file.has_client || UserFunctions(interface).empty();
  SetReadFunctions(file.reads, !own_functions);
  setup->observe = [take = AddOwnOperations(file, options, &setup->workload),
                    others = setup->observe](const Event& event) {
    take(event);
    if (others) others(event);
  };
  SetUpOwnClients(plan.own, FlagsWithDefaults(plan), own_functions, setup);
}

}  // namespace cleave
