// What a client and a server on loopback see of the relay and of each trouble.
#include "nemesis/clients/client_relay.h"

#include <gtest/gtest.h>

#include "harness/run/clients/blocking_client.h"
#include "harness/run/eventually_test.h"
#include "nemesis/clients/diverted_clients.h"

namespace cleave {
namespace {

class ClientRelayTest : public testing::Test {
 protected:
  using Tcp = asio::ip::tcp;

  int Dial(Tcp::socket& client, const char* node = "n1") {
    client.open(address_.protocol());
    return relay_.Connect(node, client.native_handle(), address_.data(), address_.size()).value();
  }
  void SetUp() override {
    ASSERT_EQ(Dial(client_), 0);
    listener_.accept(server_);
  }
  void Begin(ClientTrouble::Kind kind, int hours = 1, const char* node = "n1") {
    relay_.Disturb(kind, {.nodes = {node}, .time = std::chrono::hours(hours)});
  }
  void AwaitStruck(ClientTrouble::Kind kind, uint64_t times) {
    Eventually(io_, [&] { return relay_.Struck(kind) == times; });
  }
  static void Say(Tcp::socket& socket, const std::string& text) {
    asio::write(socket, asio::buffer(text));
  }
  /// That many bytes, or those before the connection's end, with its kind.
  static std::string Hear(Tcp::socket& socket, size_t size) {
    std::string text(size, '\0');
    boost::system::error_code error;
    text.resize(asio::read(socket, asio::buffer(text), error));
    return text + (!error ? "" : error == asio::error::eof ? "<closed>" : "<reset>");
  }

