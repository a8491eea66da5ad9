// See harm_to_store.h.
#include "harness/plan/running/harm_to_store.h"

#include <algorithm>

#include "harness/base/consent.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/running/connect_plan.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/plan/running/way_back.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/nodes/part_of_cluster.h"
#include "harness/run/run_until_done.h"
#include "nemesis/actions/action.h"
#include "nemesis/registry.h"
#include "targets/connect/running_store.h"
#include "targets/connect/time_limits.h"

namespace cleave {
namespace {

constexpr const char* kGiveUpData = R"(add "disposable": true to "running" in the cluster file)";
constexpr const char* kUnknownStore =
    "Cleave cannot ask this store whether it has data only in memory";
constexpr const char* kAskedLater =
    "Cleave can ask each server only after this question, and then refuses a fault that is sure "
    "to lose data";

/// The questions to the servers of one run.
class HarmAssessment {
 public:
  explicit HarmAssessment(const Plan& plan)
      : plan_(plan),
        store_(MakeStoreOfEachNode(plan)),
        machines_(OnMachines(plan.options) ? MachinesOfPlan(plan) : ClusterFile()) {}

  /// Without `io`, no server is asked. Without `nodes`, the URLs must have hosts.
  WayBack Ask(asio::io_context* io, Cluster* nodes) {
    for (const Upset upset : {Upset::kCrash, Upset::kShutdown, Upset::kFailover}) {
      if (!store_ || store_->RiskOf(upset).empty() || FaultsOf(upset).empty()) continue;
      for (int server = 0; server < plan_.options.nodes; ++server) {
        if (GivenUp(server, upset, "")) continue;
        Take(server, upset, HarmTo(server, upset, io, nodes));
      }
    }
    for (Doubt& doubt : doubts_) {
      std::erase_if(doubt.faults, [this](const auto& name) { return way_.refused.contains(name); });
      if (!doubt.faults.empty()) way_.actions.push_back(Redact(doubt.Words()));
    }
    return way_;
  }

 private:
  struct Doubt {
    bool of_failover = false;
    std::string why, risk, remedy;
    std::vector<std::string> faults = {};

    std::string Words() const {
      if (!of_failover) return DoubtAboutData(faults, why, risk, remedy);
      return OpenQuestion{"an old leader rejoins after a failover", why, risk, remedy}.Words();
    }
  };

  bool Causes(const FaultInfo& fault, Upset upset) const {
    if (upset == Upset::kFailover) return !StrikesClients(fault) && !IsAction(fault);
    if (machines_.machines.empty() || !MayEndServers(fault, machines_)) return false;
    const bool crashes = fault.also_in == "crash" || !fault.Has(kEndsServers);
    return crashes == (upset == Upset::kCrash);
  }

  std::vector<std::string> FaultsOf(Upset upset) const {
    std::vector<std::string> names;
    for (const std::string& word : plan_.options.nemesis) {
      const FaultInfo& fault = *ResolveFault(word);
      if (Causes(fault, upset)) names.push_back(fault.name);
    }
    return names;
  }

  /// A member that cannot rejoin is a harm even if nobody needs its data.
  bool GivenUp(size_t server, Upset upset, const std::string& folder) const {
    return upset != Upset::kFailover && IsDisposable(machines_.machines[server], folder);
  }

  StoreHarm HarmTo(size_t server, Upset upset, asio::io_context* io, Cluster* nodes) {
    if (!store_->TellsHarm()) return {SafetyAnswer::Yes(kUnknownStore)};
    const StoreHarm unasked = {SafetyAnswer::CannotTell(kAskedLater)};
    if (io == nullptr) return unasked;
    StoreHarm harm;
    try {
      RunUntilDone(*io, KeepResult(store_->AskForHarm(nodes, server, upset), &harm));
    } catch (const std::exception& error) {
      // The agents may first have to heal what a killed run has done to the store.
      if (nodes == nullptr && !machines_.machines.empty()) return unasked;
      // Behind a load balancer, the account need not have the right to log in to each server.
      const bool excused = upset == Upset::kFailover || machines_.machines[server].direct_port != 0;
      const std::string why = Format("the server has not answered ({})", error.what());
      if (excused) return {SafetyAnswer::CannotTell(why)};
      return {SafetyAnswer::Yes(
          Format("Cleave cannot tell whether it keeps its data, because {}", why))};
    }
    return harm;
  }

