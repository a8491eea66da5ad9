// A time limit for a coroutine.
#pragma once

#include <chrono>

#include "harness/run/asio.h"

namespace cleave {

/// Cancels `work` after `limit`, and then throws the StoreError "timeout".
asio::awaitable<void> FinishWithin(std::chrono::nanoseconds limit, asio::awaitable<void> work);

template <class T>
asio::awaitable<void> KeepResult(asio::awaitable<T> work, T* result) {
  *result = co_await std::move(work);
}

}  // namespace cleave
