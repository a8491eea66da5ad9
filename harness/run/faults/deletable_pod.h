// What the fault delete-pod needs of a node. Only the nodes of a Kubernetes cluster offer it.
#pragma once

#include <chrono>

#include "harness/base/json.h"
#include "harness/run/asio.h"
#include "harness/run/cluster.h"

namespace cleave {

/// FaultInfo::needs of such a fault, and why it is impossible elsewhere.
inline constexpr const char* kNeedsPods = "pods";
inline constexpr const char* kWhyNoPods = "it needs a --cluster file with \"kubernetes\"";

/// For a pod to end, or to be scheduled and get its volumes; and the kubelet's longest back-off.
inline constexpr std::chrono::seconds kPodTime{180}, kLongestBackOff{300};

class DeletablePod {
 public:
  virtual ~DeletablePod() = default;
  /// "name", "uid" and "address" of the pod that is this node now; null while there is none.
  virtual Json Pod() const = 0;
  /// Deletes that pod with its own grace period, and waits a while until it is gone. Node::Start
  /// waits for its successor.
  virtual asio::awaitable<void> DeletePod() = 0;
};

/// How much longer than usual a step of a fault may take, because it waits for Kubernetes.
inline std::chrono::nanoseconds ExtraTimeForPods(const Cluster& cluster) {
  for (const auto& node : cluster.nodes()) {
    if (dynamic_cast<const DeletablePod*>(node.get()) != nullptr) return kPodTime + kLongestBackOff;
  }
  return {};
}

}  // namespace cleave
