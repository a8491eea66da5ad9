// Lets a coroutine wait for a time.
#pragma once

#include <chrono>

#include "harness/run/asio.h"

namespace cleave {

/// Throws operation_aborted if the coroutine is cancelled meanwhile.
inline asio::awaitable<void> Sleep(std::chrono::steady_clock::duration time) {
  asio::steady_timer timer(co_await asio::this_coro::executor, time);
  co_await timer.async_wait(asio::use_awaitable);
}

}  // namespace cleave
