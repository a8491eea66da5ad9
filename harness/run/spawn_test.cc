// Tests that a coroutine that nobody waits for cannot fail in silence.
#include "harness/run/spawn.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

template <typename Error>
asio::awaitable<void> ThrowLater(Error error) {
  co_await asio::post(co_await asio::this_coro::executor, asio::use_awaitable);
  throw error;
}

TEST(Spawn, ReportsAnExceptionButNoCancellation) {
  std::vector<std::string> errors;
  on_spawn_error = [&](const std::string& text) { errors.push_back(text); };
  asio::io_context io;
  Spawn(io.get_executor(), "the watch", ThrowLater(std::runtime_error("no answer")));
  Spawn(io.get_executor(), "the wait",
        ThrowLater(boost::system::system_error(asio::error::operation_aborted)));
  io.run();
  on_spawn_error = nullptr;
  EXPECT_EQ(errors, std::vector<std::string>{"the watch ended with an error: no answer"});
}

}  // namespace
}  // namespace cleave
