// What the fault delete-pod needs of a node. Only the nodes of a Kubernetes cluster offer it.
#pragma once

#include <string>

#include "harness/base/json.h"
#include "harness/run/asio.h"

namespace cleave {

/// FaultInfo::needs of such a fault, and why it is impossible elsewhere.
inline constexpr const char* kNeedsPods = "pods";
inline constexpr const char* kWhyNoPods = "it needs a --cluster file with \"kubernetes\"";

class DeletablePod {
 public:
  virtual ~DeletablePod() = default;
  /// "name", "uid" and "address" of the pod that is this node now; null while there is none.
  virtual Json Pod() const = 0;
  /// Deletes that pod with its own grace period, and waits a while until it is gone. Node::Start
  /// waits for its successor.
  virtual asio::awaitable<void> DeletePod() = 0;
};

}  // namespace cleave
