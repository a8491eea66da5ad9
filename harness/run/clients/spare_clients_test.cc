// Simulates a partition in which the node n1 answers reads, and lets writes hang.
#include "harness/run/clients/spare_clients.h"

#include <gtest/gtest.h>

#include "harness/run/simulate.h"
#include "harness/run/test.h"

namespace cleave {
namespace {

/// What the threads 0 and 2 of n1, and 1 and 3 of n2, invoke late in the partition: "2 read".
std::map<std::string, int> CallsLateInAPartition(bool keep_asking) {
  TestOptions options;
  options.concurrency = 4;
  options.time_limit = kSecond;
  const std::vector<std::string> nodes = {"n1", "n2", "n1", "n2"};
  FaultInfo partition{"partition", "", "", {}, nullptr};
  partition.traits = kSilencesNodes;
  SpareClients spare(options, nodes, {&partition, 1});
  bool cut = false;
  std::map<std::string, int> calls;
  const auto answer = [&](const SimulatedEvent& call) {
    Event event;
    event.type = EventType::kInvoke;
    event.time = call.time;
    event.process = call.process;
    event.f = call.op.f;
    event.value = call.op.value;
    if (call.thread != kNemesis) event.node = nodes[call.thread];
    spare.Take(event);
    if (call.time > kSecond / 2) ++calls[std::to_string(call.thread) + " " + event.f];
    cut = cut || event.f == "start-partition";
    if (cut && event.node == "n1" && event.f == "write")
      return SimulatedAnswer{EventType::kInfo, 2 * kSecond};
    event.type = EventType::kOk;
    spare.Take(event);
    return SimulatedAnswer{};
  };
  const GeneratorPtr clients =
      gen::Mix(1, {gen::Repeat(MakeOp("read")), gen::Repeat(MakeOp("write"))});
  const GeneratorPtr nemesis =
      gen::Sequence({gen::Sleep(kSecond / 10),
                     gen::Once(MakeOp("start-partition", ParseJson(R"({"nodes":["n1"]})")))});
  Simulate(MainGenerator(options, clients, nemesis, keep_asking ? &spare : nullptr),
           {.threads = 4, .seed = 1, .answer = answer});
  return calls;
}

TEST(SpareClients, OneKeepsAskingTheNodeThatIsCutOffAndTheOtherGoesBackToWork) {
  EXPECT_EQ(CallsLateInAPartition(false)["2 read"], 0);
  std::map<std::string, int> calls = CallsLateInAPartition(true);
  EXPECT_NEAR(calls["2 read"], 25, 2);  // every 20 ms
  EXPECT_EQ(calls["2 write"], 0);
  EXPECT_GT(calls["3 write"], 50);
}

}  // namespace
}  // namespace cleave
