// See pod_machines.h.
#include "harness/cluster/remote/kubernetes/pod_machines.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/kubernetes/kubectl.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr size_t kMostPods = 50;

/// "" if there is none, as in a pod, where kubectl uses the service account.
std::string CurrentContext(const std::vector<std::string>& kubectl) {
  return KubectlNow(kubectl, {"config", "view", "--output=jsonpath={.current-context}"});
}

void CheckPodKeys(const Json& file) {
  const JsonReader top(file);
  top.RequireKeys({"kubernetes", "version", "running", "coordinators", "proxies"});
  const JsonReader in = top.Part("kubernetes", file.at("kubernetes"));
  in.RequireKeys({"namespace", "selector", "image", "container", "context", "kubectl"},
                 {"namespace", "selector"});
  for (const char* key : {"selector", "image", "container", "context"}) in.Text(key);
  const std::string space = in.Text("namespace");
  if (space.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos) {
    in.Expect("namespace", "the name of a namespace", space);
  }
  if (in.Text("selector").find_first_not_of(" \t") == std::string::npos) {
    in.Expect("selector", "labels, such as app=etcd", in.Text("selector"));
  }
  if (in.Find("image") == nullptr) {
    in.Fail(
        "\"image\" is missing. Cleave's agent joins each pod as a container, so it needs an image "
        "that your cluster can pull. `./cleave package` builds one, and docs/clusters.md shows "
        "how to push it");
  }
  const Json* running = top.Find("running");
  if (running == nullptr || *running == true) return;
  const JsonReader store = top.Part("running", *running);
  store.RequireKeys({"port", "disposable", "needs_bootstrap", "rewinds"});
  store.Flag("rewinds");
  store.Flag("needs_bootstrap");
  if (const Json* port = store.Find("port")) store.Number("port", *port, 65535);
  if (const Json* paths = store.Find("disposable")) {
    for (const std::string& path : store.Words("disposable", "a list of paths", *paths)) {
      if (!path.starts_with('/')) store.Expect("disposable", "a list of absolute paths", *paths);
    }
  }
}

std::string PlaceOfPods(const std::string& space, const std::string& context) {
  return Format(
      "the namespace {} of {}", space,
      context.empty() ? "the cluster that Cleave runs in" : Format("the context {}", context));
}

std::string ContainersOfPods(const ClusterFile& file) {
  std::set<std::string> names;
  for (const Machine& each : file.machines) names.insert(PodText(each.running, "pod/container"));
  return Join({names.begin(), names.end()}, " or ");
}

}  // namespace

ClusterFile ClusterOfPods(const Json& file) {
  CheckPodKeys(file);
  const JsonReader in(file.at("kubernetes"));
  std::vector<std::string> kubectl = {"kubectl"};
  if (const Json* own = in.Find("kubectl")) {
    kubectl = own->is_array() ? in.Words("kubectl", "a command", *own) : in.Texts("kubectl");
  }
  for (const std::string& word : kubectl) {
    if (word.starts_with("--context")) in.Fail("name the context as \"context\"");
  }
  for (const std::string& secret : SecretsIn(Join(kubectl, " "))) AddSecret(secret);
  // Every command names it, because the user may switch to another context during a run.
  const std::string context = in.Find("context") ? in.Text("context") : CurrentContext(kubectl);
  if (!context.empty()) kubectl.push_back("--context=" + context);
  if (context.empty() && std::getenv("KUBERNETES_SERVICE_HOST") == nullptr) {
    in.Fail("kubectl has no current context: choose one, or name it as \"context\"");
  }
  kubectl.push_back("--namespace=" + in.Text("namespace"));
  const auto pods = [&](const Json& named) {
    const std::string selector = "--selector=" + PodText(named, "kubernetes/selector");
    const std::string list = KubectlNow(kubectl, {"get", "pods", selector, "--output=json"});
    return ClusterOfPodList(named, kubectl, context, TryParseJson(list));
  };
  ClusterFile cluster = pods(file);
  bool api_server = false;
  for (const auto& [key, role] : {std::pair("coordinators", "coordinator"), {"proxies", "proxy"}}) {
    if (!file.contains(key)) continue;
    for (const std::string& word : JsonReader(file).Words(key, "a list of selectors", file[key])) {
      api_server = api_server || word == kApiServer;
      if (word == kApiServer) continue;
      Json named = {{"kubernetes", file.at("kubernetes")}};
      named["kubernetes"]["selector"] = word;
      named["kubernetes"].erase("container");
      for (Machine& member : pods(named).machines) {
        if (std::ranges::count(cluster.machines, member.label, &Machine::label) +
                std::ranges::count(cluster.members, member.label, &Machine::label) >
            0) {
          throw UsageError(Format("two selectors match the {}", member.label));
        }
        member.role = role;
        cluster.members.push_back(std::move(member));
      }
    }
  }
  if (api_server) cluster.members.push_back(ApiServerOf(cluster));
  return cluster;
}

/// Some networks put the server in the place of its service before the pod's rules see a packet.
Machine ApiServerOf(const ClusterFile& file) {
  const auto get = [&file](const std::string& kind) {
    const std::string url = Format("/api/v1/namespaces/default/{}/kubernetes", kind);
    return TryParseJson(KubectlNow(file.machines[0].engine, {"get", "--raw", url}));
  };
  Machine peer = {.label = "the API server", .role = kApiServer};
  const auto add = [&peer](const Json& address, const Json& ports) {
    for (const Json& port : ports) peer.forwards.push_back(Json::array({address, port.at("port")}));
  };
  const Json service = get("services"), ends = get("endpoints");
  for (const Json& ip : PodPart(service, "spec/clusterIPs"))
    add(ip, PodPart(service, "spec/ports"));
  for (const Json& subset : PodPart(ends, "subsets")) {
    for (const Json& end : PodPart(subset, "addresses")) add(end.at("ip"), subset.at("ports"));
  }
  if (peer.forwards.empty()) throw std::runtime_error("the service kubernetes has no address");
  return peer;
}

