// A node that may come back from a restart at another address or port, as a container does.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace cleave {

/// Where clients reach a node.
struct NodeEnd {
  std::string host = {};
  uint16_t port = 0;
  bool vacant = false;  // the node is down, and somebody else may get this end meanwhile
  bool operator==(const NodeEnd&) const = default;
};

/// A second base class of such a Node.
class MovingNode {
 public:
  virtual ~MovingNode() = default;
  /// What has become of an end since the run began. It is unchanged if it was not this node's.
  virtual NodeEnd EndNow(const NodeEnd& first) const = 0;
  /// Calls the function, as long as it exists, whenever EndNow may have changed.
  void OnMove(std::weak_ptr<std::function<void()>> follow) { follow_ = std::move(follow); }

 protected:
  void MayHaveMoved() const {
    if (const auto follow = follow_.lock()) (*follow)();
  }

 private:
  std::weak_ptr<std::function<void()>> follow_;
};

}  // namespace cleave
