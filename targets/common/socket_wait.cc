// See socket_wait.h.
#include "targets/common/socket_wait.h"

#include <fcntl.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <cerrno>
#include <system_error>

#include "harness/base/scoped_fd.h"

namespace cleave {

WatchedSocket Watch(const asio::any_io_executor& executor, int socket) {
  const int fd = fcntl(socket, F_DUPFD_CLOEXEC, 0);
  if (fd < 0) throw std::system_error(errno, std::generic_category(), "duplicating a socket");
  return std::make_shared<asio::posix::stream_descriptor>(executor, fd);
}

asio::awaitable<void> WaitUntil(WatchedSocket socket,
                                asio::posix::stream_descriptor::wait_type type,
                                std::optional<std::chrono::steady_clock::time_point> deadline) {
  auto passed = std::make_shared<bool>(false);
  std::optional<asio::steady_timer> timer;
  if (deadline) {
    // The handler may run after the waiting coroutine has ended, so it owns what it uses.
    timer.emplace(socket->get_executor(), *deadline);
    timer->async_wait(
        [passed, weak = std::weak_ptr(socket)](const boost::system::error_code& error) {
          const auto waited = weak.lock();
          if (error || !waited) return;
          *passed = true;
          boost::system::error_code ignored;
          waited->cancel(ignored);
        });
  }
  auto [error] = co_await socket->async_wait(type, kAwaitTuple);
  if (*passed) throw StoreError("timeout", "no answer in time");
  if (error) throw boost::system::system_error(error);
}

SideThread StartSideThread(const asio::any_io_executor& executor, std::function<void()> work) {
  ScopedFd event(Checked(eventfd(0, EFD_CLOEXEC), "eventfd"));
  WatchedSocket done = Watch(executor, event.get());
  return {std::move(done), std::thread([event = std::move(event), work = std::move(work)] {
            work();
            eventfd_write(event.get(), 1);
          })};
}

bool IsSilent(int socket) {
  char byte;
  const ssize_t n = recv(socket, &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  return n < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
}

}  // namespace cleave
