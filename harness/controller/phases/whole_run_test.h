// A fixture that runs a whole test on a cluster in memory.
#pragma once

#include "harness/run/memory_test.h"

namespace cleave {

/// A test on a cluster in memory, and what it left.
class TestTest : public testing::Test {
 protected:
  TestTest()
      : directory_(store_, "memory", "register"),
        cluster_(3, directory_.path()),
        setup_{{}, "0.1.0", directory_, cluster_, target_, {}, nullptr, nullptr} {
    setup_.options.target = "memory";
    setup_.options.quiet = true;
    setup_.options.concurrency = 3;
    setup_.options.rate = 0;
    setup_.options.ops = 20;
    setup_.workload.generator = gen::Repeat(MakeOp("write"));
    setup_.workload.final_generator = gen::EachThread(gen::UntilOk(gen::Repeat(MakeOp("read"))));
    setup_.nemesis = &nemesis_;
    setup_.nemesis_generator =
        gen::FlipFlop(gen::Delay(kMillisecond, gen::Repeat(MakeOp("start-kill"))), nullptr);
  }

  TestOutcome Run() {
    asio::io_context io;
    TestOutcome outcome;
    asio::co_spawn(io, RunTest(setup_), [&](std::exception_ptr error, TestOutcome result) {
      EXPECT_TRUE(error == nullptr);
      outcome = std::move(result);
    });
    io.run();
    return outcome;
  }
  std::vector<Json> Lines() {
    std::vector<Json> lines;
    std::ifstream in(directory_.history());
    for (std::string line; std::getline(in, line) && line[0] == '{';) {
      lines.push_back(ParseJson(line));
    }
    return lines;
  }
  std::vector<std::string> Phases() {
    std::vector<std::string> phases;
    for (const Json& e : Lines()) {
      if (e["f"] == "phase") phases.push_back(e["value"]["phase"]);
    }
    return phases;
  }
  int Count(const char* f, const char* type) {
    int n = 0;
    for (const Json& e : Lines()) n += e["f"] == f && e["type"] == type ? 1 : 0;
    return n;
  }
  TestRecord Record() {
    return TestRecordFromJson(ReadJson(directory_.path() / "test.json")).value();
  }
  std::string HarnessLog() {
    std::ifstream in(directory_.path() / "harness.log");
    return {std::istreambuf_iterator<char>(in), {}};
  }
  void ExpectAllStopped() {
    for (const auto& node : cluster_.nodes()) EXPECT_FALSE(node->Running()) << node->name();
  }

  TemporaryDirectory store_;
  RunDirectory directory_;
  MemoryCluster cluster_;
  MemoryTarget target_;
  MemoryNemesis nemesis_;
  TestSetup setup_;
};

}  // namespace cleave
