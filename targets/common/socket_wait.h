// What clients need of the sockets that their libraries read and write.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <thread>

#include "harness/run/client.h"

namespace cleave {

using WatchedSocket = std::shared_ptr<asio::posix::stream_descriptor>;

/// Duplicates a library's socket to wait for it, because the library closes its own.
WatchedSocket Watch(const asio::any_io_executor& executor, int socket);

/// Waits until the socket is ready. Throws StoreError "timeout" when the deadline has passed, and
/// boost::system::system_error with operation_aborted when the coroutine is cancelled.
asio::awaitable<void> WaitUntil(WatchedSocket socket,
                                asio::posix::stream_descriptor::wait_type type,
                                std::optional<std::chrono::steady_clock::time_point> deadline);

/// For a call of a library that blocks. The owner joins or detaches the thread.
struct SideThread {
  WatchedSocket done;  // becomes readable when the work has ended
  std::thread thread;
};
SideThread StartSideThread(const asio::any_io_executor& executor, std::function<void()> work);

/// Whether a connection without an open request can carry one: the server did not close it, and no
/// unread bytes are left.
bool IsSilent(int socket);

}  // namespace cleave
