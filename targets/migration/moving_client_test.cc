// Tests where the operations of clients go while a migration moves them.
#include "targets/migration/moving_client.h"

#include <gtest/gtest.h>

#include "harness/run/asio.h"
#include "harness/run/clients/answers.h"
#include "harness/run/sleep.h"
#include "targets/migration/command_node.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

/// Says where it is, or fails like a server that is gone.
class OneSide : public Client {
 public:
  OneSide(std::string place, const bool* gone) : place_(std::move(place)), gone_(gone) {}
  asio::awaitable<Completion> Invoke(const Invocation&) override {
    if (*gone_) throw StoreError("connection-refused", place_ + " is down", true);
    co_return Succeeded(place_);
  }

 private:
  std::string place_;
  const bool* gone_;
};

class MovingClientTest : public testing::Test {
 protected:
  MovingClientTest() {
    MovingClientOptions options;
    options.source = [this] { return std::make_unique<OneSide>("a", &gone_); };
    options.destination = [this] { return std::make_unique<OneSide>("b", &gone_); };
    options.destination_node = "n2";
    client_ = MakeMovingClient(traffic_, options);
  }
  Completion Invoke(const std::string& f, const Json& value = nullptr) {
    Completion done;
    const auto invoke = [&]() -> asio::awaitable<void> {
      Invocation op;
      op.f = f;
      op.value = value;
      done = co_await client_->Invoke(op);
    };
    asio::co_spawn(io_, invoke(), [](std::exception_ptr error) {
      if (error) std::rethrow_exception(error);
    });
    io_.restart();
    io_.run();
    return done;
  }

  asio::io_context io_;
  bool gone_ = false;
  const std::shared_ptr<Traffic> traffic_ = std::make_shared<Traffic>();
  std::unique_ptr<Client> client_;
};

TEST_F(MovingClientTest, WritesFollowTheTrafficAndScansGoWhereTheySay) {
  EXPECT_EQ(Invoke("write").value, "a");
  traffic_->place = Traffic::Place::kDestination;
  const Completion moved = Invoke("write");
  EXPECT_EQ(moved.value, "b");
  EXPECT_EQ(moved.node, "n2");
  EXPECT_EQ(Invoke("scan", "source").value, "a");
  EXPECT_EQ(Invoke("scan", "destination").value, "b");
  traffic_->source_gone = true;
  EXPECT_EQ(Invoke("scan", "source").value, "gone");
}

TEST_F(MovingClientTest, AWriteWaitsWhileClientsHaveStopped) {
  traffic_->place = Traffic::Place::kNowhere;
  const auto open_the_gate = [&]() -> asio::awaitable<void> {
    co_await Sleep(20ms);
    EXPECT_EQ(traffic_->open, 0);  // the cutover waits only for writes that were sent
    traffic_->place = Traffic::Place::kDestination;
  };
  asio::co_spawn(io_, open_the_gate(), asio::detached);
  EXPECT_EQ(Invoke("write").value, "b");
  EXPECT_EQ(traffic_->open, 0);
}

TEST_F(MovingClientTest, AnApplicationMayFinishAWriteBeforeTheStoresAreRead) {
  std::string stored = "old";
  class Application : public Client {
   public:
    explicit Application(std::string* stored) : stored_(*stored) {}
    asio::awaitable<Completion> Invoke(const Invocation&) override {
      const auto later = [](std::string& stored) -> asio::awaitable<void> {
        co_await Sleep(10ms);
        stored = "new";
      };
      asio::co_spawn(co_await asio::this_coro::executor, later(stored_), asio::detached);
      co_return Unanswered("timeout");
    }

   private:
    std::string& stored_;
  };
  class Reader : public Client {
   public:
    explicit Reader(std::string* stored) : stored_(*stored) {}
    asio::awaitable<Completion> Invoke(const Invocation&) override { co_return Succeeded(stored_); }

   private:
    std::string& stored_;
  };
  MovingClientOptions options;
  options.source = [&] { return std::make_unique<Reader>(&stored); };
  options.application = [&] { return std::make_unique<Application>(&stored); };
  options.rest = 100ms;
  client_ = MakeMovingClient(traffic_, options);
  const auto both = [&]() -> asio::awaitable<void> {
    Invocation op;
    op.f = "write";
    co_await client_->Invoke(op);
    op.f = "scan";
    op.value = "source";
    const Completion scanned = co_await client_->Invoke(op);
    EXPECT_EQ(scanned.value, "new");
  };
  asio::co_spawn(io_, both(), asio::detached);
  io_.run();
}

TEST_F(MovingClientTest, AnErrorAtTheDestinationNamesItsNode) {
  traffic_->place = Traffic::Place::kDestination;
  gone_ = true;
  const Completion failed = Invoke("write");
  EXPECT_EQ(failed.outcome, Outcome::kFail);
  EXPECT_EQ(failed.error, "connection-refused");
  EXPECT_EQ(failed.node, "n2");
}

}  // namespace
}  // namespace cleave