  void Take(size_t server, Upset upset, const StoreHarm& harm) {
    if (harm.answer.kind() == SafetyAnswer::Kind::kNo || GivenUp(server, upset, harm.folder))
      return;
    for (const std::string& fault : FaultsOf(upset)) {
      // A pause ends a server only if it outlasts a probe.
      const bool sure =
          harm.answer.kind() == SafetyAnswer::Kind::kYes && FindFault(fault)->Has(kEndsServers);
      if (!sure) {
        AddDoubt(upset, harm, fault);
        continue;
      }
      const std::string remedy = harm.remedy.empty() ? "" : harm.remedy + ", or, ";
      way_.refused.try_emplace(fault, Redact(Format("{}: {}\n  {}if the data may be lost, {}",
                                                    machines_.machines[server].Title(),
                                                    harm.answer.why(), remedy, kGiveUpData)));
    }
  }

  /// The servers mostly give the same reason, which the user should read once.
  void AddDoubt(Upset upset, const StoreHarm& harm, const std::string& fault) {
    const Doubt fresh = {upset == Upset::kFailover, harm.answer.why(), store_->RiskOf(upset),
                         harm.remedy};
    auto doubt = std::ranges::find_if(doubts_, [&](const Doubt& known) {
      return known.why == fresh.why && known.risk == fresh.risk;
    });
    if (doubt == doubts_.end()) doubt = doubts_.insert(doubt, fresh);
    if (!std::ranges::contains(doubt->faults, fault)) doubt->faults.push_back(fault);
  }

  const Plan& plan_;
  const std::shared_ptr<RunningStore> store_;
  const ClusterFile machines_;  // none for --connect alone
  std::vector<Doubt> doubts_;
  WayBack way_;
};

bool UrlsNameEachServer(const Plan& plan) {
  const TestOptions& options = plan.options;
  if (!CanLookBeforeRun(options)) return false;
  const bool balanced = plan.machines && plan.machines->machines[0].direct_port != 0;
  return !balanced && std::ssize(ParseStoreUrls(options.connect)) == options.nodes;
}

}  // namespace

bool IsDisposable(const Machine& machine, const std::string& folder) {
  const auto given_up = machine.running.value("disposable", std::vector<std::string>());
  return std::ranges::any_of(given_up, [&](const auto& path) { return LiesIn(folder, path); });
}

std::string DoubtAboutData(const std::vector<std::string>& faults, const std::string& why,
                           const std::string& risk, const std::string& remedy) {
  const std::string otherwise = Format("if the data may be lost, {}", kGiveUpData);
  return OpenQuestion{Format("the store keeps its data through {}", Join(faults)), why, risk,
                      remedy.empty() ? otherwise : remedy}
      .Words();
}

WayBack ForeseeHarm(const Plan& plan) {
  if (!plan.options.running) return {};
  asio::io_context io;
  return HarmAssessment(plan).Ask(UrlsNameEachServer(plan) ? &io : nullptr, nullptr);
}

WayBack FindHarm(asio::io_context& io, RemoteCluster& cluster, const Plan& plan) {
  if (!plan.options.running) return {};
  PartOfCluster nodes(cluster, 0, plan.options.nodes);
  return HarmAssessment(plan).Ask(&io, &nodes);
}

void KeepDataOfStore(asio::io_context& io, RemoteCluster& cluster, Plan* plan) {
  WayBack found = FindHarm(io, cluster, *plan);
  KeepFaultsOn(cluster, std::bind_front(&WayBack::Allows, &found), plan);
  std::erase_if(found.actions, [plan](const std::string& action) {
    return std::ranges::contains(plan->way_back.actions, action);
  });
  // The confirmation has named these risks, and now they have their reasons.
  if (!found.actions.empty()) RequireConsent(found.actions, true);
}

}  // namespace cleave
