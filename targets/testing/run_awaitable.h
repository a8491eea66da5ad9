// Runs one coroutine or one operation to its end, for tests.
#pragma once

#include <chrono>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "harness/run/clients/answers.h"

namespace cleave {

/// Runs `io` until `task` is done. Rethrows the task's exception, and throws std::runtime_error
/// after `limit`.
template <class T>
T RunAwaitable(asio::io_context& io, asio::awaitable<T> task,
               std::chrono::seconds limit = std::chrono::seconds(60)) {
  std::optional<T> result;
  std::exception_ptr error;
  bool done = false;
  asio::co_spawn(io, std::move(task), [&](std::exception_ptr e, T value) {
    error = e;
    result = std::move(value);
    done = true;
  });
  const auto deadline = std::chrono::steady_clock::now() + limit;
  io.restart();
  while (!done && std::chrono::steady_clock::now() < deadline) {
    io.run_one_for(std::chrono::seconds(1));
  }
  if (!done) throw std::runtime_error("the coroutine did not end in time");
  if (error) std::rethrow_exception(error);
  return std::move(*result);
}

inline void RunAwaitable(asio::io_context& io, asio::awaitable<void> task,
                         std::chrono::seconds limit = std::chrono::seconds(60)) {
  auto wrapped = [](asio::awaitable<void> inner) -> asio::awaitable<bool> {
    co_await std::move(inner);
    co_return true;
  };
  RunAwaitable<bool>(io, wrapped(std::move(task)), limit);
}

/// Invokes an operation on a client. Returns what the runner would record.
inline Completion RunOperation(asio::io_context& io, Client& client, const std::string& f,
                               const Json& value = nullptr, const Json& key = nullptr,
                               std::chrono::nanoseconds deadline = {}) {
  Invocation invocation;
  invocation.f = f;
  invocation.value = value;
  invocation.key = key;
  invocation.deadline = deadline.count();
  Completion completion;
  try {
    completion = RunAwaitable(io, client.Invoke(invocation));
  } catch (const StoreError&) {
    completion = Thrown(std::current_exception());
  }
  return Decide(f, value, std::move(completion));
}

}  // namespace cleave
