// See remote_look.h.
#include "harness/plan/running/remote_look.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "harness/base/format.h"
#include "harness/base/safety_answer.h"
#include "harness/base/suggest.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/look/url_route.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/request/run_place.h"
#include "harness/run/target.h"
#include "targets/dialects.h"

namespace cleave {
namespace {

struct RoutedUrl {
  StoreUrl url = {};
  UrlRoute route = {};
  /// The URL names no server. Without a host, each node has its own address.
  bool hostless = false, unix_socket = false;
};

std::vector<uint16_t> UsualPorts(const TargetInfo& target) {
  const ConnectInfo& connect = target.connect;
  std::vector<uint16_t> ports;
  if (!connect.schemes.empty()) {
    ports.push_back(UsualPortOf(connect.schemes[0]));
  } else {
    ports = target.traits.ports;
  }
  std::erase(ports, 0);
  return ports;
}

std::vector<RoutedUrl> RouteUrls(const TargetInfo& target, const std::string& text,
                                 const MachineInspections& inspections) {
  const ConnectInfo& connect = target.connect;
  const std::vector<uint16_t> usual = UsualPorts(target);
  std::vector<RoutedUrl> routed;
  if (text.empty()) return {{.hostless = true}};
  std::vector<StoreUrl> urls = ParseStoreUrls(text);
  const auto same = [&](const StoreUrl& url) { return url.Text() == urls[0].Text(); };
  if (std::ranges::all_of(urls, same)) urls.resize(1);
  for (const StoreUrl& given : urls) {
    const StoreUrl url = connect.schemes.empty() ? given : InOwnDialect(given);
    std::string host = url.Parameter("hostaddr");
    if (host.empty()) host = url.parameters.contains("host") ? url.Parameter("host") : url.host;
    uint16_t port = std::strtoul(url.Parameter("port").c_str(), nullptr, 10);
    if (port == 0) port = url.port;
    if (port == 0 && usual.size() == 1) port = usual[0];
    RoutedUrl& each = routed.emplace_back(RoutedUrl{.url = given, .hostless = host.empty()});
    each.unix_socket = host.starts_with('/') || url.parameters.contains("socket");
    if (!each.hostless && !each.unix_socket) each.route = RouteTo(host, port, inspections);
    if (each.route.ports.empty() && port != 0) each.route.ports = {port};
    // A proxy beside the store has another port than the usual one.
    std::ranges::stable_partition(
        each.route.ports, [&](uint16_t seen) { return std::ranges::contains(usual, seen); });
  }
  return routed;
}

/// "serves" of CheckIsTheStore, for the machine with this index.
Json PortsOfStore(const Plan& plan, const RoutedUrl& routed, const Machine& machine, size_t index) {
  Json serves = Json::array();
  if (!plan.target->roles.empty() || routed.unix_socket)
    return serves;  // Each role has other ports.
  const bool here = routed.route.machine == index;
  std::vector<uint16_t> ports = routed.route.ports;
  if (ports.empty() || (!here && !routed.hostless)) {
    std::ranges::copy(UsualPorts(*plan.target), std::back_inserter(ports));
  }
  const std::string address = routed.hostless ? machine.address : here ? routed.route.address : "";
  for (const uint16_t port : ports) serves.push_back({{"address", address}, {"port", port}});
  return serves;
}

/// Containers that share a network all see its sockets. One that borrows the network is the store
/// only if it is seen to hold the socket, and then the lender is not.
bool OwnsSocket(const ListedSocket& socket, MachineInspection* inspection,
                const MachineInspections& all) {
  if (inspection->borrows_network) return inspection->Holds(socket);
  return std::ranges::none_of(
      all, [&](const auto& other) { return other->borrows_network && other->Holds(socket); });
}

bool AnswersAt(const std::set<uint16_t>& ports, MachineInspection* inspection,
               const MachineInspections& all) {
  const auto wanted = [&](uint16_t port) {
    return ports.contains(port) || port == inspection->machine().running.value("port", 0);
  };
  for (const ListedSocket& socket : inspection->Sockets()) {
    if (socket.listens && wanted(socket.port) && OwnsSocket(socket, inspection, all)) return true;
  }
  return inspection->blind && inspection->status == "running" &&
         std::ranges::any_of(inspection->exposed, wanted);
}

/// The ports of etcd, Consul, ZooKeeper and Redis Sentinel.
const std::set<uint16_t> kPortsOfCoordinators = {2379, 8500, 2181, 26379};

/// Leaves out the application and whatever else is not the store. A container that is down or
/// paused may be a node if it has the store's image. If none is the store, its login says more.
ClusterFile WithOnlyTheStore(ClusterFile file, const TargetInfo& target, const std::string& urls,
                             bool find_coordinators) {
  const MachineInspections inspections = LookAt(file.machines);
  const std::vector<uint16_t> usual = UsualPorts(target);
  std::set<uint16_t> ports(usual.begin(), usual.end());
  const std::vector<RoutedUrl> routed = RouteUrls(target, urls, inspections);
  // One URL for several servers leads to a load balancer, whose port is not the store's.
  const auto serves = [&](const auto& inspection) {
    return AnswersAt(ports, inspection.get(), inspections);
  };
  const bool balanced = routed.size() == 1 && routed[0].route.machine &&
                        !serves(inspections[*routed[0].route.machine]) &&
                        std::ranges::count_if(inspections, serves) > 1;
  for (const RoutedUrl& url : routed) {
    if (!balanced) ports.insert(url.route.ports.begin(), url.route.ports.end());
  }
  std::set<std::string> services, images;
  for (const auto& inspection : inspections) {
    if (!inspection->no_inspection.empty()) {
      throw std::runtime_error(
          Format("cannot tell whether the store is in {}: {}\n"
                 "  name the store's \"services\" in the cluster file",
                 inspection->machine().container, inspection->no_inspection));
    }
    if (!AnswersAt(ports, inspection.get(), inspections)) continue;
    services.insert(inspection->service);
    images.insert(inspection->image);
  }
  if (services.empty()) return file;
  file.machines.clear();
  int found = 0;
  for (const auto& inspection : inspections) {
    const bool unseen = inspection->blind && images.contains(inspection->image);
    if (unseen || services.contains(inspection->service)) {
      Machine& machine = file.machines.emplace_back(inspection->machine());
      machine.name = Format("n{}", file.machines.size());
    } else if (find_coordinators &&
               AnswersAt(kPortsOfCoordinators, inspection.get(), inspections)) {
      file.members.insert(file.members.begin() + found++, inspection->machine())->role =
          "coordinator";
    } else {
      file.left_out.push_back(inspection->machine().container);
    }
  }
  if (images.size() == 1) return file;
  if (file.left_out.empty()) {
    file.open_question =
        OpenQuestion{"all containers of the project are the store", "they have several images",
                     "a proxy would be hit, and would count towards a majority",
                     "name the store's \"services\" in the cluster file"}
            .Words();
    return file;
  }
  throw UsageError(Format(
      "containers of several images answer at the port of {}, as a store and its proxy would\n"
      "  keep the store's services of these in the cluster file: \"services\": {}",
      target.name, DumpJson(services)));
}

/// One URL for each machine. A URL with an unknown route takes the first place that is free.
std::vector<RoutedUrl> InOrderOfMachines(const std::vector<RoutedUrl>& urls,
                                         const MachineInspections& inspections) {
  std::map<size_t, RoutedUrl> placed;
  for (const RoutedUrl& url : urls) {
    if (!url.route.machine) continue;
    const size_t place = *url.route.machine;
    const std::string leads = Format("--connect: {} leads to {}", url.url.PublicText(),
                                     inspections[place]->machine().Title());
    if (place >= urls.size()) {
      throw UsageError(
          Format("{}, and the run has only the first {} of the machines\n"
                 "  give one URL for each machine, or one for all",
                 leads, urls.size()));
    }
    if (placed.emplace(place, url).second) continue;
    throw UsageError(Format("{}, and so does {}\n  give one URL for each machine, or one for all",
                            leads, placed[place].url.PublicText()));
  }
  for (const RoutedUrl& url : urls) {
    for (size_t place = 0; !url.route.machine && !placed.emplace(place, url).second;) ++place;
  }
  std::vector<RoutedUrl> ordered;
  for (const auto& entry : placed) ordered.push_back(entry.second);
  return ordered;
}

std::string ProcessOfInspection(const MachineInspection& inspection) {
  if (inspection.command.empty() || inspection.pid.empty()) return inspection.command;
  return Format("process {}, {}", inspection.pid, inspection.command);
}

/// The port at which each server answers behind a load balancer; 0 if Cleave cannot ask them.
int PortBehindProxy(const TargetInfo& target, const RoutedUrl& url, const Machine& machine) {
  if (url.hostless || url.unix_socket || target.connect.schemes.empty()) return 0;
  if (machine.running.contains("port")) return machine.running.value("port", 0);
  if (url.route.machine && !url.route.ports.empty()) return url.route.ports[0];
  return UsualPortOf(target.connect.schemes[0]);
}

void LookAfresh(Plan* plan) {
  TestOptions& options = plan->options;
  const ClusterFile& whole = MachinesOfStore(options);
  ClusterFile file = FirstMachines(options);
  if (IsPod(file.machines[0]) && plan->target->roles.empty()) RefuseStrayPods(file);
  MachineInspections inspections = LookAt(file.machines);
  std::vector<RoutedUrl> urls = RouteUrls(*plan->target, options.connect, inspections);
  const bool for_all = urls.size() < file.machines.size();
  const auto astray = [](const RoutedUrl& url) { return !url.route.machine && !url.hostless; };
  if (!for_all && inspections.size() < whole.machines.size() && std::ranges::any_of(urls, astray)) {
    inspections = LookAt(whole.machines);
    urls = RouteUrls(*plan->target, options.connect, inspections);
  }
  if (!for_all) urls = InOrderOfMachines(urls, inspections);
  std::vector<std::string> texts;
  for (size_t i = 0; i < file.machines.size(); ++i) {
    Machine& machine = file.machines[i];
    const RoutedUrl& url = urls[for_all ? 0 : i];
    machine.process = ProcessOfInspection(*inspections[i]);
    machine.running["serves"] = PortsOfStore(*plan, url, machine, i);
    if (!for_all) texts.push_back(url.url.Text());
    if (url.hostless) continue;
    if (for_all) machine.direct_port = PortBehindProxy(*plan->target, url, machine);
    machine.url = url.url.PublicText();
    machine.url_is_checked = url.route.machine == i;
  }
  if (texts.size() > 1) options.connect = Join(texts, ",");
  plan->machines = std::make_shared<const ClusterFile>(std::move(file));
}

}  // namespace

const ClusterFile& MachinesOfStore(const TestOptions& options) {
  const ClusterFile& file = ClusterFileAt(options.cluster);
  // A leader that keeps its coordinator keeps its lead, so --failovers looks for one.
  const bool find = options.failovers > 0 && std::ranges::all_of(file.members, [](const auto& one) {
                      return one.role == kProxyRole;
                    });
  const bool pods = IsPod(file.machines[0]);
  if (!file.running() || !(pods ? find : file.whole_project)) return file;
  const std::shared_ptr<const TargetInfo> target = RequireTarget(options);
  if (!target->connect.make || !target->roles.empty()) return file;
  static std::map<std::string, ClusterFile> stores;
  const std::string key = Format("{}\n{}\n{}\n{}", absolute(options.cluster).string(), target->name,
                                 options.connect, find ? "find" : "");
  if (stores.contains(key)) return stores[key];
  if (!pods) return stores[key] = WithOnlyTheStore(file, *target, options.connect, find);
  ClusterFile& store = stores[key] = file;
  // A store whose every node serves clients elects its leader by itself.
  const ConnectInfo& connect = target->connect;
  if (!connect.schemes.empty() && !connect.make(TargetOptions())->ClientsFollowLeader()) {
    return store;
  }
  try {
    store.members.push_back(ApiServerOf(file));
  } catch (const std::runtime_error& error) {
    store.open_question = Format(
        "leave the way to the API server open, which may prevent failovers, because its address is "
        "unknown: {}",
        error.what());
  }
  return store;
}

void LookAtMachines(Plan* plan) {
  TestOptions& options = plan->options;
  if (!OnMachines(options) || !options.running) return;
  // The rows of a suite mostly have the same machines, and a look takes a login on each.
  static std::map<std::string, std::pair<std::string, std::shared_ptr<const ClusterFile>>> seen;
  const std::string key =
      Format("{}\n{}\n{}\n{}\n{}", options.cluster.string(), options.target, options.nodes,
             options.connect, options.failovers > 0 ? "failovers" : "");
  if (!seen.contains(key)) {
    LookAfresh(plan);
    seen[key] = {options.connect, plan->machines};
  }
  std::tie(options.connect, plan->machines) = seen[key];
}

ClusterFile WithProcesses(ClusterFile file) {
  const MachineInspections inspections = LookAt(file.machines);
  for (size_t i = 0; i < inspections.size(); ++i)
    file.machines[i].process = ProcessOfInspection(*inspections[i]);
  return file;
}

}  // namespace cleave
