// Starts a coroutine that nobody waits for. Asio's own way, `detached`, drops the exception that
// ends the coroutine, so a watch or a fault could stop without a word.
#pragma once

#include <cstdio>
#include <functional>
#include <string>

#include "harness/base/format.h"
#include "harness/run/asio.h"

namespace cleave {

/// Gets "WHAT ended with an error: …" for each coroutine of this thread that throws. A run makes a
/// warning of the text. While this is empty, the text goes to standard error.
inline thread_local std::function<void(const std::string&)> on_spawn_error;

/// For a handler of co_spawn: reports an exception. A cancelled coroutine has not failed.
inline void ReportSpawnError(const char* what, const std::exception_ptr& error) {
  std::string text = Format("{} ended with an error: ", what);
  try {
    if (!error) return;
    std::rethrow_exception(error);
  } catch (const boost::system::system_error& failure) {
    if (failure.code() == asio::error::operation_aborted) return;
    text += failure.what();
  } catch (const std::exception& failure) {
    text += failure.what();
  }
  if (on_spawn_error) return on_spawn_error(text);
  std::fprintf(stderr, "cleave: %s\n", text.c_str());
}

/// `what` names the coroutine for a user, as in "the watch for a new leader".
inline void Spawn(const asio::any_io_executor& executor, const char* what,
                  asio::awaitable<void> work) {
  asio::co_spawn(executor, std::move(work),
                 [what](const std::exception_ptr& error) { ReportSpawnError(what, error); });
}

}  // namespace cleave