void RefuseStrayPods(const ClusterFile& file) {
  const auto kind = [](const Machine& machine) {
    const std::string name = PodText(machine.running, "pod/container");
    std::string image = PodText(NamedPart(PodPart(machine.pod, "spec/containers"), name), "image");
    image.erase(std::min(image.size(), image.find_first_of(":@", image.rfind('/') + 1)));
    return std::pair(name, image);
  };
  for (const Machine& machine : file.machines) {
    const auto own = kind(machine);
    const auto strangers = std::ranges::count_if(file.machines, [&](const Machine& other) {
      return kind(other).first != own.first && kind(other).second != own.second;
    });
    if (2 * strangers <= std::ssize(file.machines)) continue;
    throw UsageError(
        Format("the {} matches the \"selector\", but runs {}, unlike most others\n"
               "  narrow the selector to the store's own pods",
               machine.label, own.second));
  }
}

ClusterFile ClusterOfPodList(const Json& file, const std::vector<std::string>& kubectl,
                             const std::string& context, const Json& list) {
  const std::string space = PodText(file, "kubernetes/namespace");
  std::map<std::pair<size_t, std::string>, Json> pods;  // db-9 before db-10
  for (const Json& pod : PodPart(list, "items")) {
    const std::string name = PodText(pod, "metadata/name"), phase = PodText(pod, "status/phase");
    if (phase != "Succeeded" && phase != "Failed") pods[{name.size(), name}] = pod;
  }
  if (pods.empty() || pods.size() > kMostPods) {
    throw UsageError(Format("{} pods match {} in {}, and Cleave needs 1 to {}", pods.size(),
                            PodText(file, "kubernetes/selector"), PlaceOfPods(space, context),
                            kMostPods));
  }
  ClusterFile cluster;
  for (const auto& [order, pod] : pods) {
    const std::string& name = order.second;
    if (PodPart(pod, "spec/hostNetwork") == true) {
      throw UsageError(
          Format("the pod {} has hostNetwork, so a fault would hit its whole node: name the "
                 "machines with \"ssh\" instead",
                 name));
    }
    const std::string container = StoreContainer(pod, PodText(file, "kubernetes/container"));
    Machine& machine = cluster.machines.emplace_back();
    machine.name = Format("n{}", cluster.machines.size());
    machine.label = Format("pod {}", name);
    machine.exec = machine.engine = kubectl;  // Until there is an agent, for the look.
    machine.exec.insert(machine.exec.end(), {"exec", "-i", name, "-c", container, "--"});
    machine.address = PodText(pod, "status/podIP");
    machine.pod = pod;
    machine.directory = "/tmp";
    machine.agent = "cleave-agent";
    if (PodPart(file, "running").is_object()) machine.running = file.at("running");
    machine.running["pod"] = {{"name", name},
                              {"namespace", space},
                              {"context", context},
                              {"container", container},
                              {"image", PodText(file, "kubernetes/image")}};
  }
  return cluster;
}

ClusterFile WithPodNeeds(ClusterFile file, const PodNeeds& needs) {
  for (Machine& machine : file.machines) {
    if (!IsPod(machine)) continue;
    const bool struck = !machine.spared;
    machine.running["pod"]["needs"] = {{"network", needs.network},
                                       {"cgroup", struck && (needs.pause || needs.kill)},
                                       {"kill", struck && needs.kill},
                                       {"deletion", struck && needs.deletion}};
  }
  return file;
}

std::vector<std::string> PodActions(const ClusterFile& file, const PodNeeds& needs) {
  const Json& first = file.machines.front().running.at("pod");
  std::vector<std::string> pods;
  for (const Machine& machine : file.machines) {
    pods.push_back(Format("{} ({})", PodText(machine.running, "pod/name"), machine.name));
  }
  const char* how = needs.pause || needs.kill ? "PRIVILEGED"
                    : needs.network           ? "with NET_ADMIN and NET_RAW"
                                              : "without privileges";
  std::vector<std::string> actions = {
      Format("work in {}, on the pods {}",
             PlaceOfPods(PodText(first, "namespace"), PodText(first, "context")), Join(pods)),
      Format("add an ephemeral container to each, {}, from {}", how, PodText(first, "image")),
      "LEAVE that container's entry in the pod: it ends after the run, but cannot be removed"};
  if (needs.kill || needs.deletion) {
    actions.emplace_back(
        "add one more for a moment, to see whether the store's files are on its volumes; if it "
        "cannot see that, warn and go on, at the risk of losing them");
  }
  return actions;
}

std::vector<std::string> PodFaultActions(const ClusterFile& file, const PodNeeds& needs) {
  std::vector<std::string> actions;
  const std::string container = Format("the container {}", ContainersOfPods(file));
  if (needs.pause) actions.push_back(Format("freeze {}, which its probes may notice", container));
  if (needs.kill) {
    actions.push_back(
        Format("kill {}: files outside its volumes are lost, and its restart count stays raised",
               container));
  }
  if (needs.deletion) {
    actions.emplace_back("DELETE pods, whatever their PodDisruptionBudget, and wait for new ones");
  }
  return actions;
}

}  // namespace cleave
