// See time_limits.h.
#include "targets/common/running/time_limits.h"

namespace cleave {

asio::awaitable<void> SpareTheStore(std::chrono::milliseconds time) {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor, time);
  co_await timer.async_wait(asio::use_awaitable);
}

}  // namespace cleave