  asio::io_context io_;
  Tcp::acceptor listener_{io_, {asio::ip::address_v4::loopback(), 0}};
  Tcp::endpoint address_ = listener_.local_endpoint();
  Tcp::socket client_{io_}, server_{io_};
  DivertedClients clients_{io_};
  ClientRelay& relay_ = *clients_.relay();
};

TEST_F(ClientRelayTest, PassesEveryByteOfClientsThatAreNotStruck) {
  for (int kind = 0; kind < ClientTrouble::kKinds; ++kind)
    Begin(ClientTrouble::Kind(kind), 1, "n2");
  std::string large;
  while (large.size() < 8'000'000) large += std::to_string(large.size());
  Say(client_, "get");
  client_.shutdown(Tcp::socket::shutdown_send);
  EXPECT_EQ(Hear(server_, 9), "get<closed>");
  std::thread answers([&] {
    Say(server_, large);
    server_.close();
  });
  EXPECT_TRUE(Hear(client_, large.size() + 1) == large + "<closed>");
  answers.join();
}

TEST_F(ClientRelayTest, LosesTheAnswerAndNotTheRequest) {
  Begin(ClientTrouble::kAnswerLost, 0);
  Say(client_, "put");
  EXPECT_EQ(Hear(server_, 3), "put");
  Say(server_, "ok");
  EXPECT_EQ(Hear(client_, 2), "<reset>");
  EXPECT_EQ(relay_.Struck(ClientTrouble::kAnswerLost), 1u);
}

TEST_F(ClientRelayTest, DeliversADelayedRequestAfterItsClientHasLeft) {
  Begin(ClientTrouble::kRequestDelayed);
  Say(client_, "put");
  client_.close();
  AwaitStruck(ClientTrouble::kRequestDelayed, 1);
  EXPECT_EQ(server_.available(), 0u);
  EXPECT_EQ(relay_.Suffering(ClientTrouble::kRequestDelayed), 1);
  relay_.Disturb(ClientTrouble::kRequestDelayed, {});
  EXPECT_EQ(relay_.Suffering(ClientTrouble::kRequestDelayed), 0);
  EXPECT_EQ(Hear(server_, 9), "put<closed>");
}

TEST_F(ClientRelayTest, ResetsBothEnds) {
  Begin(ClientTrouble::kReset);
  EXPECT_EQ(Hear(client_, 1), "<reset>");
  EXPECT_EQ(Hear(server_, 1), "<reset>");
}

TEST_F(ClientRelayTest, ACutHoldsBothDirectionsAndRefusesNewConnections) {
  Begin(ClientTrouble::kCut);
  Say(client_, "put");
  Say(server_, "news");
  AwaitStruck(ClientTrouble::kCut, 2);
  EXPECT_EQ(client_.available() + server_.available(), 0u);
  Tcp::socket another(io_);
  EXPECT_EQ(Dial(another), EHOSTUNREACH);
  relay_.Disturb(ClientTrouble::kCut, {});
  EXPECT_EQ(Hear(server_, 3) + Hear(client_, 4), "putnews");
}

TEST_F(ClientRelayTest, ACutCountsARequestThatItHoldsBeyondItsDelay) {
  Begin(ClientTrouble::kRequestDelayed);
  Say(client_, "put");
  AwaitStruck(ClientTrouble::kRequestDelayed, 1);
  Begin(ClientTrouble::kCut);
  EXPECT_EQ(relay_.Struck(ClientTrouble::kCut), 0u);
  relay_.Disturb(ClientTrouble::kRequestDelayed, {});
  AwaitStruck(ClientTrouble::kCut, 1);
  EXPECT_EQ(server_.available(), 0u);
}

TEST_F(ClientRelayTest, AServerThatIsDownStillRefuses) {
  listener_.close();
  EXPECT_NO_THROW(Eventually(io_, [&] {
    Tcp::socket another(io_);
    return Dial(another) == ECONNREFUSED;
  }));
}

TEST_F(ClientRelayTest, ServesNoOtherSocket) {
  Tcp::socket other(io_);
  other.connect(client_.remote_endpoint());
  EXPECT_EQ(Hear(other, 1), "<closed>");
}

struct DiallingClient : Client {
  std::function<int()> dial;
  asio::awaitable<Completion> Invoke(const Invocation&) override {
    asio::steady_timer pause(co_await asio::this_coro::executor, std::chrono::milliseconds(1));
    co_await pause.async_wait(asio::use_awaitable);
    co_return Succeeded(dial());
  }
};

struct DiallingSyncClient : SyncClient {
  std::function<int()> dial;
  Completion Invoke(const Invocation&) override { return Succeeded(dial()); }
};

TEST_F(ClientRelayTest, DivertsClientsAndNoProbeOnTheSameThread) {
  Begin(ClientTrouble::kCut);
  const auto dial = [this] {
    const ScopedFd fd(socket(AF_INET, SOCK_STREAM, 0));
    return connect(fd.get(), address_.data(), address_.size()) == 0 ? 0 : errno;
  };
  auto plain = std::make_unique<DiallingClient>();
  auto blocking = std::make_unique<DiallingSyncClient>();
  plain->dial = blocking->dial = dial;
  const std::unique_ptr<Client> clients[] = {
      clients_.Open("n1", [&] { return std::move(plain); }),
      clients_.Open("n1", [&] { return std::make_unique<BlockingClient>(std::move(blocking)); })};
  const Invocation invocation;
  Json errors;
  for (const auto& client : clients) {
    asio::co_spawn(io_, client->Invoke(invocation),
                   [&](const std::exception_ptr&, const Completion& done) {
                     errors.push_back(done.value);
                     errors.push_back(dial());
                   });
  }
  io_.run();
  EXPECT_EQ(errors, Json({EHOSTUNREACH, 0, EHOSTUNREACH, 0}));
}

TEST_F(ClientRelayTest, NotesTheRequestWhoseAnswerWasLostAndNoEarlierOne) {
  Say(client_, "get");
  EXPECT_EQ(Hear(server_, 3), "get");
  Say(server_, "ok");
  EXPECT_EQ(Hear(client_, 2), "ok");
  Begin(ClientTrouble::kAnswerLost, 0);
  for (const char* part : {"put", " 12"}) {
    Say(client_, part);
    EXPECT_EQ(Hear(server_, 3), part);
  }
  Say(server_, "ok");
  EXPECT_EQ(Hear(client_, 2), "<reset>");
  const std::deque<MetRequest> met = relay_.TakeMet();
  ASSERT_EQ(met.size(), 1u);
  EXPECT_EQ(met[0].text, "put 12");
  EXPECT_EQ(met[0].fate, MetRequest::kAnswerLost);
}

TEST_F(ClientRelayTest, NotesTheRequestThatAServerLeftUnanswered) {
  Say(client_, "put");
  EXPECT_EQ(Hear(server_, 3), "put");
  server_.close();
  EXPECT_EQ(Hear(client_, 2), "<closed>");
  const std::deque<MetRequest> met = relay_.TakeMet();
  ASSERT_EQ(met.size(), 1u);
  EXPECT_EQ(met[0].text, "put");
  EXPECT_EQ(met[0].fate, MetRequest::kUnanswered);
}

}  // namespace
}  // namespace cleave
