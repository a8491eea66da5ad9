// See pod_object.h.
#include "harness/cluster/remote/kubernetes/pod_object.h"

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

const Json kNoPodPart;

struct WritableMount {
  std::string path, kind;  // kind: "emptyDir", "persistentVolumeClaim", …
};

bool IsGivenUp(const std::string& path, const std::vector<std::string>& disposable) {
  return std::ranges::any_of(disposable, [&](const auto& folder) { return LiesIn(path, folder); });
}

std::vector<WritableMount> WritableMounts(const Json& pod, const std::string& container) {
  std::vector<WritableMount> mounts;
  const Json& spec = NamedPart(PodPart(pod, "spec/containers"), container);
  for (const Json& mount : PodPart(spec, "volumeMounts")) {
    if (PodPart(mount, "readOnly") == true) continue;
    WritableMount found = {PodText(mount, "mountPath"), "emptyDir"};
    const Json& volume = NamedPart(PodPart(pod, "spec/volumes"), PodText(mount, "name"));
    for (const auto& member : volume.items()) {
      if (member.key() != "name") found.kind = member.key();
    }
    const auto is = [&](const char* kind) { return found.kind == kind; };
    if (is("configMap") || is("secret") || is("projected") || is("downwardAPI") || is("image")) {
      continue;
    }
    mounts.push_back(found);
  }
  return mounts;
}

/// The volumes that may hold the store's data.
std::vector<WritableMount> DataMounts(const Json& pod, const std::string& container) {
  std::vector<WritableMount> mounts = WritableMounts(pod, container);
  std::erase_if(mounts, [](const WritableMount& mount) {
    return mount.kind == "emptyDir" && LiesInScratchFolder(mount.path);
  });
  return mounts;
}

bool OutlivesPod(const std::string& kind) {
  return kind == "persistentVolumeClaim" || kind == "nfs";
}

std::string HowToGiveUp(const std::string& path) {
  return R"(, or add "running": {"disposable": [")" + path + "\"]} to the cluster file";
}

}  // namespace

const Json& PodPart(const Json& json, std::string_view path) {
  const size_t slash = path.find('/');
  const auto member = json.find(std::string(path.substr(0, slash)));
  if (member == json.end()) return kNoPodPart;
  return slash == std::string_view::npos ? *member : PodPart(*member, path.substr(slash + 1));
}

std::string PodText(const Json& json, std::string_view path) {
  const Json& text = PodPart(json, path);
  return text.is_string() ? text.get<std::string>() : "";
}

const Json& NamedPart(const Json& list, const std::string& name) {
  for (const Json& each : list) {
    if (PodText(each, "name") == name) return each;
  }
  return kNoPodPart;
}

bool IsBeingDeleted(const Json& pod) { return !PodText(pod, "metadata/deletionTimestamp").empty(); }

std::string RunningContainerId(const Json& pod, const std::string& container) {
  const Json& status = NamedPart(PodPart(pod, "status/containerStatuses"), container);
  if (IsBeingDeleted(pod) || PodPart(status, "state/running").is_null()) return "";
  const std::string id = PodText(status, "containerID");  // "containerd://…"
  return id.substr(id.rfind('/') + 1);
}

const Json& StateOfEphemeral(const Json& pod, const std::string& name) {
  return PodPart(NamedPart(PodPart(pod, "status/ephemeralContainerStatuses"), name), "state");
}

std::string WhyContainerIsDown(const Json& pod, const std::string& container) {
  if (pod.is_null()) return "was deleted, and has no successor yet";
  if (IsBeingDeleted(pod)) return "is being deleted";
  if (!RunningContainerId(pod, container).empty()) return "";
  const Json& status = NamedPart(PodPart(pod, "status/containerStatuses"), container);
  const Json* told = &PodPart(status, "state/waiting");
  if (told->is_null()) told = &PodPart(status, "state/terminated");
  for (const Json& condition : PodPart(pod, "status/conditions")) {
    if (told->is_null() && PodText(condition, "status") == "False") told = &condition;
  }
  std::string words = PodText(*told, "reason");
  const std::string message = PodText(*told, "message");
  if (words.empty()) words = PodText(pod, "status/phase");
  if (!message.empty()) words += ": " + message.substr(0, message.find(" restarting failed"));
  return Format("waits for Kubernetes ({})", words);
}

std::string StoreContainer(const Json& pod, const std::string& named) {
  std::vector<std::string> names;
  for (const Json& each : PodPart(pod, "spec/containers")) names.push_back(PodText(each, "name"));
  std::string name = named;
  if (name.empty() && names.size() == 1) name = names[0];
  const Json& notes = PodPart(pod, "metadata/annotations");
  if (name.empty() && notes.is_object()) {
    name = notes.value("kubectl.kubernetes.io/default-container", "");
  }
  if (std::ranges::contains(names, name)) return name;
  throw UsageError(Format("the pod {} has the containers {}: name the store's as \"container\"",
                          PodText(pod, "metadata/name"), Join(names)));
}

