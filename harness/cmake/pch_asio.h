// Precompiled for files with coroutines: pch_core.h and Asio.
#pragma once

#include "harness/cmake/pch_core.h"
#include "harness/run/asio.h"

#ifdef __clang__  // see pch_templates.h
namespace cleave::precompiled {

template <typename T>
asio::awaitable<T> UseCoroutine(asio::awaitable<T> work) {
  co_return co_await std::move(work);
}

inline asio::awaitable<void> UseCommonCoroutines() {
  asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::milliseconds(1));
  co_await timer.async_wait(asio::use_awaitable);
  co_await timer.async_wait(kAwaitTuple);
  co_await UseCoroutine<Json>({});
  co_await UseCoroutine<bool>({});
  co_await UseCoroutine<std::string>({});
}

}  // namespace cleave::precompiled
#endif
