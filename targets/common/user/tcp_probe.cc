// See tcp_probe.h.
#include "targets/common/user/tcp_probe.h"

#include "targets/common/store_socket.h"

namespace cleave {

asio::awaitable<bool> AcceptsConnections(const std::string& address, uint16_t port,
                                         std::chrono::milliseconds limit) {
  StoreSocket socket(co_await asio::this_coro::executor);
  try {
    co_await socket.Connect(address, port, nullptr, limit);
    co_return true;
  } catch (const StoreError&) {
    co_return false;
  }
}

}  // namespace cleave
