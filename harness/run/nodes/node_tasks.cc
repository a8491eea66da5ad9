// Does the tasks of on_node.h on this machine: in the controller for a local node, and in the agent
// for a remote one.
#include <sys/eventfd.h>

#include <cstdlib>
#include <thread>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/command.h"
#include "harness/run/nodes/file_tasks.h"
#include "harness/run/nodes/forget_connections.h"
#include "harness/run/nodes/work_aside.h"

namespace cleave {
namespace {

asio::awaitable<Json> DoCommandTask(Json task) {
  ChildOptions options = {};
  task.at("argv").get_to(options.argv);
  task.at("environment").get_to(options.environment);
  options.directory = task.at("path").get<std::string>();
  const std::chrono::milliseconds limit(task.at("ms").get<int64_t>());
  const size_t most_output = task.value("most-output", kUsualOutput);
  const CommandResult ran = co_await RunCommand(options, limit, most_output);
  Json result = {{"succeeded", ran.succeeded}, {"ending", ran.ending}, {"output", ran.output}};
  co_return result;
}

Json DoPowerTask(Node& node, const Json& task) {
  const LostData lost =
      node.LosePower({task.at("torn"), task.at("seed"), task.at("strict"), task.at("zeros")});
  return {{"bytes", lost.bytes},
          {"files", lost.files},
          {"names", lost.names},
          {"destroyed", lost.destroyed}};
}

Json DoClockTask(Node& node, const Json& task) {
  const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
  node.SetClock({now.count(), task.at("offset"), task.at("drift"), task.at("period")});
  return now.count();
}

Json DoVariableTask(const Json& task) {
  const char* value = std::getenv(task.at("name").get<std::string>().c_str());
  return value == nullptr ? "" : value;
}

Json DoPortTask(const Node& node, const Json& task) {
  const asio::ip::tcp::endpoint end(asio::ip::make_address(node.address()),
                                    task.at("port").get<uint16_t>());
  const ScopedFd trial(socket(end.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;  // The connections of an earlier run may linger.
  setsockopt(trial.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(trial.get(), end.data(), end.size()) == 0 || errno != EADDRINUSE) return nullptr;
  throw std::runtime_error(
      Format("another program listens on port {}; stop it, or test it with \"running\" in the "
             "cluster file",
             end.port()));
}

}  // namespace

/// The thread uses only this frame, and is joined with it.
asio::awaitable<Json> WorkAside(std::function<Json()> work) {
  const auto executor = co_await asio::this_coro::executor;
  const int fd = Checked(eventfd(0, EFD_CLOEXEC), "eventfd");
  asio::posix::stream_descriptor done(executor, fd);
  Json result;
  std::exception_ptr error;
  std::jthread thread([&] {
    try {
      result = work();
    } catch (...) {
      error = std::current_exception();
    }
    eventfd_write(fd, 1);
  });
  eventfd_t count = 0;
  co_await done.async_read_some(asio::buffer(&count, sizeof count), asio::use_awaitable);
  thread.join();
  if (error) std::rethrow_exception(error);
  co_return result;
}

asio::awaitable<void> Node::Settle() { co_return; }

asio::awaitable<void> Network::Settle() { co_return; }

asio::awaitable<Json> Node::Perform(Json task) {
  const std::string what = task.at("do");
  if (what == "lose-power") co_return DoPowerTask(*this, task);
  if (what == kForgetConnectionsTask) co_return ForgetConnections(*this, task.at("peers"));
  if (what == "struck-calls") co_return StruckCalls(task.at("kind").get<DiskTrouble::Kind>());
  if (what == "shift-clock") co_return DoClockTask(*this, task);
  if (what == "free-port") co_return DoPortTask(*this, task);
  if (what == "variable") co_return DoVariableTask(task);
  if (what == "run") co_return co_await DoCommandTask(std::move(task));
  const OwnFolders own = {data_directory(), site().scratch};
  const std::function<Json()> work = [own, task = std::move(task)] {
    return DoFileTask(own, task);
  };
  Json result = co_await WorkAside(work);
  if (result.contains("synced")) {
    if (result["synced"] == false) SyncDisk();
    result.erase("synced");
  }
  co_return result;
}

}  // namespace cleave
