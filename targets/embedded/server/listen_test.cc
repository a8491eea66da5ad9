// Tests accepting connections while no file descriptor is free.
#include "targets/embedded/server/listen.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

namespace cleave::embedded {
namespace {

using asio::ip::tcp;
using namespace std::chrono_literals;

/// While this object lives, the process cannot open any file or socket.
class NoDescriptors {
 public:
  NoDescriptors() {
    getrlimit(RLIMIT_NOFILE, &before_);
    const rlimit none{0, before_.rlim_max};
    setrlimit(RLIMIT_NOFILE, &none);
  }
  ~NoDescriptors() { setrlimit(RLIMIT_NOFILE, &before_); }

 private:
  rlimit before_;
};

class NodeAccepting : public testing::Test {
 protected:
  void SetUp() override {
    asio::co_spawn(io_, AcceptAll(acceptor_, [this](tcp::socket) { ++served_; }), asio::detached);
    client_.connect(acceptor_.local_endpoint());
  }

  asio::io_context io_;
  tcp::acceptor acceptor_ = Listen(io_, {"127.0.0.1", 0});
  tcp::socket client_{io_};
  int served_ = 0;
};

TEST_F(NodeAccepting, DoesNotSpinWithoutAFreeDescriptor) {
  const NoDescriptors none;
  // Count handlers, not time, because a slow machine runs fewer of them. A busy loop would run tens
  // of thousands.
  EXPECT_LT(io_.run_for(300ms), 50u);
  EXPECT_EQ(served_, 0);
}

TEST_F(NodeAccepting, ServesWaitingClientsOnceADescriptorIsFree) {
  {
    const NoDescriptors none;
    io_.run_for(10ms);
  }
  const auto deadline = std::chrono::steady_clock::now() + 20s;
  while (served_ == 0 && std::chrono::steady_clock::now() < deadline) io_.run_one_for(1s);
  EXPECT_EQ(served_, 1);
}

}  // namespace
}  // namespace cleave::embedded
