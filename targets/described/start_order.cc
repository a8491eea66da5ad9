// A server may open its ports one by one, and the next node may need the last of them. So a node
// listens once it has all of its "ports", or has had some other port for a while.
#include "targets/described/start_order.h"

#include <algorithm>
#include <cstdio>

#include "harness/base/format.h"
#include "harness/run/nodes/listeners.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

constexpr std::chrono::milliseconds kTurnPoll{25};
constexpr std::chrono::seconds kTimeForOtherPorts{5}, kTurnNotice{5}, kUsualTurnLimit{120};

bool HasAllPorts(const UserDescription& description, size_t index,
                 const std::set<NodeListener>& listeners) {
  return std::ranges::all_of(description.ports, [&](const auto& port) {
    const int number = description.PortOf(port.first, index);
    return std::ranges::contains(listeners, number, &NodeListener::port);
  });
}

std::string WhyTurnStays(const Node& node) {
  return Format("\"start_in_order\" waits for {}, which {}. {}", node.name(),
                ListenersInWords(node), EndOfNewestLog(node));
}

}  // namespace

asio::awaitable<bool> StartOrder::AwaitTurn(size_t index) const {
  while (turn_ < index && !failed_) co_await Sleep(kTurnPoll);
  co_return !failed_;
}

asio::awaitable<void> StartOrder::PassTurn(const UserDescription& description, const Node& node) {
  using std::chrono::steady_clock;
  const auto executor = co_await asio::this_coro::executor;
  // A run looks for signals only after all starts have returned.
  asio::signal_set signals(executor, SIGINT, SIGTERM);
  const auto interrupted = std::make_shared<bool>(false);
  signals.async_wait([interrupted](boost::system::error_code, int) { *interrupted = true; });

  std::chrono::nanoseconds limit(description.start_timeout);
  if (limit.count() == 0) limit = kUsualTurnLimit;
  const std::chrono::nanoseconds lead(turn_ == 0 ? description.start_in_order.value_or(0) : 0);
  const auto began = steady_clock::now(), never = steady_clock::time_point::max();
  auto due = never, notice = began + kTurnNotice;
  for (auto now = began; now < due; now = steady_clock::now()) {
    if (*interrupted)
      throw std::runtime_error(Format("interrupted at the start of {}", node.name()));
    if (!node.Running()) throw std::runtime_error(Format("node {}", DescribeNode(node)));
    if (const auto listeners = ListenersOf(node); !listeners.empty()) {
      const bool all = HasAllPorts(description, turn_, listeners);
      due = std::min(due, (all ? now : now + kTimeForOtherPorts) + lead);
    } else if (now - began > limit) {
      throw std::runtime_error(Format("\"start_timeout\" is over, and {}", WhyTurnStays(node)));
    } else if (now > notice) {
      std::fprintf(stderr, "cleave: %s\n", WhyTurnStays(node).c_str());
      notice = never;
    }
    co_await Sleep(kTurnPoll);
  }
  ++turn_;
}

}  // namespace cleave
