// See pod_risks.h.
#include "harness/cluster/remote/kubernetes/pod_risks.h"

#include <map>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/cluster/remote/kubernetes/kubectl.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"

namespace cleave {
namespace {

constexpr const char* kRevisionLabel = "metadata/labels/controller-revision-hash";
constexpr const char* kMayReadSets = "grant the verb get on statefulsets in the API group apps";
constexpr const char* kUnreadableSet = "the StatefulSet that kubectl has printed is unreadable";

int64_t NumberInSet(const Json& set, std::string_view path, int64_t otherwise) {
  const Json& number = PodPart(set, path);
  return number.is_number_integer() ? number.get<int64_t>() : otherwise;
}

SafetyAnswer SuccessorDiffers(const Json& pod, const Json& set) {
  const std::string name = PodText(pod, "metadata/name");
  const std::string subject = Format("the StatefulSet {}", PodText(set, "metadata/name"));
  const int64_t place = std::strtoll(name.c_str() + name.rfind('-') + 1, nullptr, 10) -
                        NumberInSet(set, "spec/ordinals/start", 0);
  if (IsBeingDeleted(set) || place < 0 || place >= NumberInSet(set, "spec/replicas", 1)) {
    return SafetyAnswer::Yes(
        Format("{} is being deleted or scaled down, and would not replace it", subject));
  }
  if (NumberInSet(set, "status/observedGeneration", 0) <
      NumberInSet(set, "metadata/generation", 0)) {
    return SafetyAnswer::Yes(
        Format("{} has a change that Kubernetes has not taken up yet", subject));
  }
  const bool held = PodText(set, "spec/updateStrategy/type") == "RollingUpdate" &&
                    place < NumberInSet(set, "spec/updateStrategy/rollingUpdate/partition", 0);
  const std::string next = PodText(set, held ? "status/currentRevision" : "status/updateRevision");
  if (next == PodText(pod, kRevisionLabel)) return SafetyAnswer::No();
  return SafetyAnswer::Yes(
      Format("a deletion would change it from the revision {} to {}, which may upgrade the store. "
             "Finish or undo the rollout of {}",
             PodText(pod, kRevisionLabel), next, subject));
}

/// The probe or gate by which the pod may wait for its peers; "" if it has none.
std::string ReadinessThatMayWait(const Json& pod) {
  if (!PodPart(pod, "spec/readinessGates").empty()) return "readinessGates";
  for (const Json& container : PodPart(pod, "spec/containers")) {
    for (const char* name : {"readinessProbe", "startupProbe"}) {
      const Json& probe = PodPart(container, name);
      if (!probe.is_null() && !probe.contains("tcpSocket")) return name;
    }
  }
  return "";
}

FaultRisk RiskOfOrder(const Json& pod, const Json& set, const std::string& error) {
  FaultRisk risk = {
      .faults = kOfDeletions,
      .harm = SafetyAnswer::No(),
      .question = {.whether = "the pods come back after a majority is deleted",
                   .why = "",
                   .risk = "the first pod may wait for the others, which are never made",
                   .remedy = kMayReadSets},
      .of_majority = true};
  if (!error.empty()) return RiskOfFailedLook(risk, error);
  if (PodText(set, "spec/podManagementPolicy") == "Parallel") return risk;
  const std::string order = "with OrderedReady, a pod is made only when those before it are ready";
  const std::string probe = ReadinessThatMayWait(pod);
  risk.question.remedy =
      "use podManagementPolicy: Parallel; that needs a new StatefulSet, so delete the old one only "
      "with --cascade=orphan, which keeps its pods and volumes";
  risk.harm = probe.empty()
                  ? SafetyAnswer::CannotTell(order)
                  : SafetyAnswer::Yes(Format("{}, and its {} may need a quorum", order, probe));
  return risk;
}

/// The risks that the pod shows by itself.
void AddRisksOfPod(const Machine& machine, std::vector<FaultRisk>* risks) {
  const std::string name = PodText(machine.running, "pod/container");
  const Json& container = NamedPart(PodPart(machine.pod, "spec/containers"), name);
  const std::string image = PodText(container, "image");
  if (PodText(container, "imagePullPolicy") == "Always" && !image.contains('@')) {
    risks->push_back({"restart",
                      SafetyAnswer::CannotTell("its imagePullPolicy is Always"),
                      {"a restart gets the same image", "",
                       Format("if the tag of {} has moved, a restart upgrades the store", image),
                       "name the image by its digest"}});
  }
  const auto disposable = machine.running.value("disposable", std::vector<std::string>());
  Json user = PodPart(container, "securityContext/runAsUser");
  if (user.is_null()) user = PodPart(machine.pod, "spec/securityContext/runAsUser");
  if (PodPart(machine.running, "pod/needs/cgroup") != true && (user.is_null() || user == 0)) {
    risks->push_back({kOfDeletions,
                      SafetyAnswer::CannotTell("without privileges, Cleave may not see them"),
                      {"the store's files are on its volumes", "",
                       "a deletion erases all other files", kRunAsStoreUser}});
  }
  const std::string no_kill = CheckKillIsSafe(machine.pod, name, disposable).error_or("");
  // These are known before a container is added to the pod, which cannot be undone.
  const Status deletion = CheckDeletionIsSafe(machine.pod, name, disposable);
  if (PodPart(machine.running, "pod/needs/deletion") == true && !deletion) {
    risks->push_back({kOfDeletions, SafetyAnswer::Yes(deletion.error()), {}});
  }
  if (PodPart(machine.running, "pod/needs/kill") == true && !no_kill.empty()) {
    risks->push_back({kOfKills, SafetyAnswer::Yes(no_kill), {}});
  }
  if (container.contains("livenessProbe") && !no_kill.empty()) {
    risks->push_back({"fault pause",
                      SafetyAnswer::CannotTell("the container has a livenessProbe"),
                      {"a pause makes the kubelet end the container", "", no_kill,
                       "keep pauses shorter than the probe allows"}});
  }
}

}  // namespace

std::string UrlOfStatefulSet(const Json& pod) {
  for (const Json& owner : PodPart(pod, "metadata/ownerReferences")) {
    if (PodPart(owner, "controller") != true || PodText(owner, "kind") != "StatefulSet") continue;
    return Format("/apis/{}/namespaces/{}/statefulsets/{}", PodText(owner, "apiVersion"),
                  PodText(pod, "metadata/namespace"), PodText(owner, "name"));
  }
  return "";
}

FaultRisk RiskOfSuccessor(const Json& pod, const std::string& set, const std::string& error) {
  FaultRisk risk = {
      .faults = kOfDeletions,
      .harm = SafetyAnswer::No(),
      .question = {.whether = "a deleted pod comes back as it was",
                   .why = "",
                   .risk = "if the StatefulSet has a pending update, a deletion upgrades the store",
                   .remedy = kMayReadSets}};
  if (!error.empty()) return RiskOfFailedLook(risk, error);
  const Json object = TryParseJson(set);
  if (PodText(object, "status/updateRevision").empty()) {
    return RiskOfFailedLook(risk, kUnreadableSet);
  }
  risk.harm = SuccessorDiffers(pod, object);
  return risk;
}

std::vector<FaultRisk> RisksOfPods(const ClusterFile& file) {
  struct SeenSet {
    std::string text, error, revision;
  };
  std::map<std::string, SeenSet> sets;  // by the URL
  std::vector<FaultRisk> risks;
  for (size_t i = 0; i < file.machines.size(); ++i) {
    const Machine& machine = file.machines[i];
    const size_t first = risks.size();
    AddRisksOfPod(machine, &risks);
    const std::string url = UrlOfStatefulSet(machine.pod);
    if (PodPart(machine.running, "pod/needs/deletion") == true && !url.empty()) {
      const std::string revision = PodText(machine.pod, kRevisionLabel);
      const auto [entry, is_new] = sets.try_emplace(url, SeenSet{"", "", revision});
      SeenSet& set = entry->second;
      try {
        if (is_new) set.text = KubectlNow(machine.engine, {"get", "--raw", url});
      } catch (const std::runtime_error& error) {
        set.error = error.what();
      }
      risks.push_back(RiskOfSuccessor(machine.pod, set.text, set.error));
      if (!set.error.empty() && revision != set.revision) {
        risks.back().harm =
            SafetyAnswer::Yes(Format("the pods have different revisions, so a deletion may upgrade "
                                     "the store. Finish the rollout, or {}",
                                     kMayReadSets));
      }
      risks.push_back(RiskOfOrder(machine.pod, TryParseJson(set.text), set.error));
    }
    for (size_t j = first; j < risks.size(); ++j) risks[j].machine = i;
  }
  return risks;
}

}  // namespace cleave
