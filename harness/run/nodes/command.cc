// The output goes to a file in memory. So a command with much output never blocks on a full pipe.
#include "harness/run/nodes/command.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <memory>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

std::string Beginning(int file, size_t most) {
  struct stat facts = {};
  Checked(fstat(file, &facts), "fstat");
  std::string text(std::min(most, static_cast<size_t>(facts.st_size)), '\0');
  const ssize_t size = pread(file, text.data(), text.size(), 0);
  text.resize(size > 0 ? size : 0);
  return text;
}

}  // namespace

asio::awaitable<void> AwaitExit(const ChildProcess& process, std::chrono::milliseconds limit) {
  const auto executor = co_await asio::this_coro::executor;
  const int pidfd = static_cast<int>(syscall(SYS_pidfd_open, process.pid(), 0));
  const auto end =
      std::make_shared<asio::posix::stream_descriptor>(executor, Checked(pidfd, "pidfd_open"));
  asio::steady_timer timer(executor, limit);
  const auto late = std::make_shared<bool>(false);
  // The handler may run after this coroutine has ended.
  timer.async_wait([weak = std::weak_ptr(end), late](boost::system::error_code error) {
    const auto waited = weak.lock();
    if (error || !waited) return;
    *late = true;
    waited->cancel();
  });
  while (process.Running() && !*late) {
    auto [error] = co_await end->async_wait(asio::posix::stream_descriptor::wait_read, kAwaitTuple);
    if (error && !*late) throw boost::system::system_error(error);
  }
}

asio::awaitable<CommandResult> RunCommand(ChildOptions options, std::chrono::milliseconds limit,
                                          size_t most_output) {
  const ScopedFd input(Checked(open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null"));
  const ScopedFd output(Checked(memfd_create("output", MFD_CLOEXEC), "memfd_create"));
  options.in = input.get();
  options.out = options.error = output.get();
  ChildProcess process(options);
  co_await AwaitExit(process, limit);
  CommandResult result;
  const bool in_time = !process.Running();
  result.ending = process.End();
  if (!in_time) result.ending = "did not end within " + std::to_string(limit.count()) + " ms";
  result.late = !in_time;
  if (in_time) result.exit_code = process.exit_code();
  result.succeeded = in_time && process.succeeded();
  result.output = Beginning(output.get(), most_output);
  co_return result;
}

}  // namespace cleave
