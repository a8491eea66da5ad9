// Runs the user's kubectl. A pod's Machine::engine has its words, with the context and namespace.
#pragma once

#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/json.h"
#include "harness/base/scoped_fd.h"
#include "harness/run/asio.h"

namespace cleave {

class Channel;

/// kubectl has failed. The text is its own.
class KubectlError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Returns its standard output. It fails after a time, or once `give_up` returns true.
asio::awaitable<std::string> Kubectl(std::vector<std::string> kubectl,
                                     std::vector<std::string> arguments, std::string input = "",
                                     std::function<bool()> give_up = nullptr);
/// The same outside a coroutine.
std::string KubectlNow(const std::vector<std::string>& kubectl, std::vector<std::string> arguments);

/// The URL for `kubectl get --raw`.
inline std::string WatchOfPod(const std::string& space, const std::string& pod) {
  return Format("/api/v1/namespaces/{}/pods?watch=1&fieldSelector=metadata.name%3D{}", space, pod);
}

/// Hears of every change of the pod with this name, and first of its present state. Its kubectl
/// ends with this object, and with this process, also after SIGKILL.
class PodWatch {
 public:
  /// `take` gets null if the pod was deleted.
  PodWatch(asio::io_context& io, std::vector<std::string> kubectl, const std::string& space,
           const std::string& pod, std::function<void(Json)> take);
  ~PodWatch();
  PodWatch(const PodWatch&) = delete;
  PodWatch& operator=(const PodWatch&) = delete;

  /// An API server ends each watch after some time.
  bool ended() const { return ended_; }
  /// What kubectl has complained of.
  std::string Errors() const;

 private:
  ScopedFd errors_;
  std::unique_ptr<PipedProcess> process_;
  std::shared_ptr<Channel> channel_;
  bool ended_ = false;
};

}  // namespace cleave
