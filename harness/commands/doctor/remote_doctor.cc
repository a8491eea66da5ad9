// See remote_doctor.h.
#include "harness/commands/doctor/remote_doctor.h"

#include <algorithm>
#include <iostream>

#include "harness/base/consent.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/look/fault_risk.h"
#include "harness/commands/doctor/fault_trials.h"
#include "harness/controller/run_plan.h"
#include "harness/plan/running/harm_to_store.h"
#include "harness/plan/running/remote_look.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/plan/running/way_back.h"
#include "harness/run/faults/deletable_pod.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

void PrintMachines(const Machines& machines) {
  for (const auto& link : machines.links) {
    const Json& facts = machines.facts.at(link->machine().name);
    std::cout << link->machine().Title() << ": " << link->machine().address << ", "
              << facts.value("kernel", "") << ", " << facts.value("cores", 0) << " cores, "
              << (facts.at("uid") == 0 ? "as root" : "without root") << std::endl;
  }
}

/// Prints the others.
std::vector<std::string> PossibleOn(RemoteCluster& cluster, std::vector<std::string> faults) {
  const auto nodes = static_cast<int>(cluster.machines().links.size());
  std::erase_if(faults, [&](const std::string& name) {
    const std::string why = ValidateNemesis({name}, nodes, {})
                                .value_or(CheckPossibleOn(cluster, *FindFault(name)).error_or(""));
    if (!why.empty()) PrintFault("MISSING", name, why);
    return !why.empty();
  });
  return faults;
}

void AddDoubtAboutData(const ClusterFile& file, std::vector<std::string> faults,
                       std::vector<std::string>* actions) {
  std::erase_if(faults, [&](const auto& name) { return !MayEndServers(*FindFault(name), file); });
  const auto given_up = [](const Machine& machine) { return IsDisposable(machine); };
  if (faults.empty() || std::ranges::all_of(file.machines, given_up)) return;
  actions->push_back(DoubtAboutData(faults, "doctor knows no store, unlike `cleave test`",
                                    "a store such as Redis with its defaults LOSES YOUR DATA"));
}

int TryOnMachines(asio::io_context& io, const ClusterFile& file,
                  const std::vector<std::string>& faults, std::shared_ptr<RemoteCluster> cluster) {
  std::string logs = std::filesystem::temp_directory_path() / "cleave-doctor.XXXXXX";
  if (mkdtemp(logs.data()) == nullptr) ThrowErrno(logs);
  int code = kEnvironment;
  try {
    code = TryAll(io, faults, [&] {
      if (!cluster->nodes().empty()) {
        cluster->Close();
        cluster = ConnectFor(io, file, ResolveFaults(faults));
      }
      cluster->MakeNodes(logs);
      return std::make_unique<TrialCluster>(cluster, file.running());
    });
  } catch (const std::exception& error) {
    std::cerr << "cleave: " << error.what() << "\n";
    if (!file.running()) std::cerr << "  The trials need the package perl on every machine.\n";
  }
  cluster->Close();
  std::filesystem::remove_all(logs);
  return code;
}

}  // namespace

int ExamineCluster(const std::filesystem::path& file, bool trials, bool yes) {
  ClusterFile machines = ClusterFileAt(file);
  if (trials && machines.running()) machines = WithProcesses(machines);
  if (machines.whole_project) {
    std::cerr << "cleave: note: doctor knows no store, so it takes all containers of the project; "
                 "\"services\" in the cluster file names fewer\n"
                 "  A test takes only the store's containers, so its node names may differ.\n";
  }
  std::vector<std::string> faults, announced;
  for (const FaultInfo& fault : Faults()) {
    if (WorksOnController(fault) || fault.Has(kNeedsLocalCluster)) continue;
    if (fault.needs == kNeedsPods && !IsPod(machines.machines[0])) continue;
    faults.push_back(fault.name);
    if (trials && (!machines.running() || CheckSparesRunningStore(fault))) {
      announced.push_back(fault.name);
    }
  }
  const char* server = machines.running() ? "store" : "a small test server";
  const auto rows = ResolveFaults(announced);
  std::vector<std::string> actions =
      ClusterActions(machines, trials ? server : "", announced, rows);
  for (const FaultRisk& risk : LookAtSettings(WithNeedsOfFaults(machines, rows))) {
    const std::string words = trials && !risk.of_majority ? risk.Words() : "";
    if (!words.empty() && !std::ranges::contains(actions, words)) actions.push_back(words);
  }
  if (machines.running()) AddDoubtAboutData(machines, announced, &actions);
  RequireConsent(actions, yes);
  asio::io_context io;
  std::unique_ptr<RemoteCluster> cluster = ConnectFor(io, machines, ResolveFaults(faults));
  PrintMachines(cluster->machines());
  faults = PossibleOn(*cluster, faults);
  if (trials) return TryOnMachines(io, machines, faults, std::move(cluster));
  std::cout << "possible: " << (faults.empty() ? "no fault" : Join(faults)) << "\n";
  cluster->Close();
  return 0;
}

}  // namespace cleave
