// Tests the lookup of host names.
#include "targets/common/store_socket.h"

#include <gtest/gtest.h>

#include "harness/run/asio.h"

namespace cleave {
namespace {

TEST(LookUpHost, EndsAlthoughANodeIsLaunchedMeanwhile) {
  constexpr int kLookups = 50;
  asio::io_context io;
  int found = 0;
  for (int i = 0; i < kLookups; ++i) {
    asio::co_spawn(io, LookUpHost(i % 2 == 0 ? "localhost" : "127.0.0.1"),
                   [&found](const std::exception_ptr& error, std::vector<asio::ip::address> all) {
                     found += !error && all.at(0).is_loopback();
                   });
  }
  // Boost.Process does this around its fork.
  asio::post(io, [&io] {
    io.notify_fork(asio::execution_context::fork_prepare);
    io.notify_fork(asio::execution_context::fork_parent);
  });
  io.run_for(std::chrono::minutes(1));
  EXPECT_EQ(found, kLookups);
}

}  // namespace
}  // namespace cleave
