// See finish_within.h.
#include "harness/run/faults/finish_within.h"

#include "harness/base/format.h"
#include "harness/run/client.h"

namespace cleave {

asio::awaitable<void> FinishWithin(std::chrono::nanoseconds limit, asio::awaitable<void> work) {
  const auto executor = co_await asio::this_coro::executor;
  const auto signal = std::make_shared<asio::cancellation_signal>();
  asio::steady_timer timer(executor, limit);
  timer.async_wait([weak = std::weak_ptr(signal)](boost::system::error_code error) {
    const auto waiting = weak.lock();
    if (!error && waiting) waiting->emit(asio::cancellation_type::terminal);
  });
  try {
    auto token = asio::bind_cancellation_slot(signal->slot(), asio::use_awaitable);
    co_await asio::co_spawn(executor, std::move(work), token);
  } catch (const boost::system::system_error& error) {
    if (error.code() != asio::error::operation_aborted) throw;
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(limit).count();
    throw StoreError("timeout", Format("no answer within {} s", seconds));
  }
}

}  // namespace cleave
