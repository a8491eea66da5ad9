// What follows each start of a server. It goes on in the background, because nobody waits for a
// node that a fault has started again.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

class AfterStart {
 public:
  /// Returns why it has failed, or "". It must not use its owner once it has been suspended.
  using Step = std::function<asio::awaitable<std::string>()>;

  AfterStart() = default;
  AfterStart(const AfterStart&) = delete;
  AfterStart& operator=(const AfterStart&) = delete;
  ~AfterStart();

  /// Repeats each step until it succeeds, for as long as the node's server runs.
  void Begin(const asio::any_io_executor& executor, const Node& node, std::vector<Step> steps);
  /// Cancels the steps of the node's last start. It is not Done until those of the next one are.
  void End(const Node& node);

  bool Done(const Node& node) const;
  /// Why the present step has failed the last time; "" if it has not.
  std::string Failure(const Node& node) const;

 private:
  struct Course {
    bool done = false, over = false;
    std::string failure;
    asio::cancellation_signal cancel;
  };

  static asio::awaitable<void> Follow(std::shared_ptr<Course> course, const Node& node,
                                      std::vector<Step> steps);

  std::map<std::string, std::shared_ptr<Course>> courses_;  // by node
};

}  // namespace cleave
