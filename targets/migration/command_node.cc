// See command_node.h.
#include "targets/migration/command_node.h"

#include "harness/run/asio.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

constexpr auto kPoll = 5ms;
/// Before a service that ended by itself starts again.
constexpr auto kServicePause = 200ms;
constexpr auto kServiceGrace = 2'000ms;

Program DoNothing() {
  Program program;
  program.argv = {"/bin/sleep", "infinity"};
  return program;
}

}  // namespace

bool WasKilled(const Node& node) { return node.Exit().signal == SIGKILL; }

asio::awaitable<void> CommandNode::Start() {
  if (node_.Running()) co_return;
  Program program = next_ ? next_() : DoNothing();
  program.server = false;
  co_await node_.Start(program);
}

asio::awaitable<void> CommandNode::Replace(NextProgram next) {
  while (!node_.Running()) co_await Sleep(kPoll);  // a fault has killed it, and will heal
  next_ = std::move(next);
  co_await node_.Kill();
  co_await Start();
}

asio::awaitable<ServerExit> CommandNode::Run(NextProgram next,
                                             std::function<asio::awaitable<void>()> look) {
  try {
    co_await Replace(std::move(next));
    while (node_.Running() || WasKilled(node_)) {
      co_await look();
      co_await Sleep(kPoll);
    }
    co_await look();
  } catch (...) {
    next_ = nullptr;  // It refers to the caller's variables.
    throw;
  }
  const ServerExit ending = node_.Exit();
  next_ = nullptr;
  co_await Start();
  co_return ending;
}

asio::awaitable<void> CommandNode::Supervise() {
  while (next_) {
    co_await Sleep(kPoll);
    if (!next_ || node_.Running() || WasKilled(node_)) continue;
    co_await Sleep(kServicePause);
    co_await Start();
  }
}

asio::awaitable<void> CommandNode::EndService() {
  next_ = nullptr;
  if (!node_.Running()) co_return;
  co_await node_.Stop(kServiceGrace);
  co_await Start();
}

}  // namespace cleave
