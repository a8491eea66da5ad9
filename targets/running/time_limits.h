// Waiting with a limit, for the steps that RunningStore takes in somebody else's store.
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

/// Pauses, because somebody else's server must not be flooded with logins.
asio::awaitable<void> SpareTheStore(
    std::chrono::milliseconds time = std::chrono::milliseconds(100));

}  // namespace cleave