Status CheckKillIsSafe(const Json& pod, const std::string& container,
                       const std::vector<std::string>& disposable) {
  const Json& spec = NamedPart(PodPart(pod, "spec/containers"), container);
  if (PodText(pod, "spec/restartPolicy") == "Never" || PodText(spec, "restartPolicy") == "Never") {
    return std::unexpected("its restartPolicy is Never, so the kubelet would not start it again");
  }
  // Unlike Docker, the kubelet makes a new container for each start.
  if (!DataMounts(pod, container).empty() || IsGivenUp("/", disposable)) return {};
  return std::unexpected(Format(
      "it has no volume for data, and a restart erases a container's own files. Give it one{}",
      HowToGiveUp("/")));
}

Status CheckDeletionIsSafe(const Json& pod, const std::string& container,
                           const std::vector<std::string>& disposable) {
  std::string owner;
  for (const Json& each : PodPart(pod, "metadata/ownerReferences")) {
    if (PodPart(each, "controller") == true) owner = PodText(each, "kind");
  }
  if (owner.empty()) return std::unexpected("nothing owns it, so nothing would replace it");
  // Nobody can tell what an operator does. A ReplicaSet runs two servers on one volume for a while.
  if (owner != "StatefulSet") {
    return std::unexpected(
        Format("it belongs to a {}, and only a StatefulSet is known to give a successor the same "
               "name and data. If you know that it does, use --nemesis command --fault-inject "
               "'kubectl delete pod …'",
               owner));
  }
  const std::vector<WritableMount> mounts = DataMounts(pod, container);
  for (const WritableMount& mount : mounts) {
    if (OutlivesPod(mount.kind) || IsGivenUp(mount.path, disposable)) continue;
    return std::unexpected(
        Format("its successor may lack {}, which is a volume of the kind {}. Use a "
               "PersistentVolumeClaim{}",
               mount.path, mount.kind, HowToGiveUp(mount.path)));
  }
  if (!mounts.empty() || IsGivenUp("/", disposable)) return {};
  return std::unexpected(
      Format("its successor would be empty. Give it a PersistentVolumeClaim{}", HowToGiveUp("/")));
}

std::vector<std::string> PathsOfVolumes(const Json& pod, const std::string& container) {
  std::vector<std::string> paths;
  for (const WritableMount& mount : WritableMounts(pod, container)) paths.push_back(mount.path);
  return paths;
}

SafetyAnswer LosesFiles(const Json& pod, const std::string& container,
                        const std::vector<std::string>& disposable, const Json& files,
                        bool deletion) {
  const std::vector<WritableMount> mounts = WritableMounts(pod, container);
  const auto kept = [&](const std::string& path) {
    WritableMount nearest;
    for (const WritableMount& mount : mounts) {
      if (LiesIn(path, mount.path) && mount.path > nearest.path) nearest = mount;
    }
    return !nearest.path.empty() && (!deletion || OutlivesPod(nearest.kind));
  };
  // The first kind of file that the store has decides. Those that may mislead come late.
  struct Sign {
    const char* how;
    bool kept, also_scratch;
  };
  constexpr Sign kSigns[] = {{"open", false, false},  {"open", true, false},
                             {"open", false, true},   {"open", true, true},
                             {"cwd", true, true},     {"changed", false, true},
                             {"changed", true, true}, {"log", true, false},
                             {"log", false, false},   {"log", true, true}};
  for (const Sign& sign : kSigns) {
    for (const Json& file : files) {
      const std::string path = PodText(file, "path");
      if (PodText(file, "how") != sign.how) continue;
      if (!sign.also_scratch && LiesInScratchFolder(path)) continue;
      if (IsGivenUp(path, disposable) || kept(path) != sign.kept) continue;
      if (sign.kept) return SafetyAnswer::No();
      return SafetyAnswer::Yes(Format(
          "the store writes {}, which {} would erase. Keep it on a {}{}", path,
          deletion ? "a deletion" : "a restart", deletion ? "PersistentVolumeClaim" : "volume",
          HowToGiveUp(path.substr(0, std::max<size_t>(1, path.rfind('/'))))));
    }
  }
  const auto given_up = [&](const Json& file) {
    return IsGivenUp(PodText(file, "path"), disposable);
  };
  if (std::any_of(files.begin(), files.end(), given_up)) return SafetyAnswer::No();
  return SafetyAnswer::CannotTell("the store has no file open, and has changed none on a volume");
}

}  // namespace cleave
