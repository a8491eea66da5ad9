// delete-pod: deletes the pods of chosen nodes, as a drain or a rollout does. Kubernetes makes new
// ones, so healing only waits for them. The evidence is each pod's uid before and after.
#include <map>

#include "harness/base/format.h"
#include "harness/run/faults/deletable_pod.h"
#include "nemesis/choice.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

DeletablePod& PodOfNode(Node& node) {
  auto* const pod = dynamic_cast<DeletablePod*>(&node);
  if (pod == nullptr) throw FaultError(Format("{} is no pod", node.name()));
  return *pod;
}

class PodDeletion : public Fault {
 public:
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    return ChooseNodes(context, std::move(parameters));
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    names_ = parameters.at("nodes").get<std::vector<std::string>>();
    before_.clear();
    injected_ = true;
    for (const std::string& name : names_) {
      before_[name] = PodOfNode(FindNode(context.cluster, name)).Pod();
    }
    return ForNamedNodes(context.cluster, names_,
                         [](Node& node) { return PodOfNode(node).DeletePod(); });
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    injected_ = false;
    return ForNamedNodes(context.cluster, names_,
                         [&context](Node& node) { return context.target.Start(node); });
  }

  asio::awaitable<Evidence> Observe(FaultContext& context) override {
    co_return Seen(context.cluster);
  }

 private:
  Evidence Seen(const Cluster& cluster) const {
    Json deleted = Json::object(), successors = Json::object(), down = Json::object();
    bool gone = true;
    for (const auto& [name, before] : before_) {
      Node& node = FindNode(cluster, name);
      const Json now = PodOfNode(node).Pod();
      const bool same = !before.is_null() && !now.is_null() && now.at("uid") == before.at("uid");
      gone = gone && !same;
      if (!before.is_null()) deleted[name] = before;
      if (!now.is_null() && !same) successors[name] = now;
      if (!node.Running()) down[name] = node.ExitDescription();
    }
    if (injected_) {
      return {{"deleted", deleted}, {"gone", gone}, {"effective", gone && !deleted.empty()}};
    }
    Evidence evidence = {{"successors", successors}, {"healed", down.empty()}};
    if (!down.empty()) evidence["down"] = down;
    return evidence;
  }

  std::vector<std::string> names_;
  std::map<std::string, Json> before_;
  bool injected_ = false;
};

}  // namespace

std::unique_ptr<Fault> MakeDeletePod() { return std::make_unique<PodDeletion>(); }

}  // namespace cleave
