// Requests to single nodes, beside the runner's threads.
#include "harness/run/clients/node_clients.h"

#include "harness/controller/phases/whole_run_test.h"
#include "harness/history/reader.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

class NodeClientsTest : public TestTest {
 protected:
  using Script = std::function<asio::awaitable<void>(NodeClients&)>;

  /// A key says what the request does: it hangs, or waits until so many are open at once.
  class ObedientClient : public Client {
   public:
    explicit ObedientClient(int* arrived) : arrived_(*arrived) {}
    asio::awaitable<Completion> Invoke(const Invocation& op) override {
      arrived_ += op.key.is_number();
      do co_await Sleep(std::chrono::milliseconds(1));
      while (op.key == "hangs" || (op.key.is_number() && op.key > arrived_));
      if (op.key == "throws") throw StoreError("reset", "the connection broke");
      co_return Succeeded(nullptr);
    }

   private:
    int& arrived_;
  };

  class ScriptedNemesis : public MemoryNemesis {
   public:
    asio::awaitable<Completion> Invoke(const Invocation&) override {
      co_await work();
      co_return Completion();
    }
    std::function<asio::awaitable<void>()> work;
  };

  /// Runs the script as a fault of the main phase. The only thread talks to n1.
  void RunAsFault(const Script& script) {
    setup_.options.concurrency = 1;
    setup_.options.op_timeout = 60 * kSecond;
    setup_.workload.final_generator = nullptr;
    setup_.nemesis = &scripted_;
    setup_.nemesis_generator = gen::Once(MakeOp("start-storm"));
    scripted_.work = [&] { return script(*setup_.clients); };
    target_.open = [this](Node& node) {
      opened_ += &node == &n2_;
      return std::make_unique<ObedientClient>(&arrived_);
    };
    EXPECT_EQ(Run().error, "");
  }

  ScriptedNemesis scripted_;
  Node& n2_ = cluster_.node(1);
  int opened_ = 0, arrived_ = 0;
};

TEST_F(NodeClientsTest, RequestsAtOnceShareNoProcessWithEachOtherOrWithAThread) {
  setup_.client_pause = 0;
  setup_.workload.generator = gen::Repeat(MakeOp("write", 1, "throws"));
  std::set<int32_t> processes;
  setup_.parts.push_back(PartOf({.take = [&](const Event& event) {
    if (event.f == "write") processes.insert(event.process);
  }}));
  const NodeRequests writes(60, {&n2_, MakeOp("write", 1, 60)});
  RunAsFault([&](NodeClients& clients) -> asio::awaitable<void> {
    co_await clients.AskAll(writes, Recorded::kYes);
  });
  EXPECT_EQ(Count("write", "ok"), 60);
  EXPECT_EQ(processes.size(), 80u);
  EXPECT_EQ(ReadHistory(directory_.history()).operations().size(), 80u);
}

TEST_F(NodeClientsTest, ClientsThatWereOpenedInAdvanceServeLaterRequests) {
  const Op read = MakeOp("read");
  const NodeRequests reads(9, {&n2_, read});
  RunAsFault([&](NodeClients& clients) -> asio::awaitable<void> {
    co_await clients.Connect(n2_, 4, read);
    co_await clients.Connect(n2_, 9, read);
    EXPECT_EQ(opened_, 9);
    co_await clients.AskAll(reads);
  });
  EXPECT_EQ(opened_, 9);
  EXPECT_EQ(Count("read", "invoke"), 0);
}

TEST_F(NodeClientsTest, AfterItsOwnTimeoutAReadHasFailedAndAWriteIsUnknown) {
  Op read = MakeOp("read", nullptr, "hangs"), write = MakeOp("write", 1, "hangs");
  read.patience = write.patience = kMillisecond;
  RunAsFault([&](NodeClients& clients) -> asio::awaitable<void> {
    co_await clients.Ask(n2_, read, Recorded::kYes);
    const Completion done = co_await clients.Ask(n2_, write, Recorded::kYes);
    EXPECT_EQ(done.error, "timeout");
  });
  EXPECT_EQ(Count("read", "fail"), 1);
  EXPECT_EQ(Count("write", "info"), 1);
  EXPECT_EQ(opened_, 2);
}

TEST_F(NodeClientsTest, RepeatedReadsGoToAllNodesAtOnceAndSeveralToEach) {
  const auto open = [this](Node&, int32_t) { return std::make_unique<ObedientClient>(&arrived_); };
  NodeClients wide({.open = open, .timeout = 60 * kSecond, .width = 4});
  const std::vector<Op> reads(10, MakeOp("read", nullptr, 12));
  NodeRequests answered;
  RunAsFault([&](NodeClients& clients) -> asio::awaitable<void> {
    answered = co_await wide.AskEach(clients.nodes(), reads, 60 * kSecond);
  });
  EXPECT_EQ(answered.size(), 30u);
}

TEST_F(NodeClientsTest, ANodeThatKeepsFailingIsLeftAlone) {
  const std::vector<Op> reads(10, MakeOp("read", nullptr, "throws"));
  RunAsFault([&](NodeClients& clients) -> asio::awaitable<void> {
    co_await clients.AskEach(clients.nodes(), reads, 60 * kSecond, Recorded::kYes);
  });
  EXPECT_EQ(Count("read", "fail"), 3 * 8 * 2);  // nodes, their clients, attempts
}

TEST_F(NodeClientsTest, TheLastWritesNeedNoFurtherConnection) {
  setup_.workload.write_again = [](int64_t n) { return std::vector{MakeOp("write", n, 0)}; };
  target_.open = [this](Node&) {
    ++opened_;
    return std::make_unique<ObedientClient>(&arrived_);
  };
  Run();
  EXPECT_EQ(arrived_, 3);
  EXPECT_EQ(opened_, 3);
}

}  // namespace
}  // namespace cleave
